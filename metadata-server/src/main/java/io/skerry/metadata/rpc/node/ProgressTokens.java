package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.types.Macs;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Detects a metadata group that was restarted from old disk images by storing its progress on
/// storage nodes (ADR 0027). A progress token is a Raft index and its MAC. Nodes cannot forge
/// tokens, and a restore invalidates them by changing the secret.
///
/// A server that was rolled back to before a rotation cannot verify that MAC, so the token ends
/// with the succession proofs of the earlier secrets. Only the proof of a server's newest secret
/// counts, which makes a retired secret useless for raising a false alarm.
final class ProgressTokens {
  private static final int SIGNED_BYTES = Long.BYTES + 32;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final KeyRing keys;
  private final Consumer<String> onRollback;
  private final AtomicBoolean rollbackDetected = new AtomicBoolean();

  /// @param onRollback stops this server permanently with the given reason
  ProgressTokens(HandlerDependencies shared, Consumer<String> onRollback) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.keys = shared.keys();
    this.onRollback = onRollback;
  }

  /// Checks a node's token and returns a new one, or an empty one while this server has no leader
  /// lease. Both steps use linearizable reads, so the index never decreases in a healthy group.
  ///
  /// @throws RpcException if a rollback has been detected
  ByteString exchange(GroupReplica replica, ByteString token) {
    RootGroupSnapshot rows = resolver.snapshot();
    if (rows.macSecrets().isEmpty()) {
      return ByteString.EMPTY;
    }
    ByteString signed = token.substring(0, Math.min(token.size(), SIGNED_BYTES));
    checkSuccession(rows, token.substring(signed.size()));
    long provenIndex =
        rows.macSecrets().stream()
            .mapToLong(mac -> verifiedIndex(keys.progressTokenKey(mac, replica.group()), signed))
            .max()
            .orElseThrow();

    if (provenIndex > replica.appliedIndex()) {
      long currentIndex = calls.confirmedIndex(replica);
      if (provenIndex > currentIndex && !rollbackDetected.getAndSet(true)) {
        onRollback.accept(
            "group %s is at index %s, but node %s has proof that it had reached index %s"
                .formatted(
                    replica.group(), currentIndex, RequestResolver.identity().name(), provenIndex));
      }
    }
    if (rollbackDetected.get()) {
      throw RpcException.retry("metadata rollback detected; this server is stopping");
    }
    byte[] key = keys.progressTokenKey(KeyRing.signing(rows.macSecrets()), replica.group());
    ByteString proofs = ByteString.fromHex(String.join("", rows.macRotation().successionProofs()));
    return replica
        .leasedView()
        .map(
            view -> {
              try (view) {
                return sign(key, view.index()).concat(proofs);
              }
            })
        .orElse(ByteString.EMPTY);
  }

  private void checkSuccession(RootGroupSnapshot rows, ByteString proofs) {
    Secret newest = rows.newestMacSecret();
    byte[] proof = keys.successionProof(newest);
    for (int end = proof.length; end <= proofs.size(); end += proof.length) {
      if (MessageDigest.isEqual(proof, proofs.substring(end - proof.length, end).toByteArray())
          && resolver.linearizableSnapshot().newestMacSecret().version() == newest.version()
          && !rollbackDetected.getAndSet(true)) {
        onRollback.accept(
            "the MAC secret is at version %s, but node %s has proof that it had been rotated"
                .formatted(newest.version(), RequestResolver.identity().name()));
      }
    }
  }

  static ByteString sign(byte[] key, long index) {
    byte[] signed = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    return ByteString.copyFrom(signed).concat(ByteString.copyFrom(Macs.sign(key, signed)));
  }

  /// Returns the index in a token, or 0 if its MAC is invalid.
  static long verifiedIndex(byte[] key, ByteString token) {
    long index = token.size() < Long.BYTES ? 0 : token.asReadOnlyByteBuffer().getLong();
    return MessageDigest.isEqual(sign(key, index).toByteArray(), token.toByteArray()) ? index : 0;
  }
}
