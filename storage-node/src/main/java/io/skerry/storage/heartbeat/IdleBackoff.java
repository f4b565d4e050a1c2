package io.skerry.storage.heartbeat;

/// Thins out the heartbeats to a data group in which nothing happens. These heartbeats maintain no
/// lease, so skipping some only delays the first task after a quiet period. Not thread-safe.
final class IdleBackoff {
  static final int IDLE_AFTER_HEARTBEATS = 30;
  static final int MAX_SKIPPED = 3;

  private long lastIndex;
  private long quietHeartbeats;
  private int skipped;

  /// Returns whether to skip the heartbeat that is due. A failed heartbeat is retried without
  /// skipping.
  boolean skip(boolean hasReports) {
    if (hasReports) {
      quietHeartbeats = 0;
    }
    if (quietHeartbeats < IDLE_AFTER_HEARTBEATS || skipped == MAX_SKIPPED) {
      return false;
    }
    skipped++;
    return true;
  }

  /// @param index the leader's log index
  void onResponse(long index, boolean hasWork) {
    quietHeartbeats = hasWork || index != lastIndex ? 0 : quietHeartbeats + 1;
    lastIndex = index;
    skipped = 0;
  }
}
