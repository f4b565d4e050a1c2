package io.skerry.metadata.model;

import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Shard placement for data with a site constraint (ADR 0143).
///
/// @param sites the site constraint of the data's replicas; names at least one site
public record SiteErasureCoding(ErasureScheme coding, SiteReplicas sites) {
  /// Returns empty if there is no site constraint.
  public static Optional<SiteErasureCoding> of(ErasureScheme coding, SiteReplicas sites) {
    return sites.anywhere() ? Optional.empty() : Optional.of(new SiteErasureCoding(coding, sites));
  }

  /// Returns the number of shards at each site. Shards are assigned round-robin, starting at the
  /// sites with the most replicas, so that losing a site loses as few as possible.
  public SiteReplicas shares() {
    List<String> turns =
        sites.names().stream().sorted(Comparator.comparingInt(site -> -sites.at(site))).toList();
    return new SiteReplicas(
        IntStream.range(0, coding.shards()).mapToObj(i -> turns.get(i % turns.size())).toList());
  }

  /// Returns whether the replicas would survive the loss of any one site but the shards would not.
  public boolean weakerThanReplicas() {
    int count = sites.names().size();
    return count > 1 && Math.ceilDiv(coding.shards(), count) > coding.parity();
  }
}
