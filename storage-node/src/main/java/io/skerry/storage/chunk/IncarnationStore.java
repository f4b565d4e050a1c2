package io.skerry.storage.chunk;

import java.io.IOException;

/// Persists the newest cluster incarnation that a metadata leader has reported, so that the node
/// can reject requests from older ones.
public interface IncarnationStore {
  /// Returns the newest incarnation, or 0 if none has been recorded.
  long newest();

  /// Records the incarnation if it is newer than the stored one.
  void raise(long newest) throws IOException;
}
