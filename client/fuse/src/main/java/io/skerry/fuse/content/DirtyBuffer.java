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
  private static final int MAX_PIECES = 512;
  private static final int MAX_PIECE_BYTES = 1 << 20;
  private static final int MIN_PIECE_BYTES = 4096;

  private final TreeMap<Long, Piece> pieces = new TreeMap<>();
  private final AtomicLong total;
  private long bytes;

  /// @param total counter of dirty bytes shared by all files
  DirtyBuffer(AtomicLong total) {
    this.total = total;
  }

  /// A growable run of contiguous bytes.
  private static final class Piece {
    private byte[] content;
    private int length;

    Piece(byte[] content, int length) {
      this.content = content;
      this.length = length;
    }

    void append(byte[] source, int count) {
      if (length + count > content.length) {
        int grown = Math.max(length + count, Math.max(MIN_PIECE_BYTES, 2 * content.length));
        content = Arrays.copyOf(content, Math.min(MAX_PIECE_BYTES, grown));
      }
      System.arraycopy(source, 0, content, length, count);
      length += count;
    }
  }

  /// Dirty bytes together with their file offset.
  static final class Stretch {
    private final long position;
    private final byte[] content;
    private final int length;

    private Stretch(long position, byte[] content, int length) {
      this.position = position;
      this.content = content;
      this.length = length;
    }

    long position() {
      return position;
    }

    byte[] content() {
      return content;
    }

    int length() {
      return length;
    }

    void copyTo(MemorySegment target) {
      MemorySegment.copy(MemorySegment.ofArray(content), 0, target, 0, length);
    }
  }

  /// Buffers a write, taking ownership of the array.
  void put(long position, byte[] content) {
    if (content.length == 0) {
      return;
    }
    long had = bytes;
    cut(position, position + content.length);
    bytes += content.length;
    total.addAndGet(bytes - had);
    Map.Entry<Long, Piece> before = pieces.floorEntry(position);
    if (before != null
        && before.getKey() + before.getValue().length == position
        && before.getValue().length + content.length <= MAX_PIECE_BYTES) {
      before.getValue().append(content, content.length);
    } else {
      pieces.put(position, new Piece(content, content.length));
    }
  }

  /// Removes the buffered bytes in `[from, to)`.
  private void cut(long from, long to) {
    Map.Entry<Long, Piece> before = pieces.lowerEntry(from);
    if (before != null) {
      Piece piece = before.getValue();
      long end = before.getKey() + piece.length;
      if (end > to) {
        put(piece, to, end, before.getKey());
        bytes += end - to;
      }
      if (end > from) {
        bytes -= end - from;
        piece.length = (int) (from - before.getKey());
      }
    }
    for (Map.Entry<Long, Piece> inside = pieces.ceilingEntry(from);
        inside != null && inside.getKey() < to;
        inside = pieces.ceilingEntry(from)) {
      Piece piece = inside.getValue();
      long end = inside.getKey() + piece.length;
      pieces.remove(inside.getKey());
      bytes -= piece.length;
      if (end > to) {
        put(piece, to, end, inside.getKey());
        bytes += end - to;
      }
    }
  }

  /// Stores `[from, to)` of the segment at offset `start` as a separate segment.
  private void put(Piece piece, long from, long to, long start) {
    byte[] kept = Arrays.copyOfRange(piece.content, (int) (from - start), (int) (to - start));
    pieces.put(from, new Piece(kept, kept.length));
  }

  /// Returns whether a per-file or mount-wide limit has been reached.
  boolean many() {
    return bytes >= MAX_BYTES || count() >= MAX_PIECES || total.get() > MAX_TOTAL_BYTES;
  }

  boolean isEmpty() {
    return pieces.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  int count() {
    return pieces.size();
  }

  /// Returns the end offset of the last segment, or 0 if the buffer is empty.
  long end() {
    Map.Entry<Long, Piece> last = pieces.lastEntry();
    return last == null ? 0 : last.getKey() + last.getValue().length;
  }

  /// Returns a copy of the buffered bytes in `[from, to)`.
  List<Stretch> between(long from, long to) {
    List<Stretch> found = new ArrayList<>();
    Long first = pieces.floorKey(from);
    for (Map.Entry<Long, Piece> entry :
        pieces
            .subMap(first == null ? from : first, Math.max(to, first == null ? from : first))
            .entrySet()) {
      long start = Math.max(from, entry.getKey());
      long end = Math.min(to, entry.getKey() + entry.getValue().length);
      if (start < end) {
        int offset = (int) (start - entry.getKey());
        int length = (int) (end - start);
        byte[] copy = Arrays.copyOfRange(entry.getValue().content, offset, offset + length);
        found.add(new Stretch(start, copy, length));
      }
    }
    return found;
  }

  /// Removes and returns all buffered ranges in offset order.
  List<Stretch> takeAll() {
    List<Stretch> all = new ArrayList<>(pieces.size());
    pieces.forEach((at, piece) -> all.add(new Stretch(at, piece.content, piece.length)));
    clear();
    return all;
  }

  void clear() {
    pieces.clear();
    total.addAndGet(-bytes);
    bytes = 0;
  }
}
