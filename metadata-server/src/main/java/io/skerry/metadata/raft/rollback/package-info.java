/// Detects replicas that were started from an older copy of their directory (ADR 0055).
@NullMarked
package io.skerry.metadata.raft.rollback;

import org.jspecify.annotations.NullMarked;
