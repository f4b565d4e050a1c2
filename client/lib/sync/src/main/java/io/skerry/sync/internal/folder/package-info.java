/// The endpoint for a folder on a local disk.
@NullMarked
package io.skerry.sync.internal.folder;

import org.jspecify.annotations.NullMarked;
