/// Streams trees of a cluster as ZIP archives, in memory that does not grow with their size.
@NullMarked
package io.skerry.transfer.archive;

import org.jspecify.annotations.NullMarked;
