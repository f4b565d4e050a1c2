package io.skerry.sync.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.plan.Entries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Encodes the values of the state database. Each ends with a checksum, because SQLite has none and
/// a damaged name in the base could be taken for a deletion.
final class RecordCodec {
  private static final Entry.Type[] TYPES = Entry.Type.values();

  private ByteBuffer buffer;

  private RecordCodec(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  static RecordCodec writer() {
    return new RecordCodec(ByteBuffer.allocate(512));
  }

  static RecordCodec reader(byte[] bytes) throws IOException {
    int length = bytes.length - Integer.BYTES;
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (length < 0 || buffer.getInt(length) != checksum(bytes, length)) {
      throw new Database.CorruptException("the sync state has a damaged record", null);
    }
    return new RecordCodec(buffer);
  }

  byte[] finish() {
    reserve(Integer.BYTES).putInt(checksum(buffer.array(), buffer.position()));
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
    }
    return buffer;
  }

  RecordCodec put(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  RecordCodec put(byte[] value) {
    reserve(Integer.BYTES + value.length).putInt(value.length).put(value);
    return this;
  }

  RecordCodec put(String value) {
    return put(value.getBytes(UTF_8));
  }

  RecordCodec put(Entry entry) {
    Attributes attributes = entry.attributes();
    Digest digest = entry.digest();
    reserve(1).put((byte) Arrays.binarySearch(TYPES, entry.type()));
    return put(entry.id())
        .put(entry.stamp())
        .put(entry.size())
        .put(attributes.mode())
        .put(attributes.mtime())
        .put(attributes.extended())
        .put(entry.detail())
        .put(digest == null ? new byte[0] : digest.toBytes());
  }

  RecordCodec put(boolean value) {
    reserve(1).put((byte) (value ? 1 : 0));
    return this;
  }

  RecordCodec put(Entries entries) {
    return put(entries.local()).put(entries.remote());
  }

  boolean flag() {
    return buffer.get() != 0;
  }

  Entries entries() {
    return new Entries(entry(), entry());
  }

  long number() {
    return buffer.getLong();
  }

  byte[] bytes() {
    byte[] value = new byte[buffer.getInt()];
    buffer.get(value);
    return value;
  }

  String text() {
    byte[] value = bytes();
    return value.length == 0 ? "" : new String(value, UTF_8);
  }

  Entry entry() {
    return new Entry(
        TYPES[buffer.get()],
        number(),
        number(),
        number(),
        new Attributes((int) number(), number(), text()),
        text(),
        buffer.getInt() == 0 ? null : Digest.read(buffer));
  }
}
