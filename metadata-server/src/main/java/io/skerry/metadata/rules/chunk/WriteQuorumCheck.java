package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Whether the copies of a new chunk suffice: receipts of enough different members of the chunk's
/// placement group, as this group has adopted it, that agree. The epoch of a receipt does not
/// matter: a member of now holds what it took before, too. What a node holds that has left
/// meanwhile does not count. A receipt that does not fit counts as missing: a node can sign what it
/// likes, and must not spoil the receipts of others by that.
public record WriteQuorumCheck(StateReader state, long incarnation, Namespace.Policy policy) {
  /// A chunk whose copies suffice.
  ///
  /// @param missing members that should have a copy and show no receipt
  public record Verified(PlacementGroup group, int checksum, List<Integer> missing) {}

  public Verified verify(Allocation allocation, NewChunk chunk) throws RejectedException {
    PlacementGroup group =
        state
            .get(PlacementGroup.key(allocation.pg()))
            .orElseThrow(() -> tooFew(chunk, "it was given out without a place on storage nodes"));
    List<Integer> mayHold = group.holders();
    Set<Integer> holders = new TreeSet<>();
    Set<Integer> checksums = new TreeSet<>();
    boolean changed = false;
    for (ChunkReceipt receipt : chunk.receipts()) {
      if (!fits(chunk, group, receipt)) {
        continue;
      }
      if (mayHold.contains(receipt.node())) {
        holders.add(receipt.node());
        checksums.add(receipt.checksum());
      } else if (receipt.epoch() < group.epoch()) {
        changed = true;
      }
    }
    if (checksums.size() > 1) {
      throw tooFew(chunk, "receipts differ in their checksums");
    }
    int quorum =
        allocation.writeQuorum() == 0
            ? policy.minReplicas()
            : Math.min(allocation.writeQuorum(), policy.minReplicas());
    if (holders.size() < quorum) {
      String reason = holders.size() + " members hold it, " + quorum + " are needed";
      throw changed ? staleEpoch(chunk, group, reason) : tooFew(chunk, reason);
    }
    List<Integer> missing =
        group.writers().stream().filter(node -> !holders.contains(node)).toList();
    return new Verified(group, checksums.iterator().next(), missing);
  }

  private boolean fits(NewChunk chunk, PlacementGroup group, ChunkReceipt receipt) {
    return receipt.chunk().equals(chunk.chunk())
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

  private static RejectedException tooFew(NewChunk chunk, String reason) {
    return new RejectedException(
        ErrorCode.NOT_ENOUGH_COPIES, "Chunk " + chunk.chunk() + ": " + reason);
  }
}
