package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.Capability;
import io.skerry.transport.auth.Revocations;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state from the last successful heartbeat: node ID, leader time, lease and keys. The lease is
/// measured from when the heartbeat was sent, so it never expires later on the node than on the
/// leader.
///
/// @param sentAtNanos monotonic time at which the heartbeat was sent
/// @param leaderMillis the leader's clock when it responded
/// @param capabilityMillis maximum TTL of a capability
/// @param keys MAC keys by version
/// @param signingVersion the version that signs receipts
/// @param revocations revocations recent enough that earlier capabilities may still be valid
/// @param scrubPaused whether scrubbing is limited to suspect chunks
public record Membership(
    int node,
    long incarnation,
    long sentAtNanos,
    long leaderMillis,
    long leaseMillis,
    long capabilityMillis,
    Map<Integer, NodeKeys> keys,
    int signingVersion,
    List<Integer> groups,
    Revocations revocations,
    boolean scrubPaused) {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// Tolerated error in a capability issuer's estimate of the leader's time.
  private static final long SKEW_MILLIS = 10_000;

  public Membership {
    keys = Map.copyOf(keys);
    groups = List.copyOf(groups);
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a membership requires at least one key");
    }
  }

  /// Returns whether the node may serve requests. It stops after half its lease, well before the
  /// leader marks it down.
  public boolean isServing(long nowNanos) {
    return nowNanos - sentAtNanos < leaseMillis * NANOS_PER_MILLI / 2;
  }

  /// Returns an upper bound on the leader's current time.
  public long leaderTime(long nowNanos) {
    return leaderMillis + (nowNanos - sentAtNanos) / NANOS_PER_MILLI;
  }

  /// Checks a capability. Returns the error to report, or empty if it permits the operation.
  ///
  /// @param principal the identity in the caller's certificate
  public Optional<ChunkRefusedException> checkCapability(
      PresentedCapability presented, ChunkOperation operation, String principal, long nowNanos) {
    Capability capability = presented.capability();
    NodeKeys signer = keys.get(presented.keyVersion());
    if (signer == null) {
      String state =
          presented.keyVersion() < signingVersion ? " was retired" : " is unknown to this node";
      return reject("its key version " + presented.keyVersion() + state);
    }
    if (!signer.verify(capability, presented.mac())) {
      return reject("it was not issued for node " + node + " or was altered");
    }
    if (capability.operation() != operation) {
      return reject("it permits " + capability.operation() + ", not " + operation);
    }
    if (!capability.principal().equals(principal)) {
      return reject("it was issued to " + capability.principal() + ", not to " + principal);
    }
    Optional<String> expiryError = checkExpiry(capability.expiresAtMillis(), leaderTime(nowNanos));
    if (expiryError.isPresent()) {
      return reject(expiryError.get());
    }
    if (operation == ChunkOperation.WRITE && capability.chunk().incarnation() < incarnation) {
      return reject(
          "chunk " + capability.chunk() + " belongs to an older incarnation of the cluster");
    }
    return Optional.empty();
  }

  /// Rejects expired capabilities and those that exceed the maximum TTL. The latter come from a
  /// server whose clock was ahead and could outlast a revocation.
  private Optional<String> checkExpiry(long expiresAtMillis, long nowMillis) {
    if (nowMillis >= expiresAtMillis) {
      return Optional.of("it expired at " + formatTimes(expiresAtMillis, nowMillis));
    }
    boolean tooLong = expiresAtMillis - nowMillis > capabilityMillis + SKEW_MILLIS;
    return tooLong
        ? Optional.of(
            "the issuing metadata server's clock was ahead: it does not expire until "
                + formatTimes(expiresAtMillis, nowMillis))
        : Optional.empty();
  }

  private static String formatTimes(long expiresAtMillis, long nowMillis) {
    return Instant.ofEpochMilli(expiresAtMillis)
        + "; the metadata leader's clock reads "
        + Instant.ofEpochMilli(nowMillis);
  }

  /// Signs a receipt stating that this node stores the chunk durably.
  ///
  /// @param forwardedDigest see [ChunkReceipt]
  public SignedReceipt receipt(ChunkRecord chunk, int epoch, CiphertextDigest forwardedDigest) {
    NodeKeys signer = keys.get(signingVersion);
    if (signer == null) {
      throw new IllegalStateException("missing key version " + signingVersion);
    }
    return signer.sign(
        new ChunkReceipt(
            incarnation,
            chunk.key().pg(),
            epoch,
            node,
            chunk.key().chunk(),
            chunk.length(),
            chunk.checksum(),
            forwardedDigest));
  }

  private static Optional<ChunkRefusedException> reject(String reason) {
    return Optional.of(
        new ChunkRefusedException(ErrorCode.CAPABILITY_REFUSED, "capability rejected: " + reason));
  }
}
