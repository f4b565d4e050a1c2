package io.skerry.metadata.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// The entries that were written last. The library forgets an entry when it is applied, and asks
/// for it again with every message that it sends or gets, only to learn its term: it would be read
/// from its file and its checksum computed, on the way of each change.
final class EntryCache {
  /// Enough for a follower that is a little behind.
  private static final int MAX_ENTRIES = 4;

  private static final int MAX_ENTRY_BYTES = 1 << 20;

  private final Deque<LogEntry> entries = new ArrayDeque<>();

  /// To be called when it is on the disk.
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

  /// To be called before any entry is dropped.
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
