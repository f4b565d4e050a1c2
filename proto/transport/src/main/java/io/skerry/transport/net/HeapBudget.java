package io.skerry.transport.net;

/// The part of the heap from which one server sizes its caches and admission limits.
public final class HeapBudget {
  /// System property: the number of equal shares into which the heap is divided when several
  /// servers run in one JVM. Must be set before the first server starts. Default: 1.
  public static final String SHARES = "skerry.heapShares";

  private HeapBudget() {}

  /// Returns the size of one share in bytes.
  public static long bytes() {
    return Runtime.getRuntime().maxMemory() / shares();
  }

  /// Returns the number of shares.
  public static int shares() {
    return Math.max(1, Integer.getInteger(SHARES, 1));
  }
}
