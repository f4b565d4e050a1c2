package io.skerry.metadata.fsck;

/// Rows that do not fit together.
///
/// @param subject a path where there is one, otherwise what the row is and its id
public record FsckFinding(String subject, String what) {}
