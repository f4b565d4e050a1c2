/// Commands that maintain redundancy: placement group membership, backfill sweeps, repair and
/// anti-entropy results.
@NullMarked
package io.skerry.metadata.command.replication;

import org.jspecify.annotations.NullMarked;
