package io.skerry.transfer.store;

/// Receives descriptions of attributes that a copy could not preserve.
@FunctionalInterface
public interface Losses {
  /// Reports one loss, as a line that starts with the affected path. May be called by any thread.
  void report(String message);

  /// Reports that the target cannot store an attribute for any file, which is not a failure.
  default void reportUnsupported(String message) {}
}
