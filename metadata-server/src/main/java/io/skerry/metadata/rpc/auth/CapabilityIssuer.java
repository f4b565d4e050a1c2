package io.skerry.metadata.rpc.auth;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.Macs;
import io.skerry.proto.types.Role;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;

/// Makes capabilities and checks receipts: the two MACs between metadata servers and storage nodes.
public final class CapabilityIssuer {
  /// A person's grant to read. It may be given by rights that are 30 s old, those of group 0 or of
  /// a read handle, and a removed right is to be gone within 60 s (P5).
  static final int MAX_READ_MILLIS = 25_000;

  private final KeyRing keys;
  private final InstantSource clock;
  private final long incarnation;
  private final int validityMillis;
  private final LongAdder receiptsRefused = new LongAdder();

  /// @param clock by which the members judge expiry
  public CapabilityIssuer(KeyRing keys, InstantSource clock, long incarnation, int validityMillis) {
    this.keys = keys;
    this.clock = clock;
    this.incarnation = incarnation;
    this.validityMillis = validityMillis;
  }

  /// Handles under the same secrets and by the same clock.
  public ReadHandles readHandles() {
    return new ReadHandles(keys, clock, incarnation);
  }

  /// How long a capability lives at most.
  public int validityMillis() {
    return validityMillis;
  }

  /// Receipts that were shown and did not verify.
  public long receiptsRefused() {
    return receiptsRefused.sum();
  }

  /// The right to one operation on one chunk.
  ///
  /// @param principal who may use it
  /// @param members nodes that shall accept it
  public record Right(
      ChunkId chunk, ChunkOperation operation, String principal, List<Integer> members) {}

  public ChunkGrant grant(Right right, PlacementGroup group, RootGroupSnapshot rows) {
    Secret secret = KeyRing.newest(rows.macSecrets());
    long expiresAtMillis = expiresAtMillis(right);
    ChunkGrant.Builder grant =
        ChunkGrant.newBuilder()
            .setChunk(RequestMapper.chunk(right.chunk()))
            .setPg(group.id())
            .setEpoch(group.epoch())
            .setOperation(right.operation().number())
            .setPrincipal(right.principal())
            .setExpiresAtMillis(expiresAtMillis);
    for (int node : right.members()) {
      Capability capability =
          new Capability(
              right.chunk(),
              group.id(),
              group.epoch(),
              right.operation(),
              right.principal(),
              node,
              expiresAtMillis);
      byte[] mac = Macs.sign(keys.capabilityKey(secret, node), capability.canonicalBytes());
      grant.addMembers(
          MemberMac.newBuilder()
              .setNode(node)
              .setKeyVersion(secret.version())
              .setMac(ByteString.copyFrom(mac)));
    }
    return grant.build();
  }

  /// Of a grant that is given now. Workers and storage nodes cannot ask for another one.
  long expiresAtMillis(Right right) {
    String role = right.principal().substring(0, right.principal().indexOf('/'));
    boolean server = Role.ofWord(role).filter(Role::server).isPresent();
    boolean brief = right.operation() == ChunkOperation.READ && !server;
    return clock.millis() + (brief ? Math.min(validityMillis, MAX_READ_MILLIS) : validityMillis);
  }

  /// The addresses of all members of the groups, each once.
  public static List<NodeAddress> nodes(Collection<PlacementGroup> groups, RootGroupSnapshot rows) {
    TreeSet<Integer> ids = new TreeSet<>();
    groups.forEach(group -> ids.addAll(group.nodes()));
    List<NodeAddress> addresses = new ArrayList<>();
    for (int id : ids) {
      rows.node(id)
          .ifPresent(
              node ->
                  addresses.add(
                      NodeAddress.newBuilder()
                          .setNode(node.id())
                          .setName(node.name())
                          .setAddress(node.address())
                          .setSite(node.place().site())
                          .setRack(node.place().rack())
                          .setUp(node.up())
                          .build()));
    }
    return addresses;
  }

  /// The receipts that the nodes named in them have signed, for this incarnation; the others count
  /// as missing.
  public List<ChunkReceipt> verified(List<Receipt> shown, RootGroupSnapshot rows) {
    List<ChunkReceipt> verified = new ArrayList<>();
    for (Receipt receipt : shown) {
      ChunkReceipt claim =
          new ChunkReceipt(
              receipt.getIncarnation(),
              receipt.getPg(),
              receipt.getEpoch(),
              receipt.getNode(),
              RequestMapper.chunk(receipt.getChunk()),
              receipt.getLength(),
              receipt.getChecksum());
      if (valid(claim, receipt, rows)) {
        verified.add(claim);
      } else {
        receiptsRefused.increment();
      }
    }
    return verified;
  }

  private boolean valid(ChunkReceipt claim, Receipt receipt, RootGroupSnapshot rows) {
    Optional<Secret> secret =
        rows.macSecrets().stream()
            .filter(mac -> mac.version() == receipt.getKeyVersion())
            .findFirst();
    return claim.incarnation() == incarnation
        && secret.isPresent()
        && Macs.valid(
            keys.receiptKey(secret.get(), claim.node()),
            claim.canonicalBytes(),
            receipt.getMac().toByteArray());
  }
}
