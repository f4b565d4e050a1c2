package io.skerry.metadata.model.rollback;

/// A change that withdrew access, and that a rollback would undo.
///
/// @param timeline with `number`, identifies the change even across rollbacks
/// @param number position among the root group's revocations
/// @param administrative whether an administrator made the change
/// @param remedy the command or the instruction that repeats it
public record RevocationEntry(long timeline, long number, boolean administrative, String remedy) {}
