package io.skerry.client.internal.storage;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A token bucket that limits hedging to one read in ten, so that a uniformly slow cluster does not
/// get twice the load. It allows a burst when one node hangs.
final class HedgeBudget {
  private static final int TOKENS_PER_HEDGE = 10;
  private static final int MAX_TOKENS = 64 * TOKENS_PER_HEDGE;

  private final AtomicInteger tokens = new AtomicInteger(MAX_TOKENS / 2);
  private final AtomicLong hedged = new AtomicLong();

  /// Adds a token for a new read.
  void recordRead() {
    tokens.updateAndGet(balance -> Math.min(MAX_TOKENS, balance + 1));
  }

  /// Consumes the tokens for one hedged read, if available.
  boolean tryAcquire() {
    int before =
        tokens.getAndUpdate(
            balance -> balance >= TOKENS_PER_HEDGE ? balance - TOKENS_PER_HEDGE : balance);
    if (before < TOKENS_PER_HEDGE) {
      return false;
    }
    hedged.incrementAndGet();
    return true;
  }

  /// Counts a hedged read that bypasses the budget.
  void recordForcedHedge() {
    hedged.incrementAndGet();
  }

  /// Returns the number of hedged reads so far.
  long hedgedReads() {
    return hedged.get();
  }
}
