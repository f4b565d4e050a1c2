/// Rows that detect and describe a rollback of the servers' disks (ADR 0055).
@NullMarked
package io.skerry.metadata.model.rollback;

import org.jspecify.annotations.NullMarked;
