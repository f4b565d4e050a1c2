package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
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
  private static final ScopedValue<LeadershipTransfer> OF_NODE = ScopedValue.newInstance();

  /// Runs a node's initialization with its election timer bound to `leadership`.
  static boolean with(LeadershipTransfer succession, BooleanSupplier init) {
    return ScopedValue.where(OF_NODE, succession).call(init::getAsBoolean);
  }

  @Override
  public Timer getElectionTimer(boolean shared, String name) {
    return new ByTurns(super.getElectionTimer(shared, name), OF_NODE.get());
  }

  private record ByTurns(Timer timer, LeadershipTransfer succession) implements Timer {
    @Override
    public Timeout newTimeout(TimerTask task, long byChance, TimeUnit unit) {
      Look look = new Look(this, task, Duration.of(byChance, unit.toChronoUnit()));
      look.schedule();
      return look;
    }

    @Override
    public Set<Timeout> stop() {
      return timer.stop();
    }
  }

  /// A timeout that is postponed while the leader is responsive or this replica must not campaign.
  private static final class Look implements Timeout {
    private final ByTurns timer;
    private final TimerTask task;
    private final Duration byChance;
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile boolean expired;

    Look(ByTurns timer, TimerTask task, Duration byChance) {
      this.timer = timer;
      this.task = task;
      this.byChance = byChance;
    }

    void schedule() {
      LeadershipTransfer succession = timer.succession();
      Duration delay = succession.turns().next(succession.silence()).orElse(byChance);
      timer.timer().newTimeout(this::due, delay.toMillis() + 1, TimeUnit.MILLISECONDS);
    }

    private void due(Timeout unused) throws Exception {
      LeadershipTransfer succession = timer.succession();
      if (!decided.get()
          && (!succession.turns().begun(succession.silence()) || succession.loneVote().barred())) {
        schedule();
      } else if (decided.compareAndSet(false, true)) {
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
      return decided.get() && !expired;
    }

    @Override
    public boolean cancel() {
      return decided.compareAndSet(false, true);
    }
  }
}
