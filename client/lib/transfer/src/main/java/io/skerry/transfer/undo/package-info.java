/// Reverses the changes of a user, a device or a period, and keeps everybody else's (ADR 0071).
@NullMarked
package io.skerry.transfer.undo;

import org.jspecify.annotations.NullMarked;
