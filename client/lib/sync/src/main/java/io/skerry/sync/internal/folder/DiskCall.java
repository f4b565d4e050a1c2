package io.skerry.sync.internal.folder;

import java.io.IOException;

/// A disk operation that can be repeated after a failure.
interface DiskCall<T> {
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
