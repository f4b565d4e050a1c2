package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.skerry.metadata.raft.transport.HeartbeatScheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Fires JRaft's election timer at the times given by [StaggeredElectionTimeout]. By default JRaft
/// checks once per election timeout and so takes one to two timeouts to detect a failed leader.
/// Raft and the lease rules still decide whether an election starts, so timing does not affect
/// safety.
@SPI(priority = 1)
public final class ElectionTimers extends DefaultRaftTimerFactory {
  /// Passes per-node state to JRaft's JVM-wide factory, which is called during node initialization.
  private static final ScopedValue<LeadershipTransfer> NODE_LEADERSHIP = ScopedValue.newInstance();

  /// Runs a node's initialization with its election timer bound to `leadership`.
  static boolean initNode(LeadershipTransfer leadership, BooleanSupplier init) {
    return ScopedValue.where(NODE_LEADERSHIP, leadership).call(init::getAsBoolean);
  }

  @Override
  public Timer getElectionTimer(boolean shared, String name) {
    return new StaggeredTimer(super.getElectionTimer(shared, name), NODE_LEADERSHIP.get());
  }

  @Override
  public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
    return new HeartbeatScheduler(super.getRaftScheduler(shared, workers, name));
  }

  private record StaggeredTimer(Timer timer, LeadershipTransfer leadership) implements Timer {
    @Override
    public Timeout newTimeout(TimerTask task, long randomDelay, TimeUnit unit) {
      ElectionCheck check =
          new ElectionCheck(this, task, Duration.of(randomDelay, unit.toChronoUnit()));
      check.schedule();
      return check;
    }

    @Override
    public Set<Timeout> stop() {
      return timer.stop();
    }
  }

  /// A timeout that is postponed while the leader is responsive or this replica must not campaign.
  private static final class ElectionCheck implements Timeout {
    private final StaggeredTimer timer;
    private final TimerTask task;
    private final Duration randomDelay;
    private final AtomicBoolean done = new AtomicBoolean();
    private volatile boolean expired;

    ElectionCheck(StaggeredTimer timer, TimerTask task, Duration randomDelay) {
      this.timer = timer;
      this.task = task;
      this.randomDelay = randomDelay;
    }

    void schedule() {
      LeadershipTransfer leadership = timer.leadership();
      Duration delay =
          leadership
              .staggeredTimeout()
              .nextDelay(leadership.timeSinceLeaderContact())
              .orElse(randomDelay);
      timer.timer().newTimeout(this::onTimeout, delay.toMillis() + 1, TimeUnit.MILLISECONDS);
    }

    private void onTimeout(Timeout unused) throws Exception {
      LeadershipTransfer leadership = timer.leadership();
      if (!done.get()
          && (!leadership.staggeredTimeout().isDue(leadership.timeSinceLeaderContact())
              || leadership.singleVoterGuard().isBlocked())) {
        schedule();
      } else if (done.compareAndSet(false, true)) {
        expired = true;
        task.run(this);
      }
    }

    @Override
    public Timer timer() {
      return timer;
    }

    @Override
    public TimerTask task() {
      return task;
    }

    @Override
    public boolean isExpired() {
      return expired;
    }

    @Override
    public boolean isCancelled() {
      return done.get() && !expired;
    }

    @Override
    public boolean cancel() {
      return done.compareAndSet(false, true);
    }
  }
}
