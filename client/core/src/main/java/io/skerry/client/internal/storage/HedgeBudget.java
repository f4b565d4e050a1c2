package io.skerry.client.internal.storage;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// How many reads may be sent to a second node because the first is slow: one in ten, so that nodes
/// which are all slow do not get twice the work, and some at once when one of them stops.
final class HedgeBudget {
  private static final int PRICE = 10;
  private static final int MAX = 64 * PRICE;

  private final AtomicInteger saved = new AtomicInteger(MAX / 2);
  private final AtomicLong hedged = new AtomicLong();

  /// A read has begun.
  void earn() {
    saved.updateAndGet(now -> Math.min(MAX, now + 1));
  }

  /// Whether a second node may be asked; it counts as done.
  boolean trySpend() {
    int before = saved.getAndUpdate(now -> now >= PRICE ? now - PRICE : now);
    if (before < PRICE) {
      return false;
    }
    hedged.incrementAndGet();
    return true;
  }

  /// A second node is asked whatever is saved.
  void overdraw() {
    hedged.incrementAndGet();
  }

  /// Reads for which a second node was asked so far.
  long hedged() {
    return hedged.get();
  }
}
