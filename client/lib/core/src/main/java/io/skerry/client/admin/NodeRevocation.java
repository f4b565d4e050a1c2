package io.skerry.client.admin;

/// The effect of [ClusterAdmin#revokeNode], in addition to revoking the node's join tokens.
public enum NodeRevocation {
  /// The certificates were revoked; the node can join again with a new token.
  CERTIFICATES,

  /// The certificates were revoked and the node was removed, because it never sent a heartbeat.
  REMOVED,

  /// Only unused tokens were revoked; an existing certificate remains valid.
  TOKENS_ONLY
}
