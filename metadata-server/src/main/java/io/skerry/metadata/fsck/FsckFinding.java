package io.skerry.metadata.fsck;

/// A problem found by fsck.
///
/// @param subject a path if there is one; otherwise the row's type and ID
public record FsckFinding(String subject, String description) {}
