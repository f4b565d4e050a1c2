/// Copies file trees between stores. Start with [io.skerry.transfer.Transfer].
@NullMarked
package io.skerry.transfer;

import org.jspecify.annotations.NullMarked;
