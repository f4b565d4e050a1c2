/// The worker's heartbeats to the root group's leader.
@NullMarked
package io.skerry.worker.heartbeat;

import org.jspecify.annotations.NullMarked;
