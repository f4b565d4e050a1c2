/// Commands on staged files, which receive their name only when they are complete (ADR 0033).
@NullMarked
package io.skerry.metadata.command.staging;

import org.jspecify.annotations.NullMarked;
