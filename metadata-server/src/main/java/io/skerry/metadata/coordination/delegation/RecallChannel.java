package io.skerry.metadata.coordination.delegation;

import java.util.List;

/// Sends notifications to a client that holds delegations. Called on a shared thread, so
/// implementations must not block.
public interface RecallChannel {
  /// Asks the client to invalidate all cached responses that depend on the keys, and to
  /// acknowledge.
  ///
  /// @param invalidationKeys the keys to recall, or an empty list to recall everything
  void recall(long recallId, List<Long> invalidationKeys);

  /// Notifies the client that its lease has ended and all its delegations are invalid.
  void onLeaseEnded();
}
