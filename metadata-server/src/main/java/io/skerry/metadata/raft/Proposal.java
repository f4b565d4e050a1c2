package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.skerry.metadata.codec.LogEntryCodec;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One entry on its way through the log: decided when it is applied here, or when nothing is known
/// of it any more.
final class Proposal implements Closure {
  private final LogEntryCodec.Entry entry;
  private final Consumer<Result> decided;
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile long index;
  private volatile boolean applied;

  /// @param decided called by the thread that applies, which must not wait
  Proposal(LogEntryCodec.Entry entry, Consumer<Result> decided) {
    this.entry = entry;
    this.decided = decided;
  }

  /// What was encoded: callers need not wait while the leader decodes it again.
  LogEntryCodec.Entry entry() {
    return entry;
  }

  /// @param index of the entry; meaningful only if the status is OK
  record Result(Status status, long index) {}

  /// Called by the state machine before the proposal is run with OK.
  void appliedAt(long entryIndex) {
    index = entryIndex;
  }

  @Override
  public void run(Status status) {
    applied = status.isOk();
    try {
      decided.accept(new Result(status, index));
    } finally {
      done.countDown();
    }
  }

  boolean decidedWithin(long micros) throws InterruptedException {
    return done.await(micros, TimeUnit.MICROSECONDS);
  }

  /// Once it is decided: whether the entry is applied here.
  boolean applied() {
    return applied;
  }
}
