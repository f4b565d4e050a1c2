/// Client state that exists only in the leader's memory: open-file leases and lock wait queues. It
/// is not replicated; clients rebuild it on the new leader after a failover.
@NullMarked
package io.skerry.metadata.coordination;

import org.jspecify.annotations.NullMarked;
