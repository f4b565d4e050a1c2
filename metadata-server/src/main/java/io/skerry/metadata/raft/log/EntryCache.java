package io.skerry.metadata.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Caches the most recently appended entries. JRaft evicts an entry once it is applied, yet fetches
/// it again for every message just to get its term. Without this cache, each commit would incur a
/// file read and a checksum computation.
final class EntryCache {
  /// Enough for a follower that lags slightly.
  private static final int MAX_ENTRIES = 4;

  private static final int MAX_ENTRY_BYTES = 1 << 20;

  private final Deque<LogEntry> entries = new ArrayDeque<>();

  /// Must be called only after the entry is durable.
  synchronized void add(LogEntry entry) {
    ByteBuffer data = entry.getData();
    if (entry.getType() == EntryType.ENTRY_TYPE_DATA
        && data != null
        && data.remaining() <= MAX_ENTRY_BYTES) {
      if (entries.size() == MAX_ENTRIES) {
        entries.removeLast();
      }
      entries.addFirst(copy(entry));
    }
  }

  synchronized Optional<LogEntry> get(long index) {
    for (LogEntry entry : entries) {
      if (entry.getId().getIndex() == index) {
        return Optional.of(copy(entry));
      }
    }
    return Optional.empty();
  }

  /// Must be called before the log is truncated.
  synchronized void clear() {
    entries.clear();
  }

  private static LogEntry copy(LogEntry entry) {
    LogEntry copy = new LogEntry(entry.getType());
    copy.setId(entry.getId().copy());
    copy.setData(entry.sliceData());
    return copy;
  }
}
