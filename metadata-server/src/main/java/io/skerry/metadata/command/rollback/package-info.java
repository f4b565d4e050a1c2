/// Commands that start timelines, and record and acknowledge rollbacks (ADR 0055).
@NullMarked
package io.skerry.metadata.command.rollback;

import org.jspecify.annotations.NullMarked;
