package io.skerry.sync.internal.cluster;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Runs blocking calls concurrently, to hide the latency of the network.
record ParallelCalls(ExecutorService executor) {
  /// Returns when `action` has ended for all inputs.
  <T> void forEach(Collection<T> inputs, Consumer<T> action) throws InterruptedException {
    List<Callable<Object>> tasks =
        inputs.stream().map(input -> Executors.callable(() -> action.accept(input))).toList();
    for (Future<Object> task : executor.invokeAll(tasks)) {
      try {
        task.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
