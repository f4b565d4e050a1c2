package io.skerry.metadata.model.rollback;

/// A change that withdrew access, and that a rollback would undo.
///
/// @param timeline with `number`, identifies the change even across rollbacks
/// @param number position among the root group's revocations; 0 if it is unknown
/// @param administrative whether an administrator made the change
/// @param remedy the command or the instruction that repeats it
/// @param setting names what the command assigns, such as one user's groups; empty if it only
///   removes something
public record RevocationEntry(
    long timeline, long number, boolean administrative, String remedy, String setting) {
  public RevocationEntry(long timeline, long number, boolean administrative, String remedy) {
    this(timeline, number, administrative, remedy, "");
  }

  /// Returns whether repeating this change makes it unnecessary to repeat another.
  public boolean supersedes(RevocationEntry other) {
    return other.number > 0
        && number > other.number
        && (setting.isEmpty() ? remedy.equals(other.remedy) : setting.equals(other.setting));
  }
}
