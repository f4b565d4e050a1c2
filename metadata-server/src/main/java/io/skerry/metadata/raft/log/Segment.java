package io.skerry.metadata.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/// One file of a log. Space is preallocated in steps by writing zeros, and the file is recycled
/// once its entries are obsolete. A sync that allocates no blocks is faster and rarely waits for
/// other syncs on the same file system.
final class Segment implements Closeable {
  /// The file header contains the magic number and version, followed by the log's salt.
  static final int HEADER_BYTES = 16;

  static final long MAGIC = 0x534b4552_52590002L;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10);

  private final int number;
  private final Path file;
  private final SegmentSize room;
  private final FileChannel out;

  /// Used for reads because, unlike a channel, it is not closed when a reader is interrupted.
  private final RandomAccessFile in;

  /// Number of bytes that have been written at least once, with zeros or frames.
  private long written;

  /// Offset of the next frame.
  private long end;

  private Segment(int number, Path file, long end, SegmentSize room) throws IOException {
    this.number = number;
    this.file = file;
    this.end = end;
    this.room = room;
    this.out = FileChannel.open(file, StandardOpenOption.WRITE);
    this.in = new RandomAccessFile(file.toFile(), "r");
    this.written = out.size();
  }

  /// @param end offset of the next frame
  static Segment open(int number, Path file, long end, SegmentSize room) throws IOException {
    return new Segment(number, file, end, room);
  }

  /// Creates a segment file durably.
  static Segment create(int number, Path file, long salt, SegmentSize room) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(salt);
    Files.write(file, header.array(), StandardOpenOption.CREATE_NEW);
    Segment segment = new Segment(number, file, HEADER_BYTES, room);
    segment.out.force(true);
    sync(file.resolveSibling("."));
    return segment;
  }

  /// Syncs a directory's entries.
  static void sync(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory)) {
      names.force(true);
    }
  }

  /// Syncs data that a killed process may have left in the page cache.
  void force() throws IOException {
    out.force(false);
  }

  int number() {
    return number;
  }

  /// Returns whether a frame of this size fits. An oversized frame gets a segment of its own.
  boolean takes(int bytes) {
    return end + bytes <= room.fileBytes() || end == HEADER_BYTES;
  }

  /// Returns whether the segment can be recycled. Oversized segments are deleted instead.
  boolean reusable() {
    return written <= room.fileBytes();
  }

  /// Resets the segment so that it is overwritten from the start.
  void clear() {
    end = HEADER_BYTES;
  }

  /// Writes and syncs a frame.
  ///
  /// @param header the encoded frame header
  /// @param buffer a scratch buffer
  /// @return the offset of the frame's first entry
  long append(Frame frame, ByteBuffer header, List<LoggedEntry> entries, ByteBuffer buffer)
      throws IOException {
    long begin = end;
    grow(begin + frame.bytes());
    buffer.clear().put(header);
    long at = begin;
    for (LoggedEntry entry : entries) {
      if (buffer.remaining() < LoggedEntry.HEADER_BYTES) {
        at = flush(buffer, at);
      }
      buffer.putInt(entry.header());
      byte[] bytes = entry.bytes();
      for (int from = 0; from < bytes.length; ) {
        int part = Math.min(buffer.remaining(), bytes.length - from);
        buffer.put(bytes, from, part);
        from += part;
        if (!buffer.hasRemaining()) {
          at = flush(buffer, at);
        }
      }
    }
    flush(buffer, at);
    out.force(false);
    end = begin + frame.bytes();
    return begin + Frame.HEADER_BYTES;
  }

  private long flush(ByteBuffer buffer, long position) throws IOException {
    buffer.flip();
    long at = position;
    while (buffer.hasRemaining()) {
      at += out.write(buffer, at);
    }
    buffer.clear();
    return at;
  }

  private void grow(long needed) throws IOException {
    int step = room.stepBytes();
    long wanted = needed <= written ? written : (needed + step - 1) / step * step;
    while (written < wanted) {
      ByteBuffer zeros = ZEROS.duplicate();
      written +=
          out.write(zeros.limit((int) Math.min(zeros.capacity(), wanted - written)), written);
    }
  }

  /// Returns the bytes of an entry, or empty if its recorded length exceeds the file.
  Optional<byte[]> read(long offset) throws IOException {
    byte[] header = new byte[LoggedEntry.HEADER_BYTES];
    in.seek(offset);
    in.readFully(header);
    int length = LoggedEntry.length(ByteBuffer.wrap(header).getInt());
    if (length > in.length() - offset - header.length) {
      return Optional.empty();
    }
    byte[] entry = new byte[length];
    in.readFully(entry);
    return Optional.of(entry);
  }

  void delete() throws IOException {
    close();
    Files.delete(file);
  }

  @Override
  public void close() throws IOException {
    try (in) {
      out.close();
    }
  }
}
