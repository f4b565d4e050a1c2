package io.skerry.client;

/// Whether to follow a symbolic link in the last path component. Links in earlier components are
/// always followed.
public enum LinkPolicy {
  /// Operate on the link's target.
  FOLLOW,
  /// Operate on the link itself.
  NO_FOLLOW
}
