package io.skerry.metadata.model.chunk;

import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Shard placement for data with a site constraint (ADR 0019).
///
/// @param sites the site constraint of the data's replicas; names at least one site
public record SiteErasureCoding(ErasureScheme scheme, SiteReplicas sites) {
  /// Returns empty if there is no site constraint.
  public static Optional<SiteErasureCoding> of(ErasureScheme scheme, SiteReplicas sites) {
    return sites.isUnconstrained()
        ? Optional.empty()
        : Optional.of(new SiteErasureCoding(scheme, sites));
  }

  /// Returns the number of shards at each site. Shards are assigned round-robin, starting at the
  /// sites with the most replicas, so that losing a site loses as few as possible.
  public SiteReplicas shardsPerSite() {
    List<String> siteOrder =
        sites.names().stream()
            .sorted(Comparator.comparingInt(site -> -sites.replicasAt(site)))
            .toList();
    return new SiteReplicas(
        IntStream.range(0, scheme.shards())
            .mapToObj(i -> siteOrder.get(i % siteOrder.size()))
            .toList());
  }

  /// Returns whether the replicas would survive the loss of any one site but the shards would not.
  public boolean isWeakerThanReplicas() {
    int count = sites.names().size();
    return count > 1 && Math.ceilDiv(scheme.shards(), count) > scheme.parity();
  }
}
