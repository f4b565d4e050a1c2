package io.skerry.storage.heartbeat;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.SignedReceipt;
import java.util.LinkedHashMap;
import java.util.Map;

/// The results of one metadata group's tasks, retained until the leader acknowledges the heartbeat
/// that reports them. Thread-safe.
final class TaskResults {
  private static final int MAX_REPORTED = 1_000;

  private final Map<ChunkId, Result> results = new LinkedHashMap<>();

  synchronized void add(ChunkId chunk, Result result) {
    results.put(chunk, result);
  }

  /// Returns the oldest results without removing them.
  synchronized Map<ChunkId, Result> nextBatch() {
    Map<ChunkId, Result> oldest = new LinkedHashMap<>();
    for (Map.Entry<ChunkId, Result> entry : results.entrySet()) {
      if (oldest.size() == MAX_REPORTED) {
        break;
      }
      oldest.put(entry.getKey(), entry.getValue());
    }
    return oldest;
  }

  /// Removes results that the leader has received.
  synchronized void acknowledge(Map<ChunkId, Result> batch) {
    batch.forEach(results::remove);
  }

  synchronized int size() {
    return results.size();
  }

  sealed interface Result {}

  record Deleted() implements Result {}

  record Fetched(SignedReceipt receipt) implements Result {}

  record Failed(String reason) implements Result {}
}
