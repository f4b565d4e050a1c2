package io.skerry.storage.store;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// The rows derived from the chunk index, in the default column family: the chunks and usage of
/// each segment, and the totals. [IndexUpdate] changes them atomically with the index.
final class Ledger {
  private static final byte USAGE = 1;

  /// A copy of the usage row, present only while the segment contains garbage.
  private static final byte GARBAGE = 2;

  private static final byte MEMBER = 3;
  private static final byte TOTAL = 4;
  private static final byte DISK_TOTAL = 5;

  /// The bytes that were appended to a segment, and those that chunks still occupy.
  record Usage(long segment, int bytes, int liveBytes) {
    static Usage decode(long segment, byte[] row) {
      ByteBuffer fields = ByteBuffer.wrap(Arrays.copyOf(row, 8));
      return new Usage(segment, fields.getInt(), fields.getInt());
    }

    byte[] encode() {
      return ByteBuffer.allocate(8).putInt(bytes).putInt(liveBytes).array();
    }

    double garbageFraction() {
      return liveBytes == 0 ? 1 : 1 - (double) liveBytes / bytes;
    }
  }

  /// The digest and plaintext size of a set of chunks.
  record Total(ChunkDigest digest, long bytes) {
    static final Total EMPTY = new Total(ChunkDigest.EMPTY, 0);

    static Total decode(byte[] row) {
      ByteBuffer fields = ByteBuffer.wrap(Arrays.copyOf(row, 32));
      return new Total(
          new ChunkDigest(fields.getLong(), fields.getLong(), fields.getLong()), fields.getLong());
    }

    byte[] encode() {
      return ByteBuffer.allocate(32)
          .putLong(digest.count())
          .putLong(digest.high())
          .putLong(digest.low())
          .putLong(bytes)
          .array();
    }

    static Total of(ChunkRecord chunk) {
      return new Total(chunk.digest(), chunk.length());
    }

    Total plus(Total other) {
      return new Total(digest.plus(other.digest), bytes + other.bytes);
    }

    Total minus(Total other) {
      return new Total(digest.minus(other.digest), bytes - other.bytes);
    }
  }

  private Ledger() {}

  static byte[] usageKey(long segment) {
    return key(USAGE, segment);
  }

  static byte[] garbageKey(long segment) {
    return key(GARBAGE, segment);
  }

  static byte[] memberKey(long segment, int offset) {
    return ByteBuffer.allocate(13).put(MEMBER).putLong(segment).putInt(offset).array();
  }

  static byte[] totalKey(int group, int pg) {
    return ByteBuffer.allocate(9).put(TOTAL).putInt(group).putInt(pg).array();
  }

  static byte[] diskTotalKey() {
    return new byte[] {DISK_TOTAL};
  }

  private static byte[] key(byte kind, long segment) {
    return ByteBuffer.allocate(9).put(kind).putLong(segment).array();
  }

  /// An absent row is represented by an empty array, which decodes as zeros.
  static byte[] orEmpty(byte @Nullable [] row) {
    return row == null ? new byte[0] : row;
  }

  /// Returns the total of all chunks on the disk.
  static Total diskTotal(ChunkDatabase.Handles handles) throws RocksDBException {
    return Total.decode(orEmpty(handles.db().get(diskTotalKey())));
  }

  static Usage usage(ChunkDatabase.Handles handles, long segment) throws RocksDBException {
    return Usage.decode(segment, orEmpty(handles.db().get(usageKey(segment))));
  }

  /// Returns the highest segment ID, or 0 if there is none.
  static long lastSegment(ChunkDatabase.Handles handles) throws RocksDBException {
    try (RocksIterator rows = handles.db().newIterator()) {
      rows.seekForPrev(usageKey(Long.MAX_VALUE));
      rows.status();
      return rows.isValid() ? ByteBuffer.wrap(rows.key()).getLong(1) : 0;
    }
  }

  /// Returns up to `max` segments that contain garbage, starting at this ID.
  static List<Usage> withGarbage(ChunkDatabase.Handles handles, long from, int max)
      throws RocksDBException {
    List<Usage> found = new ArrayList<>();
    try (Slice end = new Slice(garbageKey(Long.MAX_VALUE));
        ReadOptions options = new ReadOptions().setIterateUpperBound(end);
        RocksIterator rows = handles.db().newIterator(options)) {
      for (rows.seek(garbageKey(from)); rows.isValid() && found.size() < max; rows.next()) {
        found.add(Usage.decode(ByteBuffer.wrap(rows.key()).getLong(1), rows.value()));
      }
      rows.status();
    }
    return found;
  }

  /// Returns a segment's chunks by ascending offset. Includes any that were deleted while their
  /// rows were unreadable.
  static Map<Integer, ChunkKey> members(ChunkDatabase.Handles handles, long segment)
      throws RocksDBException {
    Map<Integer, ChunkKey> found = new LinkedHashMap<>();
    try (Slice end = new Slice(memberKey(segment + 1, 0));
        ReadOptions options = new ReadOptions().setIterateUpperBound(end);
        RocksIterator rows = handles.db().newIterator(options)) {
      for (rows.seek(memberKey(segment, 0)); rows.isValid(); rows.next()) {
        found.put(ByteBuffer.wrap(rows.key()).getInt(9), ChunkKeys.of(rows.value()));
      }
      rows.status();
    }
    return found;
  }

  /// Returns the placement groups with chunks of this metadata group, in ascending order.
  static List<Integer> placementGroups(ChunkDatabase.Handles handles, Snapshot snapshot, int group)
      throws RocksDBException {
    List<Integer> found = new ArrayList<>();
    try (Slice end = new Slice(totalKey(group + 1, 0));
        ReadOptions options = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(end);
        RocksIterator rows = handles.db().newIterator(options)) {
      for (rows.seek(totalKey(group, 0)); rows.isValid(); rows.next()) {
        found.add(ByteBuffer.wrap(rows.key()).getInt(5));
      }
      rows.status();
    }
    return found;
  }
}
