package io.skerry.metadata.rpc;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Buffers the responses that one thread produces in a row, so that those for the same client are
/// sent as one message.
final class ResponseBatcher {
  private static final ThreadLocal<Set<MultiplexedStream>> PENDING = new ThreadLocal<>();

  private ResponseBatcher() {}

  /// Runs the action, buffering this thread's responses until it calls [#flush].
  static void buffer(Runnable action) {
    if (PENDING.get() == null) {
      PENDING.set(new LinkedHashSet<>());
    }
    action.run();
  }

  /// Sends the responses that this thread has buffered and stops buffering.
  static void flush() {
    @Nullable Set<MultiplexedStream> pending = PENDING.get();
    if (pending != null) {
      PENDING.remove();
      pending.forEach(MultiplexedStream::send);
    }
  }

  /// Registers the stream for the next [#flush]. Returns false if this thread is not buffering.
  static boolean tryDefer(MultiplexedStream stream) {
    @Nullable Set<MultiplexedStream> pending = PENDING.get();
    if (pending == null) {
      return false;
    }
    pending.add(stream);
    return true;
  }
}
