/// Schedules a metadata server's background tasks, most of which run only on a leader, and
/// transfers leadership on shutdown.
@NullMarked
package io.skerry.metadata.leader;

import org.jspecify.annotations.NullMarked;
