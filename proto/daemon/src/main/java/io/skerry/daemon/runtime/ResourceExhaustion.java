package io.skerry.daemon.runtime;

import org.jspecify.annotations.Nullable;

/// Tells what a process lacks for a while from what is broken (ADR 0135). RocksDB and Java say it
/// in words only.
public final class ResourceExhaustion {
  private ResourceExhaustion() {}

  /// Whether a message tells of EMFILE or ENFILE.
  public static boolean ofDescriptors(@Nullable String message) {
    return message != null && message.contains("Too many open files");
  }

  /// Whether a thread could not be started, which `-XX:+ExitOnOutOfMemoryError` passes over.
  private static boolean ofThreads(Throwable failure) {
    return failure instanceof OutOfMemoryError
        && String.valueOf(failure.getMessage()).contains("native thread");
  }

  /// Ends this process when one of its threads dies for want of another: a server that is started
  /// again is better than one that looks well without one of its loops.
  ///
  /// @param log is told of every thread that dies
  static void endWithoutThreads(Thread.UncaughtExceptionHandler log) {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          log.uncaughtException(thread, failure);
          if (ofThreads(failure)) {
            Runtime.getRuntime().halt(1);
          }
        });
  }
}
