package io.skerry.metadata.model.rollback;

/// A change that a rollback undid, and that an administrator has to repeat.
///
/// @param timeline with `number`, identifies the change even across rollbacks
/// @param administrative only stored
/// @param remedy the command that repeats it
/// @param setting only stored
public record RevocationEntry(
    long timeline, long number, boolean administrative, String remedy, String setting) {
  public RevocationEntry(long timeline, long number, String remedy) {
    this(timeline, number, true, remedy, "");
  }
}
