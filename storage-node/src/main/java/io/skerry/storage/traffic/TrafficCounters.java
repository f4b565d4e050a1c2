package io.skerry.storage.traffic;

import java.util.concurrent.atomic.LongAdder;

/// Traffic counters since the node started.
public final class TrafficCounters {
  private final LongAdder bytesWritten = new LongAdder();
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder bytesForwarded = new LongAdder();
  private final LongAdder chunksWritten = new LongAdder();
  private final LongAdder chunksFetched = new LongAdder();
  private final LongAdder chunksDeleted = new LongAdder();
  private final LongAdder checksumMismatches = new LongAdder();
  private final LongAdder rejections = new LongAdder();

  /// Encrypted bytes received from writers.
  public LongAdder bytesWritten() {
    return bytesWritten;
  }

  /// Encrypted bytes sent to readers.
  public LongAdder bytesRead() {
    return bytesRead;
  }

  /// Encrypted bytes forwarded to other members for relayed writes.
  public LongAdder bytesForwarded() {
    return bytesForwarded;
  }

  /// Chunks stored for writers.
  public LongAdder chunksWritten() {
    return chunksWritten;
  }

  /// Chunks copied from other members.
  public LongAdder chunksFetched() {
    return chunksFetched;
  }

  public LongAdder chunksDeleted() {
    return chunksDeleted;
  }

  /// Local reads that failed checksum verification.
  public LongAdder checksumMismatches() {
    return checksumMismatches;
  }

  /// Calls that ended with an error.
  public LongAdder rejections() {
    return rejections;
  }
}
