package io.skerry.client.nio;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// Transfers bytes between heap or direct `ByteBuffer`s and the array-based {@link ChannelContent}
/// API.
final class BufferTransfers {
  /// Size of the intermediate array used when data must be copied.
  static final int BUFFER_BYTES = 256 * 1024;

  private BufferTransfers() {}

  /// Reads the next bytes into an array.
  private interface Source {
    /// @param done number of bytes already read in this transfer
    int read(int done, byte[] bytes, int offset, int length) throws IOException;
  }

  /// Reads until the buffer is full or the stream ends.
  ///
  /// @return the number of bytes read, or -1 at end of stream
  static int read(InputStream in, ByteBuffer target) throws IOException {
    return fill((done, bytes, offset, length) -> in.read(bytes, offset, length), target);
  }

  /// Reads from offset `from` until the buffer is full or the file ends.
  ///
  /// @return the number of bytes read, or -1 at end of file
  static int read(ChannelContent content, ByteBuffer target, long from) throws IOException {
    return fill(
        (done, bytes, offset, length) -> content.read(from + done, bytes, offset, length), target);
  }

  /// Advances the buffer position only on success, so a retry does not duplicate data.
  private static int fill(Source source, ByteBuffer target) throws IOException {
    int requested = target.remaining();
    byte[] buffer = new byte[target.hasArray() ? 0 : Math.min(BUFFER_BYTES, requested)];
    int total = 0;
    while (total < requested) {
      int position = target.position() + total;
      int count =
          target.hasArray()
              ? source.read(
                  total, target.array(), target.arrayOffset() + position, requested - total)
              : source.read(total, buffer, 0, Math.min(buffer.length, requested - total));
      if (count < 0) {
        break;
      }
      if (!target.hasArray()) {
        target.put(position, buffer, 0, count);
      }
      total += count;
    }
    target.position(target.position() + total);
    return total == 0 && requested > 0 ? -1 : total;
  }

  /// Writes all remaining bytes of `source` at offset `to`.
  static int write(ChannelContent content, ByteBuffer source, long to) throws IOException {
    int total = source.remaining();
    if (source.hasArray()) {
      int offset = source.arrayOffset() + source.position();
      content.write(to, source.array(), offset, total);
      source.position(source.limit());
      return total;
    }
    byte[] buffer = new byte[Math.min(BUFFER_BYTES, total)];
    long position = to;
    while (source.hasRemaining()) {
      int count = Math.min(buffer.length, source.remaining());
      source.get(source.position(), buffer, 0, count);
      content.write(position, buffer, 0, count);
      source.position(source.position() + count);
      position += count;
    }
    return total;
  }

  /// Transfers up to `count` bytes, stopping early at end of stream or when the channel accepts no
  /// more.
  static long transfer(InputStream in, long count, WritableByteChannel target) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, count));
    long total = 0;
    while (total < count) {
      int bytesRead = in.read(buffer.array(), 0, (int) Math.min(buffer.capacity(), count - total));
      if (bytesRead < 0) {
        break;
      }
      buffer.clear().limit(bytesRead);
      while (buffer.hasRemaining()) {
        int written = target.write(buffer);
        if (written == 0) {
          return total;
        }
        total += written;
      }
    }
    return total;
  }
}
