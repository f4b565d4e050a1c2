package io.skerry.client.admin;

/// What {@link ClusterAdmin#revokeNode} has taken from a server, beside its join tokens.
public enum NodeRevocation {
  /// Its certificates; it comes back with a new one.
  CERTIFICATES,

  /// Its certificates and its name, since it had never reported.
  NAME,

  /// Nothing else: its tokens were unused, and a certificate that it has still counts.
  TOKENS_ONLY
}
