package io.skerry.transport.limit;

import java.util.function.LongSupplier;

/// Observes limits for metrics and logs. Implementations must be thread-safe.
@FunctionalInterface
public interface LimitListener {
  /// Called when a user is refused a resource or evicted from it.
  void onExceeded(String limit, String user);

  /// Called once for each limit, at startup.
  default void onCreated(String limit, long capacity, LongSupplier used) {}
}
