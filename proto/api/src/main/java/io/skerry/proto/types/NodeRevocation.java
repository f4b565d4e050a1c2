package io.skerry.proto.types;

/// The effect of revoking a node, in addition to revoking its join tokens.
public enum NodeRevocation {
  /// The certificates were revoked; the node can join again with a new token.
  CERTIFICATES,

  /// The certificates were revoked and the node was removed, because it never sent a heartbeat.
  REMOVED,

  /// Only unused tokens were revoked; an existing certificate remains valid.
  TOKENS_ONLY
}
