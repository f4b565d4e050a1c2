package io.skerry.transport.security;

import io.skerry.proto.types.Role;

/// The DNS names in server certificates. Clients verify the name of the intended role or node
/// rather than the dialed address, so a storage node cannot impersonate a metadata server.
public final class ServerNames {
  private ServerNames() {}

  /// Returns the name shared by all servers of a role, such as `metadata.skerry`.
  public static String ofRole(Role role) {
    return role.label() + ".skerry";
  }

  /// Returns the name unique to one node, such as `s1.storage.skerry`.
  public static String ofNode(Role role, String node) {
    return node + '.' + role.label() + ".skerry";
  }
}
