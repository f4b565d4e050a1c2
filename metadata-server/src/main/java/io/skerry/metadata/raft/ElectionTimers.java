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

/// Lets JRaft look for a silent leader when it is a follower's turn. By itself it looks once in an
/// election timeout, and so finds out after one to two of them. Whether there is an election is
/// still up to Raft and the lease book: a wrong moment costs time only.
@SPI(priority = 1)
public final class ElectionTimers extends DefaultRaftTimerFactory {
  /// JRaft knows one factory for the whole JVM, and asks it while a node is initialised.
  private static final ScopedValue<LeadershipTransfer> OF_NODE = ScopedValue.newInstance();

  /// Initialises a node.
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

  /// Put off again and again while the leader is heard, or the replica must not stand.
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
