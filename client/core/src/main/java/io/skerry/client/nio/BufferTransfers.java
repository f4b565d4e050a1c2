package io.skerry.client.nio;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// Transfers bytes between heap or direct `ByteBuffer`s and the array-based {@link ChannelContent}
/// API.
final class BufferTransfers {
  /// Size of the intermediate array used when data must be copied.
  static final int BYTES = 256 * 1024;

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
    int wanted = target.remaining();
    byte[] piece = new byte[target.hasArray() ? 0 : Math.min(BYTES, wanted)];
    int total = 0;
    while (total < wanted) {
      int at = target.position() + total;
      int count =
          target.hasArray()
              ? source.read(total, target.array(), target.arrayOffset() + at, wanted - total)
              : source.read(total, piece, 0, Math.min(piece.length, wanted - total));
      if (count < 0) {
        break;
      }
      if (!target.hasArray()) {
        target.put(at, piece, 0, count);
      }
      total += count;
    }
    target.position(target.position() + total);
    return total == 0 && wanted > 0 ? -1 : total;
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
    byte[] piece = new byte[Math.min(BYTES, total)];
    long at = to;
    while (source.hasRemaining()) {
      int count = Math.min(piece.length, source.remaining());
      source.get(piece, 0, count);
      content.write(at, piece, 0, count);
      at += count;
    }
    return total;
  }

  /// Transfers up to `count` bytes, stopping early at end of stream or when the channel accepts no
  /// more.
  static long pour(InputStream in, long count, WritableByteChannel target) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(BYTES, count));
    long total = 0;
    while (total < count) {
      int got = in.read(piece.array(), 0, (int) Math.min(piece.capacity(), count - total));
      if (got < 0) {
        break;
      }
      piece.clear().limit(got);
      while (piece.hasRemaining()) {
        int some = target.write(piece);
        if (some == 0) {
          return total;
        }
        total += some;
      }
    }
    return total;
  }
}
