package io.skerry.metadata.leader;

import java.time.Duration;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Runs scheduled tasks on the test's thread, under a simulated clock.
public final class SimulatedExecutor extends ScheduledThreadPoolExecutor {
  private final DelayQueue<Task> tasks = new DelayQueue<>();
  private final AtomicLong now = new AtomicLong();

  /// @param wakeups the number of distinct times at which tasks ran
  public record Counts(int runs, int wakeups) {}

  public SimulatedExecutor() {
    super(0);
  }

  public long nanos() {
    return now.get();
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    Task task = new Task(command, nanos() + unit.toNanos(delay));
    tasks.add(task);
    return task;
  }

  /// Advances the clock, and runs the tasks that become due.
  public Counts advance(Duration duration) {
    long end = nanos() + duration.toNanos();
    int runs = 0;
    int wakeups = 0;
    for (Task next = tasks.peek(); next != null && next.dueNanos <= end; next = tasks.peek()) {
      if (tasks.remove(next) && !next.isCancelled()) {
        wakeups += now.getAndAccumulate(next.dueNanos, Math::max) < next.dueNanos ? 1 : 0;
        runs++;
        next.run();
      }
    }
    now.set(end);
    return new Counts(runs, wakeups);
  }

  private final class Task extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
    private final long dueNanos;

    Task(Runnable command, long dueNanos) {
      super(command, true);
      this.dueNanos = dueNanos;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - nanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(dueNanos, ((Task) other).dueNanos);
    }
  }
}
