/// Concurrency helpers for commands that would otherwise be limited by round-trip latency.
@NullMarked
package io.skerry.cli.parallel;

import org.jspecify.annotations.NullMarked;
