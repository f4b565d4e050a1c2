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

/// Leaves with storage nodes how far each group has come, and so notices when its servers were
/// started from older copies of their disks (ADR 0133). A mark is an index of the log and its MAC:
/// no node can make one up, and none outlives a restore, which changes the secret.
final class ProgressTokens {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final KeyRing keys;
  private final Consumer<String> setBack;
  private final AtomicBoolean noticed = new AtomicBoolean();

  /// @param setBack ends this server for good, for that reason
  ProgressTokens(RequestResolver access, GroupCalls calls, KeyRing keys, Consumer<String> setBack) {
    this.access = access;
    this.calls = calls;
    this.keys = keys;
    this.setBack = setBack;
  }

  /// Takes a node's mark and answers the next one; none while this server has no lease. Both are
  /// linearizable reads, so a later one is never lower.
  ///
  /// @throws Failure if the group was further than it is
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
            "group %s is at entry %s, and %s proves that it was at %s"
                .formatted(replica.group(), now, RequestResolver.identity().name(), once));
      }
    }
    if (noticed.get()) {
      throw new RpcException(ErrorCode.RETRY, "the metadata was set back; this server is stopping");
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

  /// What a mark proves; 0 if it is not of this key.
  static long index(byte[] key, ByteString mark) {
    long index = mark.size() < Long.BYTES ? 0 : mark.asReadOnlyByteBuffer().getLong();
    return MessageDigest.isEqual(mark(key, index).toByteArray(), mark.toByteArray()) ? index : 0;
  }
}
