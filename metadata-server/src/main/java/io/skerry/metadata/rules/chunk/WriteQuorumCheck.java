package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks that a new chunk has matching receipts from enough distinct members and sites of its
/// placement group, as last imported by this metadata group.
///
/// Receipts from earlier epochs count if the node is still a member. An invalid receipt is ignored
/// rather than failing the commit, so that a faulty node cannot invalidate the receipts of others.
public record WriteQuorumCheck(Overlay state, long incarnation, Namespace.Policy policy) {
  /// A chunk that has reached the write quorum.
  ///
  /// @param missing members that should store a replica but provided no receipt
  public record Verified(PlacementGroup group, int checksum, List<Integer> missing) {}

  public Verified verify(Allocation allocation, NewChunk chunk) throws RejectedException {
    PlacementGroup group =
        state
            .get(PlacementGroup.key(allocation.pg()))
            .orElseThrow(
                () -> notEnoughReplicas(chunk, "it was allocated without a placement group"));
    List<Integer> eligible = group.holders();
    Set<Integer> holders = new TreeSet<>();
    Set<Integer> checksums = new TreeSet<>();
    boolean membershipChanged = false;
    for (ChunkReceipt receipt : chunk.receipts()) {
      if (!matches(chunk, group, receipt)) {
        continue;
      }
      if (eligible.contains(receipt.node())) {
        holders.add(receipt.node());
        checksums.add(receipt.checksum());
      } else if (receipt.epoch() < group.epoch()) {
        membershipChanged = true;
      }
    }
    if (checksums.size() > 1) {
      throw notEnoughReplicas(chunk, "the receipts have different checksums");
    }
    Optional<String> shortfall =
        replicaShortfall(allocation, holders).or(() -> siteShortfall(allocation, holders));
    if (shortfall.isPresent()) {
      String reason = shortfall.get();
      throw membershipChanged ? staleEpoch(chunk, group, reason) : notEnoughReplicas(chunk, reason);
    }
    List<Integer> missing =
        group.writers().stream().filter(node -> !holders.contains(node)).toList();
    return new Verified(group, checksums.iterator().next(), missing);
  }

  private Optional<String> replicaShortfall(Allocation allocation, Set<Integer> holders) {
    int quorum =
        allocation.writeQuorum() == 0
            ? policy.minReplicas()
            : Math.min(allocation.writeQuorum(), policy.minReplicas());
    return holders.size() < quorum
        ? Optional.of(holders.size() + " replicas were stored, " + quorum + " are required")
        : Optional.empty();
  }

  /// A site that went down after the allocation is no longer required.
  private Optional<String> siteShortfall(Allocation allocation, Set<Integer> holders) {
    if (allocation.writeSites() <= 1) {
      return Optional.empty();
    }
    long sites = holders.stream().map(node -> SiteRules.siteOf(state, node)).distinct().count();
    return sites < allocation.writeSites()
            && sites < Placement.requiredSites(state.clusterMap(), policy)
        ? Optional.of(
            "it was stored at %d site(s), but min-sites is %d".formatted(sites, policy.minSites()))
        : Optional.empty();
  }

  private boolean matches(NewChunk chunk, PlacementGroup group, ChunkReceipt receipt) {
    return receipt.chunk().equals(chunk.chunk())
        && !receipt.contradicts(chunk.ciphertextDigest())
        && receipt.length() == chunk.length()
        && receipt.incarnation() == incarnation
        && receipt.pg() == group.id()
        && receipt.epoch() <= group.epoch();
  }

  private static RejectedException staleEpoch(NewChunk chunk, PlacementGroup group, String reason) {
    return new RejectedException(
        ErrorCode.STALE_EPOCH,
        "Chunk %s: placement group %d has changed to epoch %d, %s"
            .formatted(chunk.chunk(), group.id(), group.epoch(), reason));
  }

  private static RejectedException notEnoughReplicas(NewChunk chunk, String reason) {
    return new RejectedException(
        ErrorCode.NOT_ENOUGH_REPLICAS, "Chunk " + chunk.chunk() + ": " + reason);
  }
}
