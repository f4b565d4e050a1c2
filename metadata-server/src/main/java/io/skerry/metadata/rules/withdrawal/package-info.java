/// Derives, appends and reads the entries of the withdrawal log (ADR 0068).
@NullMarked
package io.skerry.metadata.rules.withdrawal;

import org.jspecify.annotations.NullMarked;
