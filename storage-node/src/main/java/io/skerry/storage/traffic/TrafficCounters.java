package io.skerry.storage.traffic;

import java.util.concurrent.atomic.LongAdder;

/// Traffic counters since the node started.
///
/// @param bytesWritten encrypted bytes received from writers
/// @param bytesRead encrypted bytes sent to readers
/// @param bytesForwarded encrypted bytes forwarded to other members for relayed writes
/// @param chunksWritten chunks stored for writers
/// @param chunksFetched chunks copied from other members
/// @param checksumMismatches local reads that failed checksum verification
/// @param digestMismatches local or fetched replicas that did not match the committed digest
/// @param rejections calls that ended with an error
public record TrafficCounters(
    LongAdder bytesWritten,
    LongAdder bytesRead,
    LongAdder bytesForwarded,
    LongAdder chunksWritten,
    LongAdder chunksFetched,
    LongAdder chunksDeleted,
    LongAdder checksumMismatches,
    LongAdder digestMismatches,
    LongAdder rejections) {
  public TrafficCounters() {
    this(
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder());
  }
}
