package io.skerry.metadata.group;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// Holds back the requests of users after a start until the server has compared its withdrawal log
/// with the copies in the external stores, because it cannot know whether its disk was rolled back.
/// Thread-safe.
public final class ReplayGate {
  /// A store that does not respond must not keep the cluster from serving.
  private static final Duration MAX_DELAY = Duration.ofSeconds(10);

  private final AtomicReference<Optional<Long>> firstHeldNanos =
      new AtomicReference<>(Optional.empty());
  private volatile boolean open;

  public void open() {
    open = true;
  }

  public boolean isOpen() {
    return open;
  }

  /// Returns whether the gate is still closed. The first call starts the time limit.
  boolean holds() {
    if (open) {
      return false;
    }
    long now = System.nanoTime();
    long first = firstHeldNanos.updateAndGet(it -> it.or(() -> Optional.of(now))).orElseThrow();
    if (now - first > MAX_DELAY.toNanos()) {
      open();
    }
    return !open;
  }
}
