package io.skerry.sync.internal.engine.pair;

import io.skerry.proto.parallel.Parallel;
import io.skerry.sync.Cancellation;
import io.skerry.sync.Cancellation.Call;
import java.io.IOException;
import java.util.List;

/// Runs the tasks of a pair with [Parallel], under the pair's [Cancellation]. Thread-safe.
public final class CancellableParallel {

  private final boolean concurrent;
  private final Cancellation cancellation = new Cancellation();

  /// Creates an instance that uses only the calling thread unless `concurrent` is true.
  public CancellableParallel(boolean concurrent) {
    this.concurrent = concurrent;
  }

  /// See [Cancellation#cancel].
  public void cancel() {
    cancellation.cancel();
  }

  /// See [Cancellation#checkCancelled].
  public void checkCancelled() {
    cancellation.checkCancelled();
  }

  /// See [Cancellation#cancellable].
  public <R> R cancellable(Call<R> call) throws IOException {
    return cancellation.cancellable(call);
  }

  /// Like [#map], without results.
  public <T> void forEach(List<T> inputs, int threads, Parallel.Action<T> action)
      throws IOException {
    map(
        inputs,
        threads,
        input -> {
          action.accept(input);
          return true;
        });
  }

  /// Returns the results in input order. After a failure, no further task starts, and the failure
  /// is thrown once the running tasks have ended.
  public <T, R> List<R> map(List<T> inputs, int threads, Parallel.Function<T, R> task)
      throws IOException {
    if (inputs.isEmpty()) {
      return List.of();
    }
    Parallel parallel = new Parallel(concurrent ? threads : 1);
    return cancellable(() -> parallel.map(inputs, input -> cancellable(() -> task.apply(input))));
  }
}
