package io.skerry.metadata.rpc;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A number of places for calls. No user can take all of them, nor all users together: a call keeps
/// its place for as long as its caller likes to send nothing.
final class Places {
  private final int max;
  private final Map<String, Integer> byUser = new HashMap<>();
  private int taken;

  Places(int max) {
    this.max = max;
  }

  /// @param user empty for servers and administrators
  /// @return whether there was one
  synchronized boolean take(Optional<String> user) {
    boolean room =
        user.isEmpty()
            ? taken < max
            : taken < max - max / 8 && byUser.getOrDefault(user.get(), 0) < max - max / 4;
    if (room) {
      taken++;
      user.ifPresent(name -> byUser.merge(name, 1, Integer::sum));
    }
    return room;
  }

  synchronized void giveBack(Optional<String> user) {
    taken--;
    user.ifPresent(
        name -> byUser.compute(name, (same, has) -> has == null || has == 1 ? null : has - 1));
  }

  synchronized int taken() {
    return taken;
  }
}
