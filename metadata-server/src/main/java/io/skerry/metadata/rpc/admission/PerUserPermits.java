package io.skerry.metadata.rpc.admission;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A number of places, for calls or for bytes. No user can take all of them, nor all users
/// together: a call keeps its places for as long as its caller likes to send or read nothing.
final class PerUserPermits {
  private final long max;
  private final Map<String, Long> byUser = new HashMap<>();
  private long taken;

  PerUserPermits(long max) {
    this.max = max;
  }

  /// @param user empty for servers and administrators
  /// @return whether there were so many
  synchronized boolean take(Optional<String> user, long count) {
    boolean room =
        user.isEmpty()
            ? taken + count <= max
            : taken + count <= max - max / 8
                && byUser.getOrDefault(user.get(), 0L) + count <= max - max / 4;
    if (room) {
      taken += count;
      user.ifPresent(name -> byUser.merge(name, count, Long::sum));
    }
    return room;
  }

  synchronized void giveBack(Optional<String> user, long count) {
    taken -= count;
    user.ifPresent(
        name -> byUser.computeIfPresent(name, (same, has) -> has == count ? null : has - count));
  }

  synchronized long taken() {
    return taken;
  }
}
