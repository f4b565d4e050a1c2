package io.skerry.fuse.content;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the number of read-ahead streams in a mount, and thereby their memory. Applications may
/// keep a file open for days after reading it, so idle streams are closed whenever a new one
/// starts.
final class OpenStreams {
  static final int MAX_STREAMS = 16;
  static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier clock;
  private final List<StreamWindows> streams = new ArrayList<>();

  /// @param clock monotonic time in nanoseconds
  OpenStreams(LongSupplier clock) {
    this.clock = clock;
  }

  /// Starts a read-ahead stream.
  ///
  /// @param content opens the file at an offset; must not block
  /// @param position offset of the first byte to read
  /// @param size file size in bytes
  /// @return the stream, or null if too many are active
  synchronized @Nullable StreamWindows tryOpen(
      LongFunction<InputStream> content, long position, long size) {
    // Close idle streams even below the limit: their buffers count against the client's memory
    // budget.
    streams.stream().filter(it -> it.isIdleFor(IDLE_TIMEOUT_NANOS)).forEach(StreamWindows::close);
    streams.removeIf(StreamWindows::isClosed);
    if (streams.size() == MAX_STREAMS) {
      return null;
    }
    StreamWindows stream = new StreamWindows(content, position, size, clock);
    streams.add(stream);
    return stream;
  }
}
