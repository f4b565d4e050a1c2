package io.skerry.metadata.model;

import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Fragments of contents that are bound to sites (ADR 0143).
///
/// @param sites of the copies of those contents; at least one
public record SiteErasureCoding(ErasureScheme coding, SiteReplicas sites) {
  /// Empty for contents that may lie anywhere.
  public static Optional<SiteErasureCoding> of(ErasureScheme coding, SiteReplicas sites) {
    return sites.anywhere() ? Optional.empty() : Optional.of(new SiteErasureCoding(coding, sites));
  }

  /// How many fragments of a chunk lie at each site. They are dealt out in turn, beginning with the
  /// sites of most copies, so that the loss of one costs as few as can be.
  public SiteReplicas shares() {
    List<String> turns =
        sites.names().stream().sorted(Comparator.comparingInt(site -> -sites.at(site))).toList();
    return new SiteReplicas(
        IntStream.range(0, coding.shards()).mapToObj(i -> turns.get(i % turns.size())).toList());
  }

  /// Whether copies at these sites outlive the loss of any one of them, and fragments do not.
  public boolean weakerThanReplicas() {
    int count = sites.names().size();
    return count > 1 && Math.ceilDiv(coding.shards(), count) > coding.parity();
  }
}
