package io.skerry.metadata.raft.log;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// One atomic write to the log. Records the range of live entries and carries any new ones. It
/// replaces all existing entries from `start` onward.
///
/// @param sequence one greater than the previous frame's
/// @param first index of the first live entry of the log
/// @param start index of the first entry in this frame or, if it has none, of the next entry
/// @param count number of entries in this frame
/// @param length total bytes of the entries, including their length prefixes
record Frame(long sequence, long first, long start, int count, int length) {
  static final int HEADER_BYTES = 40;

  private static final int MAGIC = 0x534b4c46;
  private static final int ALIGNMENT = 8;
  private static final int CHECKED_FROM = 12;

  static Frame of(long sequence, long first, long start, List<LoggedEntry> entries) {
    long length = 0;
    for (LoggedEntry entry : entries) {
      length += LoggedEntry.HEADER_BYTES + entry.bytes().length;
    }
    return new Frame(sequence, first, start, entries.size(), Math.toIntExact(length));
  }

  /// Returns the on-disk size, including header and padding.
  int bytes() {
    return HEADER_BYTES + (length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /// Returns the index that follows the frame's last entry.
  long next() {
    return start + count;
  }

  /// @param salt the log's checksum salt, which prevents client data from being mistaken for a
  ///   frame
  ByteBuffer header(long salt, List<LoggedEntry> entries) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putInt(MAGIC).putInt(length).putInt(0).putInt(count);
    header.putLong(sequence).putLong(first).putLong(start).flip();
    CRC32C sum = newChecksum(salt, length);
    sum.update(header.slice(CHECKED_FROM, HEADER_BYTES - CHECKED_FROM));
    for (LoggedEntry entry : entries) {
      sum.update(ByteBuffer.allocate(LoggedEntry.HEADER_BYTES).putInt(entry.header()).flip());
      sum.update(entry.bytes());
    }
    return header.putInt(CHECKED_FROM - Integer.BYTES, (int) sum.getValue());
  }

  private static CRC32C newChecksum(long salt, int length) {
    CRC32C sum = new CRC32C();
    sum.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(salt).putInt(length).flip());
    return sum;
  }

  /// Returns the frame at a file position if it is complete and its checksum matches.
  static Optional<Frame> readAt(ByteBuffer file, int position, long salt) {
    if (position > file.limit() - HEADER_BYTES || file.getInt(position) != MAGIC) {
      return Optional.empty();
    }
    ByteBuffer header = file.slice(position, HEADER_BYTES);
    int length = header.getInt(Integer.BYTES);
    int stored = header.getInt(2 * Integer.BYTES);
    if (length < 0 || length > file.limit() - position - HEADER_BYTES) {
      return Optional.empty();
    }
    CRC32C sum = newChecksum(salt, length);
    sum.update(file.slice(position + CHECKED_FROM, HEADER_BYTES - CHECKED_FROM + length));
    if ((int) sum.getValue() != stored) {
      return Optional.empty();
    }
    header.position(CHECKED_FROM);
    int count = header.getInt();
    return Optional.of(
        new Frame(header.getLong(), header.getLong(), header.getLong(), count, length));
  }

  /// Returns the highest sequence number of any valid frame at or after `from`, or 0 if none.
  static long highestSequence(ByteBuffer file, int from, long salt) {
    long highest = 0;
    for (int offset = from; offset <= file.limit() - HEADER_BYTES; offset += ALIGNMENT) {
      if (file.getInt(offset) == MAGIC) {
        highest = Math.max(highest, readAt(file, offset, salt).map(Frame::sequence).orElse(0L));
      }
    }
    return highest;
  }
}
