package io.skerry.proto.parallel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// Applies a blocking function to the elements of a list in parallel, starting them in list order.
/// Failures and interrupts have the effects that [ForkGroup] describes, and no call is still
/// running when a method returns. Thread-safe: concurrent and nested calls share the helper
/// threads, and each calling thread also does its share of the work.
public final class Parallel {
  private final Semaphore helpers;

  /// A function that may perform I/O.
  public interface Function<T, R> {
    R apply(T input) throws IOException;
  }

  /// A consumer that may perform I/O.
  public interface Action<T> {
    void accept(T input) throws IOException;
  }

  /// @param threads the concurrency of a call, including the calling thread; 1 or less runs
  ///   everything on that thread
  public Parallel(int threads) {
    this.helpers = new Semaphore(Math.max(0, threads - 1));
  }

  /// Returns the results in input order.
  ///
  /// @throws IOException the first failure, after which no further input is started
  public <T, R> List<R> map(List<T> inputs, Function<T, R> function) throws IOException {
    List<Optional<R>> results =
        new ArrayList<>(Collections.nCopies(inputs.size(), Optional.empty()));
    run(inputs.size(), i -> results.set(i, Optional.of(function.apply(inputs.get(i)))));
    return results.stream().map(Optional::orElseThrow).toList();
  }

  /// Like [#map], without results.
  public <T> void forEach(List<T> inputs, Action<T> action) throws IOException {
    run(inputs.size(), i -> action.accept(inputs.get(i)));
  }

  /// Like [#forEach], but continues with the other inputs after an `IOException`.
  ///
  /// @throws IOException the failure of the earliest input that failed
  public <T> void attemptAll(List<T> inputs, Action<T> action) throws IOException {
    for (Optional<IOException> failure : map(inputs, input -> attempt(action, input))) {
      if (failure.isPresent()) {
        throw failure.get();
      }
    }
  }

  private static <T> Optional<IOException> attempt(Action<T> action, T input) {
    try {
      action.accept(input);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }

  private void run(int count, Action<Integer> action) throws IOException {
    if (count > 0) {
      ForkGroup group = new ForkGroup(helpers);
      group.run(new Loop(group, count, action));
    }
  }

  /// Processes unclaimed indexes. Every thread of a call runs the same instance.
  private static final class Loop implements ForkGroup.Task {
    private final ForkGroup group;
    private final int count;
    private final Action<Integer> action;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger threads = new AtomicInteger(1);

    Loop(ForkGroup group, int count, Action<Integer> action) {
      this.group = group;
      this.count = count;
      this.action = action;
    }

    @Override
    public void run() throws IOException {
      for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
        group.requireActive();
        // Before each input, because another call may have released its helpers.
        while (threads.get() < count && next.get() < count && group.tryFork(this)) {
          threads.incrementAndGet();
        }
        action.accept(i);
      }
    }
  }
}
