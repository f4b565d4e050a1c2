/// Maps file offsets to extents, chunks and the storage nodes that hold them.
@NullMarked
package io.skerry.client.internal.layout;

import org.jspecify.annotations.NullMarked;
