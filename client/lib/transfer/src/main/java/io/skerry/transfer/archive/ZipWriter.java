package io.skerry.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.zip.CRC32;

/// Writes the ZIP format of PKWARE's APPNOTE 6.3 to a stream, with ZIP64 where it is needed. Unlike
/// `ZipOutputStream`, which holds every entry in memory, it keeps the central directory in a
/// temporary file. Not thread-safe.
///
/// Content is not compressed. It is framed as stored deflate blocks (RFC 1951, 3.2.4), which mark
/// their own end, because streaming readers reject a `STORED` entry whose checksum follows it.
final class ZipWriter implements Closeable {
  private static final long MAX_32 = 0xFFFF_FFFFL;
  private static final int MAX_16 = 0xFFFF;
  private static final int BLOCK_HEADER_BYTES = 5;
  private static final int MAX_HEADER_BYTES = 128;
  private static final short VERSION = 20;
  private static final short VERSION_ZIP64 = 45;
  private static final short MADE_ON_UNIX = 3 << 8 | VERSION_ZIP64;
  private static final short HAS_DESCRIPTOR = 1 << 3;
  private static final short UTF8_NAME = 1 << 11;
  private static final short DEFLATED = 8;
  private static final short ZIP64_FIELD = 1;
  private static final short TIMESTAMP_FIELD = 0x5455;
  private static final int TIMESTAMP_FIELD_BYTES = 9;
  private static final int DIRECTORY_ATTRIBUTES = 040755 << 16 | 0x10;
  private static final int FILE_ATTRIBUTES = 0100644 << 16;
  private static final int EXECUTABLE_ATTRIBUTES = 0100755 << 16;

  private final byte[] block = new byte[MAX_16];
  private final OutputStream out;
  private final FileChannel spool;
  private final OutputStream directory;
  private long position;
  private long entries;

  private record Entry(String name, Instant mtime, int attributes, long size) {
    boolean isFile() {
      return attributes != DIRECTORY_ATTRIBUTES;
    }

    /// Every block but the last is full, so the last may be empty.
    long framedSize() {
      return isFile() ? size + (size / MAX_16 + 1) * BLOCK_HEADER_BYTES : 0;
    }

    boolean isLarge() {
      return framedSize() >= MAX_32;
    }
  }

