package io.skerry.metadata.raft.log;

import io.skerry.proto.files.DurableFiles;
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
  private final SegmentSize size;
  private final FileChannel out;

  /// Used for reads because, unlike a channel, it is not closed when a reader is interrupted.
  private final RandomAccessFile in;

  /// Number of bytes that have been written at least once, with zeros or frames.
  private long allocated;

  /// Offset of the next frame.
  private long end;

  private Segment(int number, Path file, long end, SegmentSize size) throws IOException {
    this.number = number;
    this.file = file;
    this.end = end;
    this.size = size;
    this.out = FileChannel.open(file, StandardOpenOption.WRITE);
    this.in = new RandomAccessFile(file.toFile(), "r");
    this.allocated = out.size();
  }

  /// @param end offset of the next frame
  static Segment open(int number, Path file, long end, SegmentSize size) throws IOException {
    return new Segment(number, file, end, size);
  }

  /// Creates a segment file durably.
  static Segment create(int number, Path file, long salt, SegmentSize size) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(salt);
    Files.write(file, header.array(), StandardOpenOption.CREATE_NEW);
    Segment segment = new Segment(number, file, HEADER_BYTES, size);
    segment.out.force(true);
    DurableFiles.sync(file.resolveSibling("."));
    return segment;
  }

  /// Syncs data that a killed process may have left in the page cache.
  void force() throws IOException {
    out.force(false);
  }

  int number() {
    return number;
  }

  /// Returns whether a frame of this size fits. An oversized frame gets a segment of its own.
  boolean hasSpaceFor(int bytes) {
    return end + bytes <= size.fileBytes() || end == HEADER_BYTES;
  }

  /// Returns whether the segment can be recycled. Oversized segments are deleted instead.
  boolean isReusable() {
    return allocated <= size.fileBytes();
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
    long writeOffset = begin;
    for (LoggedEntry entry : entries) {
      if (buffer.remaining() < LoggedEntry.HEADER_BYTES) {
        writeOffset = flush(buffer, writeOffset);
      }
      buffer.putInt(entry.header());
      byte[] bytes = entry.bytes();
      for (int from = 0; from < bytes.length; ) {
        int part = Math.min(buffer.remaining(), bytes.length - from);
        buffer.put(bytes, from, part);
        from += part;
        if (!buffer.hasRemaining()) {
          writeOffset = flush(buffer, writeOffset);
        }
      }
    }
    flush(buffer, writeOffset);
    out.force(false);
    end = begin + frame.bytes();
    return begin + Frame.HEADER_BYTES;
  }

  private long flush(ByteBuffer buffer, long position) throws IOException {
    buffer.flip();
    long writeOffset = position;
    while (buffer.hasRemaining()) {
      writeOffset += out.write(buffer, writeOffset);
    }
    buffer.clear();
    return writeOffset;
  }

  private void grow(long needed) throws IOException {
    int step = size.stepBytes();
    long target = needed <= allocated ? allocated : (needed + step - 1) / step * step;
    while (allocated < target) {
      ByteBuffer zeros = ZEROS.duplicate();
      allocated +=
          out.write(zeros.limit((int) Math.min(zeros.capacity(), target - allocated)), allocated);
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
