/// The worker: a server process, built on the client library, that runs compaction and erasure
/// coding tasks for the metadata service. It has its own certificate role. Start with {@link
/// io.skerry.worker.Main}, then `TaskLoop`.
@NullMarked
package io.skerry.worker;

import org.jspecify.annotations.NullMarked;
