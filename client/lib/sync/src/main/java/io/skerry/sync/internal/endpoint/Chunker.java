package io.skerry.sync.internal.endpoint;

import io.skerry.client.spi.Ciphers;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/// Splits the bytes written to it into content-defined pieces of 64 to 512 KiB, 128 KiB on average,
/// and hashes them. An insertion changes only the pieces near it. Not thread-safe.
///
/// Uses the Gear rolling hash with cut-point skipping (Xia et al., "FastCDC", USENIX ATC 2016). The
/// parameters are part of the format of the sync state.
public final class Chunker extends OutputStream {
  private static final int MIN_BYTES = 64 << 10;
  private static final int MAX_BYTES = 512 << 10;
  private static final int BOUNDARY_SHIFT = Long.SIZE - 16;
  private static final long[] GEAR = new long[256];

  static {
    Random random = new Random(1); // The JDK specifies this generator's output.
    Arrays.setAll(GEAR, i -> random.nextLong());
  }

  private final List<Layout.Segment> segments = new ArrayList<>();
  private MessageDigest sha256 = Ciphers.sha256(0);
  private long rolling;
  private int pieceBytes;
  private boolean allZero = true;

  /// Returns the layout of `bytes`.
  public static Layout split(byte[] bytes) {
    Chunker chunker = new Chunker();
    chunker.write(bytes, 0, bytes.length);
    return chunker.finish();
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int end = offset + length;
    for (int start = offset; start < end; ) {
      int limit = start + Math.min(end - start, MAX_BYTES - pieceBytes);
      int boundary = findBoundary(bytes, start + Math.max(0, MIN_BYTES - pieceBytes), limit);
      int stop = boundary < 0 ? limit : boundary;
      for (int i = start; allZero && i < stop; i++) {
        allZero = bytes[i] == 0;
      }
      sha256.update(bytes, start, stop - start);
      pieceBytes += stop - start;
      if (boundary >= 0 || pieceBytes == MAX_BYTES) {
        endPiece();
      }
      start = stop;
    }
  }

  private int findBoundary(byte[] bytes, int from, int limit) {
    long hash = rolling;
    for (int i = from; i < limit; i++) {
      hash = (hash << 1) + GEAR[bytes[i] & 0xff];
      if (hash >>> BOUNDARY_SHIFT == 0) {
        return i + 1;
      }
    }
    rolling = hash;
    return -1;
  }

  private void endPiece() {
    Digest hash = Digest.read(ByteBuffer.wrap(sha256.digest()));
    segments.add(new Layout.Segment(allZero ? Layout.ZEROS : hash, 0, pieceBytes));
    sha256 = Ciphers.sha256(pieceBytes);
    rolling = 0;
    pieceBytes = 0;
    allZero = true;
  }

  /// Ends the input and returns its layout.
  public Layout finish() {
    if (pieceBytes > 0) {
      endPiece();
    }
    return new Layout(List.copyOf(segments));
  }
}
