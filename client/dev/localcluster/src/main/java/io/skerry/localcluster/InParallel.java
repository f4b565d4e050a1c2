package io.skerry.localcluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs a step on several items concurrently.
final class InParallel {
  private static final int THREADS = 8;

  private InParallel() {}

  interface Step<T> {
    void run(T item) throws IOException;
  }

  /// Runs the step on every item and waits for all of them.
  ///
  /// @throws IOException the first failure, in item order
  static <T> void forEach(List<T> items, Step<T> step) throws IOException {
    try (ExecutorService executor = Executors.newFixedThreadPool(THREADS)) {
      List<Future<Void>> results = new ArrayList<>();
      for (T item : items) {
        results.add(
            executor.submit(
                () -> {
                  step.run(item);
                  return null;
                }));
      }
      for (Future<Void> result : results) {
        await(result);
      }
    }
  }

  private static void await(Future<Void> result) throws IOException {
    try {
      result.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
