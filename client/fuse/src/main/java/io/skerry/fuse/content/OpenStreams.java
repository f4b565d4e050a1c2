package io.skerry.fuse.content;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The streams from which a mount's files are read, and the bound of their memory. Programs keep
/// files open for days that they have read once, so those that rest make way for a new one.
final class OpenStreams {
  static final int MAX_STREAMS = 16;
  static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier clock;
  private final List<StreamWindows> streams = new ArrayList<>();

  /// @param clock as System.nanoTime()
  OpenStreams(LongSupplier clock) {
    this.clock = clock;
  }

  /// @param content the file from a position on; does not wait
  /// @param position the first byte that is wanted
  /// @param size of the file
  /// @return null while too many others are read
  synchronized @Nullable StreamWindows begin(
      LongFunction<InputStream> content, long position, long size) {
    // Even if there is room here: what they have fetched ahead counts against the library's memory.
    streams.stream().filter(it -> it.rests(REST_NANOS)).forEach(StreamWindows::end);
    streams.removeIf(StreamWindows::ended);
    if (streams.size() == MAX_STREAMS) {
      return null;
    }
    StreamWindows begun = new StreamWindows(content, position, size, clock);
    streams.add(begun);
    return begun;
  }
}
