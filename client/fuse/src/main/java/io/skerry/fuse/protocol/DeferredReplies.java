package io.skerry.fuse.protocol;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Runs requests that may block for a long time on virtual threads, so that handler threads stay
/// available, and routes FUSE interrupts to them.
final class DeferredReplies {
  static final int MAX_RUNNING = 10_000;

  /// Limit on remembered interrupts whose request has not started yet or is not deferred.
  private static final int MAX_EARLY = 1_024;

  private final Map<Long, RequestInterrupts> running = new ConcurrentHashMap<>();
  private final Set<Long> early = new LinkedHashSet<>();

  /// Starts the task, or returns false if too many are running.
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
        .name("fuse-deferred-" + unique)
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

  /// Handles an INTERRUPT for the given request.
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

  /// Interrupts all requests at unmount.
  void interruptAll() {
    running.values().forEach(RequestInterrupts::come);
  }
}
