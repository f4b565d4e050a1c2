/// Assigns compaction, erasure coding and transcoding tasks to workers and commits their results.
@NullMarked
package io.skerry.metadata.rpc.worker;

import org.jspecify.annotations.NullMarked;
