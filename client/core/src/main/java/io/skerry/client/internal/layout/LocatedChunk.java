package io.skerry.client.internal.layout;

import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A chunk, where it is or shall be, and the right to go there.
///
/// @param session that may commit it, if it is for writing
/// @param members none of a chunk that only the metadata service keeps, or may keep
/// @param grantedAtNanos by System.nanoTime, since the clock of the granting server is not known
///   here
/// @param inline the bytes themselves, if the metadata service keeps them
/// @param coded its fragments, if it lies in these
/// @param writeQuorum receipts that the commit needs; 0 for a chunk that is read
public record LocatedChunk(
    long session,
    ChunkId chunk,
    int pg,
    int epoch,
    List<ChunkReplica> members,
    long grantedAtNanos,
    Optional<InlineBlocks> inline,
    Optional<ShardLocations> coded,
    int writeQuorum) {
  /// Grants to write live five minutes; a call takes far less than one.
  private static final long USABLE_NANOS = TimeUnit.MINUTES.toNanos(4);

  public LocatedChunk {
    members = List.copyOf(members);
  }

  /// Chunks to read.
  public static List<LocatedChunk> of(List<ChunkGrant> grants, List<NodeAddress> nodes) {
    return of(0, grants, nodes);
  }

  /// Chunks that were given to a session.
  public static List<LocatedChunk> of(
      long session, List<ChunkGrant> grants, List<NodeAddress> nodes) {
    Map<Integer, NodeAddress> byId = new HashMap<>();
    nodes.forEach(node -> byId.put(node.getNode(), node));
    long now = SuspendAwareClock.nanos();
    List<LocatedChunk> placed = new ArrayList<>(grants.size());
    for (ChunkGrant grant : grants) {
      placed.add(of(session, grant, byId, now));
    }
    return placed;
  }

  private static LocatedChunk of(
      long session, ChunkGrant grant, Map<Integer, NodeAddress> nodes, long now) {
    List<ChunkReplica> members = new ArrayList<>(grant.getMembersCount());
    for (MemberMac mac : grant.getMembersList()) {
      NodeAddress node = nodes.get(mac.getNode());
      if (node != null && !node.getAddress().isEmpty()) {
        members.add(
            new ChunkReplica(
                node.getNode(),
                node.getName(),
                node.getAddress(),
                node.getSite(),
                node.getRack(),
                node.getUp(),
                proof(grant, mac)));
      }
    }
    ChunkId chunk = new ChunkId(grant.getChunk().getHigh(), grant.getChunk().getLow());
    return new LocatedChunk(
        session,
        chunk,
        grant.getPg(),
        grant.getEpoch(),
        members,
        now,
        Optional.empty(),
        Optional.empty(),
        grant.getWriteQuorum());
  }

  private static CapabilityProof proof(ChunkGrant grant, MemberMac mac) {
    return CapabilityProof.newBuilder()
        .setChunk(grant.getChunk())
        .setPg(grant.getPg())
        .setEpoch(grant.getEpoch())
        .setOperation(grant.getOperation())
        .setPrincipal(grant.getPrincipal())
        .setExpiresAtMillis(grant.getExpiresAtMillis())
        .setKeyVersion(mac.getKeyVersion())
        .setMac(mac.getMac())
        .build();
  }

  /// The same with its bytes.
  LocatedChunk with(InlineBlocks blocks) {
    return new LocatedChunk(
        session,
        chunk,
        pg,
        epoch,
        members,
        grantedAtNanos,
        Optional.of(blocks),
        coded,
        writeQuorum);
  }

  /// The same with its fragments.
  LocatedChunk with(ShardLocations shards) {
    return new LocatedChunk(
        session,
        chunk,
        pg,
        epoch,
        members,
        grantedAtNanos,
        inline,
        Optional.of(shards),
        writeQuorum);
  }

  /// The same with fresh grants, where there are any.
  LocatedChunk renewed(Map<ChunkId, LocatedChunk> fresh) {
    return coded
        .map(places -> with(places.with(fresh)))
        .orElseGet(() -> fresh.getOrDefault(chunk, this));
  }

  /// A chunk to which there is no way.
  static LocatedChunk nowhere(ChunkId chunk) {
    return new LocatedChunk(
        0,
        chunk,
        0,
        0,
        List.of(),
        SuspendAwareClock.nanos(),
        Optional.empty(),
        Optional.empty(),
        0);
  }

  public boolean usable() {
    return usable(grantedAtNanos);
  }

  static boolean usable(long grantedAtNanos) {
    return SuspendAwareClock.nanos() - grantedAtNanos < USABLE_NANOS;
  }
}
