package io.skerry.daemon.runtime;

import org.jspecify.annotations.Nullable;

/// Distinguishes transient resource exhaustion from real faults (ADR 0027). RocksDB and the JDK
/// report it only in the message text.
public final class ResourceExhaustion {
  private ResourceExhaustion() {}

  /// Returns whether an error message indicates `EMFILE` or `ENFILE`.
  public static boolean isOutOfFileDescriptors(@Nullable String message) {
    return message != null && message.contains("Too many open files");
  }

  /// Returns whether thread creation failed, which `-XX:+ExitOnOutOfMemoryError` ignores.
  private static boolean isOutOfThreads(Throwable failure) {
    return failure instanceof OutOfMemoryError
        && String.valueOf(failure.getMessage()).contains("native thread");
  }

  /// Halts the process if a thread dies because it could not start another thread. A restart is
  /// safer than a server that appears healthy while one of its loops is dead.
  ///
  /// @param log receives every uncaught exception
  static void haltOnThreadExhaustion(Thread.UncaughtExceptionHandler log) {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      log.uncaughtException(thread, failure);
      if (isOutOfThreads(failure)) {
        Runtime.getRuntime().halt(1);
      }
    });
  }
}
