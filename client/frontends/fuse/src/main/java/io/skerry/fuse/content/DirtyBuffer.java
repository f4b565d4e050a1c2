package io.skerry.fuse.content;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/// Buffers a file's writes by offset until they are flushed to the client library. Segments never
/// overlap, and sequential writes are coalesced into segments of up to 1 MiB. Not thread-safe.
final class DirtyBuffer {
  private static final long MAX_BYTES = 4L << 20;
  private static final long MAX_TOTAL_BYTES = 64L << 20;
  private static final int MAX_SEGMENTS = 512;
  private static final int MAX_SEGMENT_BYTES = 1 << 20;
  private static final int MIN_SEGMENT_BYTES = 4096;

  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  private final AtomicLong total;
  private long bytes;

  /// @param total counter of dirty bytes shared by all files
  DirtyBuffer(AtomicLong total) {
    this.total = total;
  }

  /// A growable run of contiguous bytes.
  private static final class Segment {
    private byte[] content;
    private int length;

    Segment(byte[] content, int length) {
      this.content = content;
      this.length = length;
    }

    void append(byte[] source, int count) {
      if (length + count > content.length) {
        int grown = Math.max(length + count, Math.max(MIN_SEGMENT_BYTES, 2 * content.length));
        content = Arrays.copyOf(content, Math.min(MAX_SEGMENT_BYTES, grown));
      }
      System.arraycopy(source, 0, content, length, count);
      length += count;
    }
  }

  /// Dirty bytes together with their file offset.
  @SuppressWarnings("ArrayRecordComponent") // passed through; never compared
  record DirtyRange(long position, byte[] content, int length) {
    void copyTo(MemorySegment target) {
      MemorySegment.copy(MemorySegment.ofArray(content), 0, target, 0, length);
    }
  }

  /// Buffers a write, taking ownership of the array.
  void put(long position, byte[] content) {
    if (content.length == 0) {
      return;
    }
    long previousBytes = bytes;
    removeRange(position, position + content.length);
    bytes += content.length;
    total.addAndGet(bytes - previousBytes);
    Map.Entry<Long, Segment> before = segments.floorEntry(position);
    if (before != null
        && before.getKey() + before.getValue().length == position
        && before.getValue().length + content.length <= MAX_SEGMENT_BYTES) {
      before.getValue().append(content, content.length);
    } else {
      segments.put(position, new Segment(content, content.length));
    }
  }

  /// Removes the buffered bytes in `[from, to)`.
  private void removeRange(long from, long to) {
    Map.Entry<Long, Segment> before = segments.lowerEntry(from);
    if (before != null) {
      Segment segment = before.getValue();
      long end = before.getKey() + segment.length;
      if (end > to) {
        put(segment, to, end, before.getKey());
        bytes += end - to;
      }
      if (end > from) {
        bytes -= end - from;
        segment.length = (int) (from - before.getKey());
      }
    }
    for (Map.Entry<Long, Segment> inside = segments.ceilingEntry(from);
        inside != null && inside.getKey() < to;
        inside = segments.ceilingEntry(from)) {
      Segment segment = inside.getValue();
      long end = inside.getKey() + segment.length;
      segments.remove(inside.getKey());
      bytes -= segment.length;
      if (end > to) {
        put(segment, to, end, inside.getKey());
        bytes += end - to;
      }
    }
  }

  /// Stores `[from, to)` of the segment at offset `start` as a separate segment.
  private void put(Segment segment, long from, long to, long start) {
    byte[] slice = Arrays.copyOfRange(segment.content, (int) (from - start), (int) (to - start));
    segments.put(from, new Segment(slice, slice.length));
  }

  /// Returns whether a per-file or mount-wide limit has been reached.
  boolean shouldFlush() {
    return bytes >= MAX_BYTES || count() >= MAX_SEGMENTS || total.get() > MAX_TOTAL_BYTES;
  }

  boolean isEmpty() {
    return segments.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  int count() {
    return segments.size();
  }

  /// Returns the end offset of the last segment, or 0 if the buffer is empty.
  long end() {
    Map.Entry<Long, Segment> last = segments.lastEntry();
    return last == null ? 0 : last.getKey() + last.getValue().length;
  }

  /// Returns a copy of the buffered bytes in `[from, to)`.
  List<DirtyRange> copyRange(long from, long to) {
    List<DirtyRange> ranges = new ArrayList<>();
    Long first = segments.floorKey(from);
    for (Map.Entry<Long, Segment> entry :
        segments
            .subMap(first == null ? from : first, Math.max(to, first == null ? from : first))
            .entrySet()) {
      long start = Math.max(from, entry.getKey());
      long end = Math.min(to, entry.getKey() + entry.getValue().length);
      if (start < end) {
        int offset = (int) (start - entry.getKey());
        int length = (int) (end - start);
        byte[] copy = Arrays.copyOfRange(entry.getValue().content, offset, offset + length);
        ranges.add(new DirtyRange(start, copy, length));
      }
    }
    return ranges;
  }

  /// Removes and returns all buffered ranges in offset order.
  List<DirtyRange> drain() {
    List<DirtyRange> all = new ArrayList<>(segments.size());
    segments.forEach(
        (offset, segment) -> all.add(new DirtyRange(offset, segment.content, segment.length)));
    clear();
    return all;
  }

  void clear() {
    segments.clear();
    total.addAndGet(-bytes);
    bytes = 0;
  }
}
