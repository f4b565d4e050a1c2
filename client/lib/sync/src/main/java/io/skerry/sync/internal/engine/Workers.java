package io.skerry.sync.internal.engine;

import io.skerry.sync.Cancellation;
import io.skerry.sync.Cancellation.Call;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs the tasks of a pair concurrently and cancels them. Thread-safe.
public final class Workers {
  private static final ExecutorService POOL =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "skerry-sync");
            thread.setDaemon(true);
            return thread;
          });

  private final boolean concurrent;
  private final Cancellation cancellation = new Cancellation();

  /// A function that may perform I/O.
  public interface Task<T, R> {
    R run(T input) throws IOException;
  }

  /// A consumer that may perform I/O.
  public interface Action<T> {
    void run(T input) throws IOException;
  }

  /// Creates workers that use only the calling thread unless `concurrent` is true.
  public Workers(boolean concurrent) {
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
  public <T> void forEach(List<T> inputs, int threads, Action<T> action) throws IOException {
    map(
        inputs,
        threads,
        input -> {
          action.run(input);
          return true;
        });
  }

  /// Returns the results in input order. After a failure, no further task starts, and the failure
  /// is thrown once the running tasks have ended.
  public <T, R> List<R> map(List<T> inputs, int threads, Task<T, R> task) throws IOException {
    List<Optional<R>> results =
        new ArrayList<>(Collections.nCopies(inputs.size(), Optional.empty()));
    AtomicInteger next = new AtomicInteger();
    Call<Boolean> loop =
        () -> {
          try {
            for (int i = next.getAndIncrement(); i < inputs.size(); i = next.getAndIncrement()) {
              checkCancelled();
              results.set(i, Optional.of(task.run(inputs.get(i))));
            }
            return true;
          } finally {
            next.set(inputs.size());
          }
        };
    List<CompletableFuture<Boolean>> others = new ArrayList<>();
    for (int i = 1; concurrent && i < Math.min(threads, inputs.size()); i++) {
      others.add(start(loop));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new));
    Optional<Throwable> failure;
    try {
      loop.run();
    } finally {
      failure =
          all.handle((done, thrown) -> Optional.ofNullable(thrown).map(Throwable::getCause)).join();
    }
    if (failure.isPresent()) {
      rethrow(failure.get());
    }
    return results.stream().map(Optional::orElseThrow).toList();
  }

  private CompletableFuture<Boolean> start(Call<Boolean> loop) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return cancellable(loop);
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        POOL);
  }

  private static void rethrow(Throwable failure) throws IOException {
    if (failure instanceof IOException e) {
      throw e;
    }
    if (failure instanceof Error e) {
      throw e;
    }
    throw (RuntimeException) failure;
  }
}
