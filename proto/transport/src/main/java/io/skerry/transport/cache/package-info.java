/// The bounded disk cache of encrypted blocks that clients and storage nodes use.
@NullMarked
package io.skerry.transport.cache;

import org.jspecify.annotations.NullMarked;
