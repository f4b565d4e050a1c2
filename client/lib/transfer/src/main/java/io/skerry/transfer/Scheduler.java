package io.skerry.transfer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs tasks on a pool of threads and groups their writes into batches.
///
/// The newest task runs first. A traversal is therefore depth-first, and the number of waiting
/// tasks depends on the depth of the tree rather than its size.
final class Scheduler {
  private static final int MAX_BATCH_BYTES = 4 << 20;
  private static final int MAX_BATCHES_IN_FLIGHT = 3;

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Batcher<?>> batchers = new ArrayList<>();
  private final int maxThreads;
  private final Consumer<Throwable> onFailure;
  private int threads;
  private int running;
  private int batchesInFlight;
  private boolean closed;

  /// @param onFailure receives anything that a task throws
  Scheduler(int maxThreads, Consumer<Throwable> onFailure) {
    this.maxThreads = maxThreads;
    this.onFailure = onFailure;
  }

  /// Adds tasks, which start in the given order and before all that are already waiting.
  synchronized void submit(List<Runnable> added) {
    for (int i = added.size() - 1; i >= 0; i--) {
      tasks.push(added.get(i));
    }
    while (threads < Math.min(maxThreads, running + tasks.size())) {
      Thread thread = new Thread(this::work, "transfer-" + threads++);
      thread.setDaemon(true);
      thread.start();
    }
    notifyAll();
  }

  /// Returns a collector that passes up to about `size` items at a time to `action`.
  synchronized <T> Batcher<T> batcher(int size, Consumer<List<T>> action) {
    Batcher<T> batcher = new Batcher<>(size, action);
    batchers.add(batcher);
    return batcher;
  }

  /// Waits until no task or batch remains.
  synchronized void awaitIdle() throws InterruptedException {
    while (running > 0 || !tasks.isEmpty() || batchers.stream().anyMatch(Batcher::hasItems)) {
      wait();
    }
  }

  /// Lets the threads end once they are idle.
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  private void work() {
    while (true) {
      try {
        Optional<Runnable> task = take();
        if (task.isEmpty()) {
          return;
        }
        try {
          task.get().run();
        } catch (RuntimeException | Error e) {
          onFailure.accept(e);
        } finally {
          taskFinished();
        }
      } catch (InterruptedException e) {
        onFailure.accept(e);
      }
    }
  }

  private synchronized void taskFinished() {
    if (--running == 0) {
      notifyAll();
    }
  }

  private synchronized Optional<Runnable> take() throws InterruptedException {
    Optional<Runnable> task = poll();
    while (task.isEmpty() && !closed) {
      wait();
      task = poll();
    }
    running += task.isPresent() ? 1 : 0;
    return task;
  }

  /// A full batch comes first and holds back further tasks. An incomplete one is sent only when
  /// there is nothing else to do, so it grows while the previous one is in flight.
  private Optional<Runnable> poll() {
    for (Batcher<?> batcher : batchers) {
      if (batcher.isFull()) {
        return batchesInFlight < MAX_BATCHES_IN_FLIGHT
            ? Optional.of(batcher.drain())
            : Optional.empty();
      }
    }
    if (!tasks.isEmpty() || batchesInFlight > 0) {
      return Optional.ofNullable(tasks.poll());
    }
    return batchers.stream().filter(Batcher::hasItems).findFirst().map(Batcher::drain);
  }

  private synchronized void batchFinished() {
    batchesInFlight--;
    notifyAll();
  }

  /// Collects items from running tasks.
  final class Batcher<T> {
    private final int size;
    private final Consumer<List<T>> action;
    private List<T> items = new ArrayList<>();
    private long bytes;

    private Batcher(int size, Consumer<List<T>> action) {
      this.size = size;
      this.action = action;
    }

    /// @param itemBytes the memory that the item holds
    void add(T item, long itemBytes) {
      if (size == 1) {
        submit(List.of(() -> action.accept(List.of(item))));
        return;
      }
      synchronized (Scheduler.this) {
        items.add(item);
        bytes += itemBytes;
      }
    }

    private boolean hasItems() {
      return !items.isEmpty();
    }

    private boolean isFull() {
      return items.size() >= size || bytes >= MAX_BATCH_BYTES;
    }

    private Runnable drain() {
      List<T> batch = items;
      items = new ArrayList<>();
      bytes = 0;
      batchesInFlight++;
      Scheduler.this.notifyAll();
      return () -> {
        try {
          action.accept(batch);
        } finally {
          batchFinished();
        }
      };
    }
  }
}
