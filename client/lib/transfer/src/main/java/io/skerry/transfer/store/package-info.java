/// The interfaces through which a transfer reads and writes a file system.
@NullMarked
package io.skerry.transfer.store;

import org.jspecify.annotations.NullMarked;