  /// @param target is never closed
  ZipWriter(OutputStream target) throws IOException {
    out = new BufferedOutputStream(target, 2 * MAX_16);
    spool =
        FileChannel.open(
            Files.createTempFile("skerry-", ".zip-index"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    directory = new BufferedOutputStream(Channels.newOutputStream(spool));
  }

  void addDirectory(String name, Instant mtime) throws IOException {
    Entry entry = new Entry(name + "/", mtime, DIRECTORY_ATTRIBUTES, 0);
    index(entry, begin(entry), 0);
  }

  /// Adds a file with the next `size` bytes of `content`.
  void addFile(String name, Instant mtime, boolean executable, long size, InputStream content)
      throws IOException {
    Entry entry =
        new Entry(name, mtime, executable ? EXECUTABLE_ATTRIBUTES : FILE_ATTRIBUTES, size);
    long start = begin(entry);
    CRC32 crc = new CRC32();
    for (long remaining = size; remaining >= 0; remaining -= MAX_16) {
      int length = (int) Math.min(remaining, MAX_16);
      if (content.readNBytes(block, 0, length) < length) {
        throw new IOException(name + " ended before its " + size + " bytes were read");
      }
      byte last = (byte) (length < MAX_16 ? 1 : 0);
      write(header(0).put(last).putShort((short) length).putShort((short) ~length));
      out.write(block, 0, length);
      crc.update(block, 0, length);
      position += length;
    }
    ByteBuffer descriptor = header(0).putInt(0x08074b50).putInt((int) crc.getValue());
    write(
        entry.isLarge()
            ? descriptor.putLong(entry.framedSize()).putLong(size)
            : descriptor.putInt((int) entry.framedSize()).putInt((int) size));
    index(entry, start, (int) crc.getValue());
  }

  /// Writes the local header and returns its offset.
  private long begin(Entry entry) throws IOException {
    byte[] name = entry.name().getBytes(UTF_8);
    if (name.length > MAX_16) {
      throw new IOException("a path is too long for a ZIP archive");
    }
    boolean zip64 = entry.isLarge();
    ByteBuffer header = header(name.length).putInt(0x04034b50);
    putFormat(header, entry, zip64);
    header.putInt(0).putInt(zip64 ? -1 : 0).putInt(zip64 ? -1 : 0).putShort((short) name.length);
    header.putShort((short) (TIMESTAMP_FIELD_BYTES + (zip64 ? 20 : 0))).put(name);
    if (zip64) {
      header.putShort(ZIP64_FIELD).putShort((short) 16).putLong(0).putLong(0);
    }
    long start = position;
    write(putTimestamp(header, entry));
    return start;
  }

  private void index(Entry entry, long start, int crc) throws IOException {
    byte[] name = entry.name().getBytes(UTF_8);
    boolean zip64 = entry.isLarge() || start >= MAX_32;
    ByteBuffer header = header(name.length).putInt(0x02014b50).putShort(MADE_ON_UNIX);
    putFormat(header, entry, zip64);
    header.putInt(crc).putInt(zip64 ? -1 : (int) entry.framedSize());
    header.putInt(zip64 ? -1 : (int) entry.size()).putShort((short) name.length);
    header.putShort((short) (TIMESTAMP_FIELD_BYTES + (zip64 ? 28 : 0)));
    header.put(new byte[6]); // comment length, disk number, internal attributes
    header.putInt(entry.attributes()).putInt(zip64 ? -1 : (int) start).put(name);
    if (zip64) {
      header.putShort(ZIP64_FIELD).putShort((short) 24);
      header.putLong(entry.size()).putLong(entry.framedSize()).putLong(start);
    }
    write(putTimestamp(header, entry), directory);
    entries++;
  }

  /// Writes the central directory. Without this call, readers reject the archive.
  void finish() throws IOException {
    directory.flush();
    long start = position;
    long size = Channels.newInputStream(spool.position(0)).transferTo(out);
    ByteBuffer end = header(0);
    if (entries >= MAX_16 || start + size >= MAX_32) {
      end.putInt(0x06064b50).putLong(44).putShort(MADE_ON_UNIX).putShort(VERSION_ZIP64);
      end.putLong(0).putLong(entries).putLong(entries).putLong(size).putLong(start);
      end.putInt(0x07064b50).putInt(0).putLong(start + size).putInt(1);
    }
    short count = (short) Math.min(entries, MAX_16);
    end.putInt(0x06054b50).putInt(0).putShort(count).putShort(count);
    end.putInt((int) Math.min(size, MAX_32)).putInt((int) Math.min(start, MAX_32));
    write(end.putShort((short) 0));
    out.flush();
  }

  private static void putFormat(ByteBuffer header, Entry entry, boolean zip64) {
    header.putShort(zip64 ? VERSION_ZIP64 : VERSION);
    header.putShort(entry.isFile() ? UTF8_NAME | HAS_DESCRIPTOR : UTF8_NAME);
    header.putShort(entry.isFile() ? DEFLATED : 0).putInt(dosTime(entry.mtime()));
  }

  /// Readers that know this field ignore the MS-DOS time, which has no time zone.
  private static ByteBuffer putTimestamp(ByteBuffer header, Entry entry) {
    long seconds = Math.max(0, Math.min(entry.mtime().getEpochSecond(), Integer.MAX_VALUE));
    return header.putShort(TIMESTAMP_FIELD).putShort((short) 5).put((byte) 1).putInt((int) seconds);
  }

  private static int dosTime(Instant instant) {
    LocalDateTime time = LocalDateTime.ofInstant(instant, ZoneId.systemDefault());
    return Math.max(0, Math.min(time.getYear() - 1980, 127)) << 25
        | time.getMonthValue() << 21
        | time.getDayOfMonth() << 16
        | time.getHour() << 11
        | time.getMinute() << 5
        | time.getSecond() / 2;
  }

  private static ByteBuffer header(int nameBytes) {
    return ByteBuffer.allocate(MAX_HEADER_BYTES + nameBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void write(ByteBuffer header) throws IOException {
    write(header, out);
    position += header.position();
  }

  private static void write(ByteBuffer header, OutputStream target) throws IOException {
    target.write(header.array(), header.arrayOffset(), header.position());
  }

  /// Deletes the temporary file, and does not complete the archive.
  @Override
  public void close() throws IOException {
    spool.close();
  }
}
