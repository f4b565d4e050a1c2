package io.skerry.client.admin;

/// A problem found by [ClusterAdmin#fsck] or [ClusterAdmin#fsckData].
///
/// @param subject the affected object, as a path if it has one
/// @param description a one-line explanation
public record FsckFinding(String subject, String description) {}
