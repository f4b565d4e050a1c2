/// Keeps the record of revocations that a rollback would undo (ADR 0055).
@NullMarked
package io.skerry.metadata.rules.rollback;

import org.jspecify.annotations.NullMarked;
