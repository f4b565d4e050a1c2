package io.skerry.metadata.raft.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The on-disk locations of the log's entries in index order, stored in a growable ring buffer.
final class LogOffsetIndex {
  private static final int INITIAL_CAPACITY = 1_024;

  /// Number of ints per location.
  private static final int WIDTH = 3;

  private int[] ring = new int[WIDTH * INITIAL_CAPACITY];
  private int head;
  private int size;

  /// @param checksum CRC-32C of the entry, computed when its frame was written or verified
  record Location(int segment, long offset, int checksum) {
    static Location of(int segment, long offset, ByteBuffer entry) {
      CRC32C sum = new CRC32C();
      sum.update(entry);
      return new Location(segment, offset, (int) sum.getValue());
    }

    /// Returns whether the bytes match the recorded checksum.
    boolean matches(byte[] entry) {
      return equals(of(segment, offset, ByteBuffer.wrap(entry)));
    }
  }

  int size() {
    return size;
  }

  void add(Location location) {
    if (WIDTH * size == ring.length) {
      int[] larger = Arrays.copyOfRange(ring, head, head + 2 * ring.length);
      System.arraycopy(ring, 0, larger, ring.length - head, head);
      ring = larger;
      head = 0;
    }
    int slot = position(size++);
    ring[slot] = location.segment();
    ring[slot + 1] = (int) location.offset();
    ring[slot + 2] = location.checksum();
  }

  Location get(long relativeIndex) {
    int slot = position(relativeIndex);
    return new Location(ring[slot], Integer.toUnsignedLong(ring[slot + 1]), ring[slot + 2]);
  }

  void dropFirst(long count) {
    head = position(count);
    size -= Math.toIntExact(count);
  }

  void dropLast(long count) {
    size -= Math.toIntExact(count);
  }

  private int position(long relativeIndex) {
    return (int) ((head + WIDTH * relativeIndex) % ring.length);
  }
}
