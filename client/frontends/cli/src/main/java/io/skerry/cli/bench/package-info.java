/// The `skerry bench` commands, which measure throughput and latency of a running cluster in
/// time-limited phases.
@NullMarked
package io.skerry.cli.bench;

import org.jspecify.annotations.NullMarked;
