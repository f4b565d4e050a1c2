package io.skerry.disk;

import java.io.IOException;

/// A disk operation that can be repeated after a failure.
public interface DiskCall<T> {
  T call() throws IOException;

  /// An operation without a result.
  interface Action {
    void run() throws IOException;
  }

  static DiskCall<Boolean> of(Action action) {
    return () -> {
      action.run();
      return true;
    };
  }
}
