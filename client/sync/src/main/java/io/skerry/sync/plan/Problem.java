package io.skerry.sync.plan;

/// A path that is not synchronized. Later passes examine it again.
///
/// @param message the reason, for the user; without the path
/// @param bytes the size of the file that is waiting, if known
public record Problem(String path, Kind kind, String message, long bytes) {
  /// Why the path is not synchronized.
  public enum Kind {
    ERROR,
    /// It changed during each attempt.
    BUSY,
    /// A conflict awaits the user's decision.
    CONFLICT,
    /// A mass deletion awaits confirmation.
    DELETION,
    /// The change would travel against the direction of a one-way sync.
    OTHER_DIRECTION
  }
}
