package io.skerry.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The state of the cluster's certificate authority.
///
/// @param version starts at 1 and increases with each rotation
/// @param fingerprint SHA-256 of the newest CA certificate, in hex
/// @param retiresAt the end of the overlap; empty unless the previous CA is still trusted
/// @param pendingServers servers that have not confirmed the latest step, as `ROLE/NAME`
/// @param pendingUsers during the overlap, the users and mirror identities without a certificate
///   from the new CA
/// @param issued the credentials issued during the current or last overlap, ordered by principal

public record CaStatus(
    int version,
    String fingerprint,
    Optional<Instant> retiresAt,
    List<String> pendingServers,
    List<String> pendingUsers,
    List<Issued> issued) {
  public CaStatus {
    pendingServers = List.copyOf(pendingServers);
    pendingUsers = List.copyOf(pendingUsers);
    issued = List.copyOf(issued);
  }

  /// The credentials issued for one identity, including any that were revoked since.
  ///
  /// @param principal `ROLE/NAME`
  /// @param certificates number of distinct keys that were certified: normally one per device
  /// @param tokens number of join, access and mirror tokens
  /// @param sources up to 100 requesting addresses; for tokens, with the creator
  public record Issued(String principal, int certificates, int tokens, List<String> sources) {
    public Issued {
      sources = List.copyOf(sources);
    }
  }
}
