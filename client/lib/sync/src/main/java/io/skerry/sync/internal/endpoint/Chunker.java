package io.skerry.sync.internal.endpoint;

import io.skerry.client.spi.Ciphers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Splits content into content-defined pieces of 64 to 512 KiB, 128 KiB on average, and hashes
/// them. An insertion changes only the pieces near it. Buffers up to 1 MiB. Not thread-safe.
///
/// Uses the Gear rolling hash with cut-point skipping (Xia et al., "FastCDC", USENIX ATC 2016). The
/// parameters are part of the format of the sync state.
public final class Chunker extends OutputStream {
  private static final int MIN_BYTES = 64 << 10;
  private static final int MAX_BYTES = 512 << 10;
  private static final int BUFFER_BYTES = 2 * MAX_BYTES;
  private static final int BOUNDARY_SHIFT = Long.SIZE - 16;
  private static final byte[] ZEROS = new byte[4096];
  private static final long[] GEAR = new long[256];

  static {
    Random random = new Random(1); // The JDK specifies this generator's output.
    Arrays.setAll(GEAR, i -> random.nextLong());
  }

  /// Content that can be read at any offset.
  public interface Input {
    /// Copies exactly `count` bytes from byte `offset` to array index `index`.
    void read(long offset, byte[] target, int index, int count) throws IOException;
  }

  /// Receives pieces in order.
  public interface PieceConsumer {
    /// @param offset the byte offset of the piece in the input
    /// @param bytes holds the piece at array index `index`, until the call returns
    void accept(Layout.Segment piece, long offset, byte[] bytes, int index) throws IOException;
  }

  private final PieceIndex earlier;
  private final List<Layout.Segment> pieces = new ArrayList<>();

  /// The bytes from `start` to `end` follow the last cut point.
  private byte[] buffer = new byte[0];

  private int start;
  private int end;
  private long hashedBytes;
  private long searchedBytes;

  /// Creates a chunker for unknown content.
  public Chunker() {
    this(PieceIndex.EMPTY);
  }

  /// Creates a chunker that needs no rolling hash where the content continues as an earlier version
  /// did. The result does not depend on `earlier`.
  public Chunker(PieceIndex earlier) {
    this.earlier = earlier;
  }

  /// Returns the layout of `bytes`.
  public static Layout split(byte[] bytes) {
    Chunker chunker = new Chunker();
    chunker.buffer = bytes;
    chunker.end = bytes.length;
    return chunker.finish();
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      int count = reserve(length - done);
      System.arraycopy(bytes, offset + done, buffer, end, count);
      end += count;
      done += count;
      while (end - start >= MAX_BYTES) {
        cut();
      }
    }
  }

  /// Returns the layout of a byte range, which is read once and in order. This must be the only
  /// call.
  public Layout read(Input input, long offset, long length, PieceConsumer consumer)
      throws IOException {
    long limit = offset + length;
    for (long at = offset; at < limit; ) {
      fill(input, at, limit);
      int index = start;
      Layout.Segment piece = cut();
      consumer.accept(piece, at, buffer, index);
      at += piece.length();
    }
    return finish();
  }

  /// Appends a byte range of content whose pieces are `known`. Reads and hashes only until the cut
  /// points agree with the known ones, and again at the end of the range.
  public void append(Input input, PieceIndex known, long offset, long length) throws IOException {
    long limit = offset + length;
    long at = offset - (end - start); // The last cut point, as an offset in the input.
    while (true) {
      Optional<Layout.Segment> piece = at < offset ? Optional.empty() : known.at(at);
      if (piece.isPresent() && piece.get().length() <= limit - at) {
        pieces.add(piece.get());
        start = (int) Math.min(end, start + piece.get().length());
        at += piece.get().length();
      } else {
        fill(input, at, limit);
        if (end - start < MAX_BYTES) {
          return;
        }
        at += cut().length();
      }
    }
  }

  /// Ends the content and returns its layout.
  public Layout finish() {
    while (start < end) {
      cut();
    }
    return new Layout(List.copyOf(pieces));
  }

  long hashedBytes() {
    return hashedBytes;
  }

  /// Returns the total size of the pieces whose ends the rolling hash had to find.
  long searchedBytes() {
    return searchedBytes;
  }

  /// Buffers enough for the longest piece from the cut point `at`, or else everything to `limit`.
  private void fill(Input input, long at, long limit) throws IOException {
    long next = at + (end - start);
    if (end - start < MAX_BYTES && next < limit) {
      int count = reserve(limit - next);
      input.read(next, buffer, end, count);
      end += count;
    }
  }

  /// Makes space after `end`, and returns how many of the wanted bytes fit.
  private int reserve(long wanted) {
    int pending = end - start;
    int count = (int) Math.min(wanted, BUFFER_BYTES - pending);
    if (count > buffer.length - end) {
      int size = Math.min(BUFFER_BYTES, Math.max(pending + count, 2 * buffer.length));
      byte[] target = size > buffer.length ? new byte[size] : buffer;
      System.arraycopy(buffer, start, target, 0, pending);
      buffer = target;
      start = 0;
      end = pending;
    }
    return count;
  }

  private Layout.Segment cut() {
    Layout.Segment piece = nextPiece(Math.min(end - start, MAX_BYTES));
    pieces.add(piece);
    start += (int) piece.length();
    return piece;
  }

  private Layout.Segment nextPiece(int maxLength) {
    Layout.Segment predicted =
        pieces.isEmpty() ? null : earlier.after(pieces.get(pieces.size() - 1)).orElse(null);
    Layout.Segment actual = null;
    if (predicted != null && predicted.length() <= maxLength) {
      actual = describe((int) predicted.length());
      if (actual.equals(predicted)) {
        return predicted;
      }
    }
    if (isZero(maxLength)) {
      return describe(maxLength); // Zeros contain no cut point.
    }
    int length = findBoundary(buffer, start + MIN_BYTES, start + maxLength) - start;
    searchedBytes += length;
    return actual != null && actual.length() == length ? actual : describe(length);
  }

  private static int findBoundary(byte[] bytes, int from, int limit) {
    long[] gear = GEAR;
    long hash = 0;
    for (int i = from; i < limit; i++) {
      hash = (hash << 1) + gear[bytes[i] & 0xff];
      if (hash >>> BOUNDARY_SHIFT == 0) {
        return i + 1;
      }
    }
    return limit;
  }

  private Layout.Segment describe(int length) {
    if (isZero(length)) {
      return new Layout.Segment(Layout.ZEROS, 0, length);
    }
    MessageDigest sha256 = Ciphers.sha256(length);
    sha256.update(buffer, start, length);
    hashedBytes += length;
    return new Layout.Segment(Digest.read(ByteBuffer.wrap(sha256.digest())), 0, length);
  }

  private boolean isZero(int length) {
    for (int done = 0; done < length; done += ZEROS.length) {
      int count = Math.min(ZEROS.length, length - done);
      if (!Arrays.equals(buffer, start + done, start + done + count, ZEROS, 0, count)) {
        return false;
      }
    }
    return true;
  }
}
