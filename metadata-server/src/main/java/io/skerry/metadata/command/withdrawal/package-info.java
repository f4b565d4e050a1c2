/// Commands that append to the withdrawal log and replay it (ADR 0068).
@NullMarked
package io.skerry.metadata.command.withdrawal;

import org.jspecify.annotations.NullMarked;
