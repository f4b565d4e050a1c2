package io.skerry.sync;

/// A path that is not synchronized. Later passes examine it again.
///
/// @param message the reason, for the user; without the path
/// @param bytes the size of the file that is waiting, if known
public record Problem(String path, Kind kind, String message, long bytes) {
  /// Why the path is not synchronized.
  public enum Kind {
    ERROR,
    /// It is still being written, or changed during each attempt.
    BUSY,
    /// A conflict awaits the user's decision.
    CONFLICT,
    /// A mass deletion, or a mass rewrite with data that looks encrypted, awaits confirmation.
    DELETION,
    /// The upload of an entry awaits confirmation, because someone else has removed its ignore
    /// rule.
    EXPOSED,
    /// Becomes DELETION or EXPOSED once the user has decided on the earlier ones.
    QUEUED,
    /// The change would travel against the direction of a one-way sync.
    OTHER_DIRECTION;

    /// Returns whether the change is held until the user confirms it.
    public boolean awaitsConfirmation() {
      return this == DELETION || this == EXPOSED || this == QUEUED;
    }
  }
}
