package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.rules.permission.Caller;
import java.util.HashMap;
import java.util.Map;

/// Divides a capacity among users. Each may hold three quarters of what the others leave, so that
/// some remains for a newcomer. Guarded by the [DelegationTable] lock.
final class UserShares {
  private final long capacity;
  private final Map<String, Integer> byUser = new HashMap<>();
  private int total;

  UserShares(long capacity) {
    this.capacity = capacity;
  }

  boolean hasCapacityFor(DelegationClient client, int count) {
    int own = byUser.getOrDefault(Caller.principalOf(client.principal()), 0);
    long available = capacity - (total - own);
    return own + count <= available - available / 4;
  }

  /// @param count negative to release
  void add(DelegationClient client, int count) {
    total += count;
    byUser.merge(
        Caller.principalOf(client.principal()), count, (a, b) -> a + b == 0 ? null : a + b);
  }

  int total() {
    return total;
  }

  void clear() {
    byUser.clear();
    total = 0;
  }
}
