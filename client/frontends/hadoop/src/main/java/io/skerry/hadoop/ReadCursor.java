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
  private static final int MAX_SKIP_BYTES = 256 * 1024;

  private final FileReader reader;
  private final ReadPolicy policy;
  private Optional<InputStream> readAhead = Optional.empty();
  private long readAheadPosition;
  private byte[] window = new byte[0];
  private int windowLength;
  private long windowOffset;

  /// End offset of the previous read.
  private long lastReadEnd;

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
      count = readFromWindow(position, bytes, offset, length);
    } else if (canSkipTo(position) || shouldReadAhead(position)) {
      count = readFromStream(position, bytes, offset, length);
    } else {
      closeReadAhead();
      count = readFromFile(position, bytes, offset, length);
    }
    lastReadEnd = position + count;
    return count;
  }

  private boolean inWindow(long position) {
    return position >= windowOffset && position < windowOffset + windowLength;
  }

  private int readFromWindow(long position, byte[] bytes, int offset, int length) {
    int from = (int) (position - windowOffset);
    int count = Math.min(length, windowLength - from);
    System.arraycopy(window, from, bytes, offset, count);
    return count;
  }

  private boolean canSkipTo(long position) {
    return readAhead.isPresent()
        && position >= readAheadPosition
        && position - readAheadPosition <= MAX_SKIP_BYTES;
  }

  /// Returns whether the policy calls for starting read-ahead at this offset.
  private boolean shouldReadAhead(long position) {
    return switch (policy) {
      case SEQUENTIAL -> true;
      case RANDOM -> false;
      case ADAPTIVE -> position == lastReadEnd;
    };
  }

  private int readFromStream(long position, byte[] bytes, int offset, int length)
      throws IOException {
    if (!canSkipTo(position)) {
      closeReadAhead();
      readAhead = Optional.of(reader.stream(position));
      readAheadPosition = position;
    }
    InputStream stream = readAhead.orElseThrow();
    int count = 0;
    try {
      stream.skipNBytes(position - readAheadPosition);
      count = stream.read(bytes, offset, length);
    } finally {
      if (count < 1) {
        closeReadAhead(); // the stream position is now unknown
      }
    }
    if (count < 1) {
      throw new IOException("unexpected end of file at offset " + position);
    }
    readAheadPosition = position + count;
    return count;
  }

  private int readFromFile(long position, byte[] bytes, int offset, int length) throws IOException {
    if (length >= WINDOW_BYTES) {
      return reader.read(position, bytes, offset, length);
    }
    if (window.length == 0) {
      window = new byte[WINDOW_BYTES];
    }
    windowLength = 0;
    windowLength = reader.read(position, window, 0, WINDOW_BYTES);
    windowOffset = position;
    return readFromWindow(position, bytes, offset, length);
  }

  private void closeReadAhead() throws IOException {
    if (readAhead.isPresent()) {
      readAhead.get().close();
      readAhead = Optional.empty();
    }
  }

  /// Frees all buffers. The cursor remains usable.
  void release() throws IOException {
    closeReadAhead();
    window = new byte[0];
    windowLength = 0;
  }
}
