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
  private static final int MAX_UNMATCHED_INTERRUPTS = 1_024;

  private final Map<Long, RequestInterrupts> running = new ConcurrentHashMap<>();
  private final Set<Long> unmatchedInterrupts = new LinkedHashSet<>();

  /// Starts the task, or returns false if too many are running.
  boolean start(long unique, Consumer<RequestInterrupts> task) {
    if (running.size() >= MAX_RUNNING) {
      return false;
    }
    RequestInterrupts interrupts = new RequestInterrupts();
    running.put(unique, interrupts);
    synchronized (unmatchedInterrupts) {
      if (unmatchedInterrupts.remove(unique)) {
        interrupts.interrupt();
      }
    }
    Thread.ofVirtual()
        .name("fuse-deferred-" + unique)
        .start(() -> {
          try {
            task.accept(interrupts);
          } finally {
            running.remove(unique);
          }
        });
    return true;
  }

  /// Handles an INTERRUPT for the given request.
  void interrupt(long unique) {
    RequestInterrupts interrupts = running.get(unique);
    if (interrupts == null) {
      synchronized (unmatchedInterrupts) {
        unmatchedInterrupts.add(unique);
        if (unmatchedInterrupts.size() > MAX_UNMATCHED_INTERRUPTS) {
          unmatchedInterrupts.remove(unmatchedInterrupts.iterator().next());
        }
      }
      interrupts = running.get(unique);
    }
    if (interrupts != null) {
      interrupts.interrupt();
    }
  }

  /// Interrupts all requests at unmount.
  void interruptAll() {
    running.values().forEach(RequestInterrupts::interrupt);
  }
}
