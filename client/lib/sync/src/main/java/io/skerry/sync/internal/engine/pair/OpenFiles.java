package io.skerry.sync.internal.engine.pair;

import io.skerry.sync.internal.endpoint.Endpoint;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Delays the upload of files that are still being written, for a limited time. Thread-safe.
public final class OpenFiles {
  static final Duration MAX_DELAY = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 50;

  private final Endpoint local;
  private final LongSupplier nanoTime;

  /// When each file was first delayed.
  private final Map<String, Long> since = new ConcurrentHashMap<>();

  /// Postpones a step to a later pass.
  static final class StillWrittenException extends IOException {
    StillWrittenException() {
      super("is still being written");
    }
  }

  OpenFiles(Endpoint local, LongSupplier nanoTime) {
    this.local = local;
    this.nanoTime = nanoTime;
  }

  /// Throws [StillWrittenException] if a file has to wait.
  public void requireQuiet(String path) throws IOException {
    if (mustWait(path)) {
      throw new StillWrittenException();
    }
  }

  private boolean mustWait(String path) {
    long now = nanoTime.getAsLong();
    return local.isBeingWritten(path)
        && now - since.computeIfAbsent(path, _ -> now) < MAX_DELAY.toNanos();
  }

  /// Forgets all files but the given ones, which are not synchronized yet, and returns the rest.
  public Set<String> retain(Set<String> paths) {
    since.keySet().retainAll(paths);
    return new TreeSet<>(since.keySet());
  }

  /// Waits until none of the files has to wait any longer.
  public void await(Set<String> paths) throws InterruptedIOException {
    try {
      while (paths.stream().anyMatch(this::mustWait)) {
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
