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

/// One file of a log. Its room is written with zeros before frames come, some of it at a time, and
/// used again when the entries in it are needed no longer: a file system that need not note new
/// room syncs faster, and hardly waits for others who sync.
final class Segment implements Closeable {
  /// Before the first frame: magic and version, then the log's salt.
  static final int HEADER_BYTES = 16;

  static final long MAGIC = 0x534b4552_52590002L;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10);

  private final int number;
  private final Path file;
  private final SegmentSize room;
  private final FileChannel out;

  /// For reading: unlike a channel it is not closed when a reading thread is interrupted.
  private final RandomAccessFile in;

  /// What has been written once, with zeros at least.
  private long written;

  /// Where the next frame comes.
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

  /// @param end where the next frame comes
  static Segment open(int number, Path file, long end, SegmentSize room) throws IOException {
    return new Segment(number, file, end, room);
  }

  /// A new file, which is there after a power cut, too.
  static Segment create(int number, Path file, long salt, SegmentSize room) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(salt);
    Files.write(file, header.array(), StandardOpenOption.CREATE_NEW);
    Segment segment = new Segment(number, file, HEADER_BYTES, room);
    segment.out.force(true);
    sync(file.resolveSibling("."));
    return segment;
  }

  /// Makes the names in a directory durable.
  static void sync(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory)) {
      names.force(true);
    }
  }

  /// Makes durable what a process has written that was killed before it could.
  void force() throws IOException {
    out.force(false);
  }

  int number() {
    return number;
  }

  /// Whether it takes so many more bytes. A frame that is larger than a file gets one of its own.
  boolean takes(int bytes) {
    return end + bytes <= room.fileBytes() || end == HEADER_BYTES;
  }

  /// Whether it is worth keeping for frames to come.
  boolean reusable() {
    return written <= room.fileBytes();
  }

  /// Forgets what is in it; it is written over from the beginning.
  void clear() {
    end = HEADER_BYTES;
  }

  /// Writes a frame and syncs it.
  ///
  /// @param header of the frame, as bytes
  /// @param buffer that the bytes pass through
  /// @return where its first entry lies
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

  /// The bytes of an entry; empty if it claims more than a file has.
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
