package io.skerry.metadata.model.cluster;

import java.time.Duration;
import java.util.Optional;

/// What the identity of a mirror token may do beyond its own namespace (ADR 0073).
///
/// @param laterNamespacesFrom the lowest ID of the namespaces that it may link to the same partner;
///   0 for none
/// @param sponsor the link whose service obtained the token; empty if an administrator did
public record MirrorGrant(int laterNamespacesFrom, Optional<Sponsor> sponsor) {
  public static final MirrorGrant NONE = new MirrorGrant(0, Optional.empty());

  /// How long the token of a sponsor is valid.
  public static final Duration SPONSORED_TTL = Duration.ofMinutes(1);

  /// The link that determines the partner, the role and the settings of a later namespace's link.
  public record Sponsor(int namespace, String linkId) {}
}
