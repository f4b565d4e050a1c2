/// Derives throughput and latency from the counters in the servers' heartbeats.
@NullMarked
package io.skerry.console.traffic;

import org.jspecify.annotations.NullMarked;
