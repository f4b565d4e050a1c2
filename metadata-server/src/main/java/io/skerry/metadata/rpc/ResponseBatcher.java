package io.skerry.metadata.rpc;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Buffers the responses that one thread produces in a row, so that those for the same client are
/// sent as one message.
final class ResponseBatcher {
  private static final ThreadLocal<Set<MultiplexedStream>> HELD = new ThreadLocal<>();

  private ResponseBatcher() {}

  /// Runs the action, buffering this thread's responses until it calls [#flush].
  static void hold(Runnable answering) {
    if (HELD.get() == null) {
      HELD.set(new LinkedHashSet<>());
    }
    answering.run();
  }

  /// Sends the responses that this thread has buffered and stops buffering.
  static void release() {
    @Nullable Set<MultiplexedStream> held = HELD.get();
    if (held != null) {
      HELD.remove();
      held.forEach(MultiplexedStream::send);
    }
  }

  /// Registers the stream for the next [#flush]. Returns false if this thread is not buffering.
  static boolean holds(MultiplexedStream line) {
    @Nullable Set<MultiplexedStream> held = HELD.get();
    if (held == null) {
      return false;
    }
    held.add(line);
    return true;
  }
}
