/// The local Linux file system as a store.
@NullMarked
package io.skerry.transfer.local;

import org.jspecify.annotations.NullMarked;
