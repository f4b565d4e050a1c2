package io.skerry.client.internal.storage;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A token bucket that limits hedging to one read in ten, so that a uniformly slow cluster does not
/// get twice the load. It allows a burst when one node hangs.
final class HedgeBudget {
  private static final int PRICE = 10;
  private static final int MAX = 64 * PRICE;

  private final AtomicInteger saved = new AtomicInteger(MAX / 2);
  private final AtomicLong hedged = new AtomicLong();

  /// Adds a token for a new read.
  void earn() {
    saved.updateAndGet(now -> Math.min(MAX, now + 1));
  }

  /// Consumes the tokens for one hedged read, if available.
  boolean trySpend() {
    int before = saved.getAndUpdate(now -> now >= PRICE ? now - PRICE : now);
    if (before < PRICE) {
      return false;
    }
    hedged.incrementAndGet();
    return true;
  }

  /// Counts a hedged read that bypasses the budget.
  void overdraw() {
    hedged.incrementAndGet();
  }

  /// Returns the number of hedged reads so far.
  long hedged() {
    return hedged.get();
  }
}
