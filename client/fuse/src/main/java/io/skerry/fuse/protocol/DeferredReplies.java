package io.skerry.fuse.protocol;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Requests that may wait for long, each on a thread of its own, so that those that serve all
/// others stay free; and the signals of their callers, which each hears when it can.
final class DeferredReplies {
  static final int MAX_RUNNING = 10_000;

  /// Signals that came before their request was taken up, or for one that is not waited for here.
  private static final int MAX_EARLY = 1_024;

  private final Map<Long, RequestInterrupts> running = new ConcurrentHashMap<>();
  private final Set<Long> early = new LinkedHashSet<>();

  /// Runs the task; false if too many run already.
  boolean start(long unique, Consumer<RequestInterrupts> task) {
    if (running.size() >= MAX_RUNNING) {
      return false;
    }
    RequestInterrupts signals = new RequestInterrupts();
    running.put(unique, signals);
    synchronized (early) {
      if (early.remove(unique)) {
        signals.come();
      }
    }
    Thread.ofVirtual()
        .name("fuse-later-" + unique)
        .start(
            () -> {
              try {
                task.accept(signals);
              } finally {
                running.remove(unique);
              }
            });
    return true;
  }

  /// The caller of a request got a signal.
  void interrupt(long unique) {
    RequestInterrupts signals = running.get(unique);
    if (signals == null) {
      synchronized (early) {
        early.add(unique);
        if (early.size() > MAX_EARLY) {
          early.remove(early.iterator().next());
        }
      }
      signals = running.get(unique);
    }
    if (signals != null) {
      signals.come();
    }
  }

  /// The mount ends.
  void interruptAll() {
    running.values().forEach(RequestInterrupts::come);
  }
}
