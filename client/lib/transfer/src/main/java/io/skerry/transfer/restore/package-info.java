/// Restores files and trees from snapshots.
@NullMarked
package io.skerry.transfer.restore;

import org.jspecify.annotations.NullMarked;
