package io.skerry.hadoop;

import io.skerry.client.FileReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// The read strategy of one input stream: read-ahead for sequential access, and a one-block buffer
/// for random access. Not thread-safe.
final class ReadCursor {
  /// The storage block size, which is the smallest unit fetched.
  private static final int WINDOW_BYTES = 64 * 1024;

  /// Skipping up to this many bytes is cheaper than restarting read-ahead.
  private static final int MAX_SKIPPED = 256 * 1024;

  private final FileReader reader;
  private final ReadPolicy policy;
  private Optional<InputStream> ahead = Optional.empty();
  private long aheadAt;
  private byte[] window = new byte[0];
  private int windowLength;
  private long windowAt;

  /// End offset of the previous read.
  private long reached;

  ReadCursor(FileReader reader, ReadPolicy policy) {
    this.reader = reader;
    this.policy = policy;
  }

  /// @param position must be less than the file size
  /// @param length must be positive
  /// @return the number of bytes read, at least 1
  int read(long position, byte[] bytes, int offset, int length) throws IOException {
    int count;
    if (inWindow(position)) {
      count = fromWindow(position, bytes, offset, length);
    } else if (aheadReaches(position) || goesOn(position)) {
      count = fromAhead(position, bytes, offset, length);
    } else {
      drop();
      count = fromFile(position, bytes, offset, length);
    }
    reached = position + count;
    return count;
  }

  private boolean inWindow(long position) {
    return position >= windowAt && position < windowAt + windowLength;
  }

  private int fromWindow(long position, byte[] bytes, int offset, int length) {
    int from = (int) (position - windowAt);
    int count = Math.min(length, windowLength - from);
    System.arraycopy(window, from, bytes, offset, count);
    return count;
  }

  private boolean aheadReaches(long position) {
    return ahead.isPresent() && position >= aheadAt && position - aheadAt <= MAX_SKIPPED;
  }

  /// Returns whether the policy calls for starting read-ahead at this offset.
  private boolean goesOn(long position) {
    return switch (policy) {
      case SEQUENTIAL -> true;
      case RANDOM -> false;
      case ADAPTIVE -> position == reached;
    };
  }

  private int fromAhead(long position, byte[] bytes, int offset, int length) throws IOException {
    if (!aheadReaches(position)) {
      drop();
      ahead = Optional.of(reader.stream(position));
      aheadAt = position;
    }
    InputStream stream = ahead.orElseThrow();
    int count = 0;
    try {
      stream.skipNBytes(position - aheadAt);
      count = stream.read(bytes, offset, length);
    } finally {
      if (count < 1) {
        drop(); // the stream position is now unknown
      }
    }
    if (count < 1) {
      throw new IOException("unexpected end of file at offset " + position);
    }
    aheadAt = position + count;
    return count;
  }

  private int fromFile(long position, byte[] bytes, int offset, int length) throws IOException {
    if (length >= WINDOW_BYTES) {
      return reader.read(position, bytes, offset, length);
    }
    if (window.length == 0) {
      window = new byte[WINDOW_BYTES];
    }
    windowLength = 0;
    windowLength = reader.read(position, window, 0, WINDOW_BYTES);
    windowAt = position;
    return fromWindow(position, bytes, offset, length);
  }

  private void drop() throws IOException {
    if (ahead.isPresent()) {
      ahead.get().close();
      ahead = Optional.empty();
    }
  }

  /// Frees all buffers. The cursor remains usable.
  void release() throws IOException {
    drop();
    window = new byte[0];
    windowLength = 0;
  }
}
