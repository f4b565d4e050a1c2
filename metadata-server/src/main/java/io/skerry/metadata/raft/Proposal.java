package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.skerry.metadata.codec.LogEntryCodec;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A proposed log entry. Completes when the entry is applied locally or its outcome becomes
/// unknown.
final class Proposal implements Closure {
  private final LogEntryCodec.Entry entry;
  private final Consumer<Result> onComplete;
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile long index;
  private volatile boolean applied;

  /// @param onComplete called on the apply thread; must not block
  Proposal(LogEntryCodec.Entry entry, Consumer<Result> onComplete) {
    this.entry = entry;
    this.onComplete = onComplete;
  }

  /// Returns the original entry, which saves the leader from decoding it when applying.
  LogEntryCodec.Entry entry() {
    return entry;
  }

  /// @param index the log index; meaningful only if the status is OK
  record Result(Status status, long index) {}

  /// Called by the state machine before the proposal is run with OK.
  void setAppliedIndex(long entryIndex) {
    index = entryIndex;
  }

  @Override
  public void run(Status status) {
    applied = status.isOk();
    try {
      onComplete.accept(new Result(status, index));
    } finally {
      done.countDown();
    }
  }

  boolean awaitCompletion(long micros) throws InterruptedException {
    return done.await(micros, TimeUnit.MICROSECONDS);
  }

  /// Returns whether the entry was applied locally. Valid after completion.
  boolean isApplied() {
    return applied;
  }
}
