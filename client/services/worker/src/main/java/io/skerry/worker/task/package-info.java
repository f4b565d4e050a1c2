/// Executes compaction and erasure-coding tasks; start at [WorkerTasks]. The only package outside
/// the client library that may use its internals.
@NullMarked
package io.skerry.worker.task;

import org.jspecify.annotations.NullMarked;
