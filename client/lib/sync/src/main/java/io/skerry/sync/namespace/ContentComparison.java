package io.skerry.sync.namespace;

import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.pacing.BandwidthLimiter;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// Compares two open files, reading nothing where both have a hole.
record ContentComparison(FileReader first, FileReader second) {
  private static final int BLOCK_BYTES = 128 << 10;

  boolean sameBytes(BandwidthLimiter limiter) throws IOException {
    if (first.size() != second.size()) {
      return false;
    }
    for (long at = nextData(0); at < first.size(); ) {
      long end = Math.max(first.nextHole(at), second.nextHole(at));
      try (InputStream one = first.stream(at, end - at);
          InputStream two = second.stream(at, end - at)) {
        for (long left = end - at; left > 0; left -= BLOCK_BYTES) {
          int length = (int) Math.min(left, BLOCK_BYTES);
          limiter.acquire(length);
          if (!Arrays.equals(read(one, length), read(two, length))) {
            return false;
          }
        }
      }
      at = nextData(end);
    }
    return true;
  }

  /// Returns false also if a file cannot be decrypted.
  boolean sameValidBytes() throws IOException {
    try {
      return sameBytes(new BandwidthLimiter(0));
    } catch (SkerryException e) {
      if (InvalidContentException.ofRead(e) instanceof InvalidContentException) {
        return false;
      }
      throw e;
    }
  }

  private static byte[] read(InputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    new DataInputStream(in).readFully(bytes);
    return bytes;
  }

  private long nextData(long from) throws SkerryException {
    return Math.min(first.nextData(from), second.nextData(from));
  }

  /// Requires equal sizes.
  boolean sameHoles() throws SkerryException {
    for (long at = 0; at < first.size(); ) {
      long data = first.nextData(at);
      long hole = first.nextHole(data);
      if (data != second.nextData(at) || hole != second.nextHole(data)) {
        return false;
      }
      at = hole;
    }
    return true;
  }
}
