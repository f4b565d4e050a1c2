package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Macs;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Detects a metadata group that was restarted from old disk images by storing its progress on
/// storage nodes (ADR 0133). A progress token is a Raft index and its MAC. Nodes cannot forge
/// tokens, and a restore invalidates them by changing the secret.
final class ProgressTokens {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final KeyRing keys;
  private final Consumer<String> setBack;
  private final AtomicBoolean noticed = new AtomicBoolean();

  /// @param onRollback stops this server permanently with the given reason
  ProgressTokens(RequestResolver access, GroupCalls calls, KeyRing keys, Consumer<String> setBack) {
    this.access = access;
    this.calls = calls;
    this.keys = keys;
    this.setBack = setBack;
  }

  /// Checks a node's token and returns a new one, or an empty one while this server has no leader
  /// lease. Both steps use linearizable reads, so the index never decreases in a healthy group.
  ///
  /// @throws RpcException if a rollback has been detected
  ByteString exchange(GroupReplica replica, ByteString shown) {
    if (access.rows().macSecrets().isEmpty()) {
      return ByteString.EMPTY;
    }
    byte[] key = keys.markKey(access.rows().macSecrets().getFirst(), replica.group());
    long once = index(key, shown);
    if (once > replica.appliedIndex()) {
      long now = calls.confirmedIndex(replica);
      if (once > now && !noticed.getAndSet(true)) {
        setBack.accept(
            "group %s is at index %s, but node %s has proof that it had reached index %s"
                .formatted(replica.group(), now, RequestResolver.identity().name(), once));
      }
    }
    if (noticed.get()) {
      throw new RpcException(ErrorCode.RETRY, "metadata rollback detected; this server is stopping");
    }
    return replica
        .leasedView()
        .map(
            view -> {
              try (view) {
                return mark(key, view.index());
              }
            })
        .orElse(ByteString.EMPTY);
  }

  static ByteString mark(byte[] key, long index) {
    byte[] signed = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    return ByteString.copyFrom(signed).concat(ByteString.copyFrom(Macs.sign(key, signed)));
  }

  /// Returns the index in a token, or 0 if its MAC is invalid.
  static long index(byte[] key, ByteString mark) {
    long index = mark.size() < Long.BYTES ? 0 : mark.asReadOnlyByteBuffer().getLong();
    return MessageDigest.isEqual(mark(key, index).toByteArray(), mark.toByteArray()) ? index : 0;
  }
}
