package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.core.Scheduler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// JRaft's scheduler, except that the transport can take over the timer of a heartbeat. JRaft times
/// each follower separately and passes each heartbeat through two threads.
public record HeartbeatScheduler(Scheduler delegate) implements Scheduler {
  private static final ScopedValue<Function<Runnable, ScheduledFuture<?>>> TIMER =
      ScopedValue.newInstance();

  /// Passes a successful heartbeat response to JRaft, which then starts no timer other than that of
  /// the next heartbeat.
  ///
  /// @param timer replaces the scheduler for that timer
  static void deliver(Runnable response, Function<Runnable, ScheduledFuture<?>> timer) {
    ScopedValue.where(TIMER, timer).run(response);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return TIMER.isBound() ? TIMER.get().apply(task) : delegate.schedule(task, delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long initialDelay, long period, TimeUnit unit) {
    return delegate.scheduleAtFixedRate(task, initialDelay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long initialDelay, long delay, TimeUnit unit) {
    return delegate.scheduleWithFixedDelay(task, initialDelay, delay, unit);
  }

  @Override
  public void shutdown() {
    delegate.shutdown();
  }
}
