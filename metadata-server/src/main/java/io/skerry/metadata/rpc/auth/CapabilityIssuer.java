package io.skerry.metadata.rpc.auth;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkOriginInfo;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.proto.wire.PackMessages;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;

/// Issues capabilities and verifies receipts, the two kinds of MAC shared by metadata servers and
/// storage nodes. Thread-safe.
public final class CapabilityIssuer {
  /// Maximum TTL of a user's read capability. It may be based on permissions that are 30 s old
  /// (from the root group or a read handle), and a revocation must take effect within 60 s (P5).
  static final int MAX_READ_TTL_MILLIS = 25_000;

  private final KeyRing keys;
  private final InstantSource clock;
  private final long incarnation;
  private final int ttlMillis;
  private final LongAdder receiptsRejected = new LongAdder();

  /// @param clock the clock against which storage nodes check expiry
  public CapabilityIssuer(KeyRing keys, InstantSource clock, long incarnation, int ttlMillis) {
    this.keys = keys;
    this.clock = clock;
    this.incarnation = incarnation;
    this.ttlMillis = ttlMillis;
  }

  /// Returns an issuer of read handles that uses the same secrets and clock.
  public ReadHandles readHandles() {
    return new ReadHandles(keys, clock, incarnation);
  }

  /// Returns the maximum TTL of a capability.
  public int ttlMillis() {
    return ttlMillis;
  }

  /// Returns the number of receipts that failed verification.
  public long receiptsRejected() {
    return receiptsRejected.sum();
  }

  /// Permission for one operation on one chunk.
  ///
  /// @param principal the identity that may use it
  /// @param members IDs of the storage nodes that must accept it
  public record ChunkAccess(
      ChunkId chunk,
      ChunkOperation operation,
      String principal,
      List<Integer> members,
      Capability.Terms terms) {
    /// Creates a permission for maintenance.
    public ChunkAccess(
        ChunkId chunk, ChunkOperation operation, String principal, List<Integer> members) {
      this(chunk, operation, principal, members, Capability.Terms.NONE);
    }
  }

  public ChunkGrant grant(ChunkAccess access, PlacementGroup group, RootGroupSnapshot rows) {
    ChunkGrant.Builder grant = withoutMembers(access).setPg(group.id()).setEpoch(group.epoch());
    for (int node : access.members()) {
      addMember(grant, node, ByteString.EMPTY, rows);
    }
    return grant.build();
  }

  /// Starts a grant that has no placement group and no members yet.
  public ChunkGrant.Builder withoutMembers(ChunkAccess access) {
    return ChunkGrant.newBuilder()
        .setChunk(RequestMapper.chunk(access.chunk()))
        .setOperation(access.operation().number())
        .setPrincipal(access.principal())
        .setTerms(access.terms().message())
        .setExpiresAtMillis(expiresAtMillis(access));
  }

  /// Signs a grant for one more node.
  ///
  /// @param origin a serialized `ChunkOriginInfo` if the node is a proxy; otherwise empty
  public void addMember(
      ChunkGrant.Builder grant, int node, ByteString origin, RootGroupSnapshot rows) {
    Secret secret = KeyRing.signing(rows.keys().macSecrets());
    Capability capability =
        new Capability(
            RequestMapper.chunk(grant.getChunk()),
            grant.getPg(),
            grant.getEpoch(),
            ChunkOperation.ofNumber(grant.getOperation()),
            grant.getPrincipal(),
            node,
            grant.getExpiresAtMillis(),
            origin,
            Capability.Terms.of(grant.getTerms()));
    byte[] mac = Macs.sign(keys.capabilityKey(secret, node), capability.canonicalBytes());
    grant.addMembers(
        MemberMac.newBuilder()
            .setNode(node)
            .setKeyVersion(secret.version())
            .setMac(ByteString.copyFrom(mac))
            .setOrigin(origin));
  }

  /// Describes a chunk and its copies in external stores to a storage node.
  public static ChunkOriginInfo.Builder origin(Chunk chunk, int blockBytes, List<PackRange> packs) {
    return ChunkOriginInfo.newBuilder()
        .setLength(chunk.length())
        .setChecksum(chunk.checksum())
        .setBlockBytes(blockBytes)
        .addAllPacks(packs.stream().map(PackMessages::toProto).toList());
  }

  /// Returns the expiry of a grant issued now. Workers and storage nodes get the full TTL because
  /// they cannot renew a grant.
  long expiresAtMillis(ChunkAccess access) {
    String role = access.principal().substring(0, access.principal().indexOf('/'));
    boolean server = Role.parse(role).filter(Role::isServer).isPresent();
    boolean userRead = access.operation() == ChunkOperation.READ && !server;
    return clock.millis() + (userRead ? Math.min(ttlMillis, MAX_READ_TTL_MILLIS) : ttlMillis);
  }

  /// Returns the distinct addresses of the members of these placement groups.
  public static List<NodeAddress> nodes(Collection<PlacementGroup> groups, RootGroupSnapshot rows) {
    TreeSet<Integer> ids = new TreeSet<>();
    groups.forEach(group -> ids.addAll(group.nodes()));
    return addresses(ids, rows);
  }

  /// Returns the addresses of the nodes with these IDs, skipping removed ones.
  public static List<NodeAddress> addresses(Collection<Integer> ids, RootGroupSnapshot rows) {
    List<NodeAddress> addresses = new ArrayList<>();
    for (int id : ids) {
      rows.topology()
          .node(id)
          .ifPresent(node ->
              addresses.add(
                  NodeAddress.newBuilder()
                      .setNode(node.id())
                      .setName(node.name())
                      .setAddress(node.address())
                      .setSite(node.location().site())
                      .setRack(node.location().rack())
                      .setUp(node.up())
                      .build()));
    }
    return addresses;
  }

  /// Returns the receipts that have a valid MAC from their node and belong to this incarnation. All
  /// others are dropped.
  public List<ChunkReceipt> verifyReceipts(List<Receipt> receipts, RootGroupSnapshot rows) {
    List<ChunkReceipt> verified = new ArrayList<>();
    for (Receipt receipt : receipts) {
      byte[] digest = receipt.getCiphertextDigest().toByteArray();
      ChunkReceipt claim =
          new ChunkReceipt(
              receipt.getIncarnation(),
              receipt.getPg(),
              receipt.getEpoch(),
              receipt.getNode(),
              RequestMapper.chunk(receipt.getChunk()),
              receipt.getLength(),
              receipt.getChecksum(),
              digest.length == CiphertextDigest.BYTES
                  ? CiphertextDigest.fromBytes(digest)
                  : CiphertextDigest.NONE);
      if (isValid(claim, receipt, rows)) {
        verified.add(claim);
      } else {
        receiptsRejected.increment();
      }
    }
    return verified;
  }

  private boolean isValid(ChunkReceipt claim, Receipt receipt, RootGroupSnapshot rows) {
    Optional<Secret> secret =
        rows.keys().macSecrets().stream()
            .filter(mac -> mac.version() == receipt.getKeyVersion())
            .findFirst();
    return claim.incarnation() == incarnation
        && secret.isPresent()
        && Macs.verify(
            keys.receiptKey(secret.get(), claim.node()),
            claim.canonicalBytes(),
            receipt.getMac().toByteArray());
  }
}
