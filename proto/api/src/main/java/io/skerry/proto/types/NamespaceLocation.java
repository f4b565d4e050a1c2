package io.skerry.proto.types;

import java.util.List;
import java.util.Optional;

/// What one cluster knows about the primary of a mirrored namespace (ADR 0053). Immutable.
///
/// @param writable whether that cluster's links let users write
/// @param handovers the most recent ones, oldest first
/// @param partners the other sides of its one-way links, if the namespace has the same name there
public record NamespaceLocation(
    String namespace, boolean writable, List<Handover> handovers, List<PartnerSite> partners) {
  public NamespaceLocation {
    handovers = List.copyOf(handovers);
    partners = List.copyOf(partners);
  }

  /// Returns the latest handover; empty if the namespace still has its first primary.
  public Optional<Handover> lastHandover() {
    return handovers.stream().reduce((first, second) -> second);
  }

  /// Returns when the cluster `to` became the primary, if it still is and `from` was one before.
  public Optional<Long> movedAt(String from, String to) {
    return writable && handovers.stream().anyMatch(it -> it.from().equals(from))
        ? Optional.of(handovers.get(handovers.size() - 1))
            .filter(it -> it.to().equals(to))
            .map(Handover::atMillis)
        : Optional.empty();
  }
}
