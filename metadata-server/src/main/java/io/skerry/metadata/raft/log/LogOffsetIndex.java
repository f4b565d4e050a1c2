package io.skerry.metadata.raft.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The on-disk locations of the log's entries in index order, stored in a growable ring buffer.
final class LogOffsetIndex {
  private static final int MIN_ROOM = 1_024;

  /// Number of ints per location.
  private static final int WIDTH = 3;

  private int[] ring = new int[WIDTH * MIN_ROOM];
  private int head;
  private int size;

  /// @param checksum CRC-32C of the entry, computed when its frame was written or verified
  record Place(int segment, long offset, int checksum) {
    static Place of(int segment, long offset, ByteBuffer entry) {
      CRC32C sum = new CRC32C();
      sum.update(entry);
      return new Place(segment, offset, (int) sum.getValue());
    }

    /// Returns whether the bytes match the recorded checksum.
    boolean holds(byte[] entry) {
      return equals(of(segment, offset, ByteBuffer.wrap(entry)));
    }
  }

  int size() {
    return size;
  }

  void add(Place place) {
    if (WIDTH * size == ring.length) {
      int[] larger = Arrays.copyOfRange(ring, head, head + 2 * ring.length);
      System.arraycopy(ring, 0, larger, ring.length - head, head);
      ring = larger;
      head = 0;
    }
    int at = position(size++);
    ring[at] = place.segment();
    ring[at + 1] = (int) place.offset();
    ring[at + 2] = place.checksum();
  }

  Place get(long number) {
    int at = position(number);
    return new Place(ring[at], Integer.toUnsignedLong(ring[at + 1]), ring[at + 2]);
  }

  void dropFirst(long count) {
    head = position(count);
    size -= Math.toIntExact(count);
  }

  void dropLast(long count) {
    size -= Math.toIntExact(count);
  }

  private int position(long number) {
    return (int) ((head + WIDTH * number) % ring.length);
  }
}
