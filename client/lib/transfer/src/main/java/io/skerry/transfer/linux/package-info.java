/// Bindings to the Linux C library.
@NullMarked
package io.skerry.transfer.linux;

import org.jspecify.annotations.NullMarked;
