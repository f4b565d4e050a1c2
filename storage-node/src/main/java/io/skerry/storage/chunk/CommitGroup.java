package io.skerry.storage.chunk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Collects complete chunks, so that those on one disk share its syncs. Not thread-safe.
public final class CommitGroup {
  private final Map<Log, List<Entry>> entries = new LinkedHashMap<>();

  /// A chunk and all its blocks.
  ///
  /// @param done completes when the chunk is durable, or fails with a [ChunkRefusedException]
  public record Entry(
      ChunkRecord chunk, List<EncryptedBlock> blocks, CompletableFuture<Void> done) {}

  /// The commit queue of one disk.
  public interface Log {
    /// Queues chunks for one commit, without blocking.
    void submit(List<Entry> chunks);
  }

  /// Adds a chunk that [#submit] will pass to `log`.
  public void add(Log log, Entry entry) {
    entries.computeIfAbsent(log, _ -> new ArrayList<>()).add(entry);
  }

  /// Starts the commits. Must be called once, after the last chunk was added.
  public void submit() {
    entries.forEach(Log::submit);
  }
}
