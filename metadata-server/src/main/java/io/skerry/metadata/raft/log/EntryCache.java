package io.skerry.metadata.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Caches the most recently appended entries. JRaft evicts an entry once it is applied, yet fetches
/// it again for every message just to get its term. Without this cache, each commit would incur a
/// file read and a checksum computation.
final class EntryCache {
  /// Enough for a follower that lags slightly.
  private static final int MAX_ENTRIES = 4;

  /// Does not apply to the last entry, which every heartbeat fetches.
  private static final int MAX_ENTRY_BYTES = 1 << 20;

  private final Deque<LogEntry> entries = new ArrayDeque<>();

  /// Must be called only after the entry is durable.
  synchronized void add(LogEntry entry) {
    entries.removeIf(it -> it.getData() != null && it.getData().remaining() > MAX_ENTRY_BYTES);
    if (entries.size() == MAX_ENTRIES) {
      entries.removeLast();
    }
    entries.addFirst(copy(entry));
  }

  synchronized Optional<LogEntry> get(long index) {
    for (LogEntry entry : entries) {
      if (entry.getId().getIndex() == index) {
        return Optional.of(copy(entry));
      }
    }
    return Optional.empty();
  }

  /// Must be called before the start of the log is truncated.
  synchronized void removeBefore(long index) {
    entries.removeIf(it -> it.getId().getIndex() < index);
  }

  /// Must be called before the end of the log is truncated.
  synchronized void clear() {
    entries.clear();
  }

  private static LogEntry copy(LogEntry entry) {
    LogEntry copy = new LogEntry(entry.getType());
    copy.setId(entry.getId().copy());
    copy.setData(entry.sliceData());
    copy.setPeers(entry.getPeers());
    copy.setOldPeers(entry.getOldPeers());
    copy.setLearners(entry.getLearners());
    copy.setOldLearners(entry.getOldLearners());
    return copy;
  }
}
