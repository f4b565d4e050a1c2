package io.skerry.metadata.rpc.fs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.inode.TreeDeleteCheck;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.Optional;

/// Checks the permissions of large trees outside the commit loop before a recursive delete (ADR
/// 0007). Progress is cached, so the retry of a timed-out call resumes the check.
final class TreeRemovals {
  private static final int MAX_CACHED_CHECKS = 256;

  /// Longer than a client's backoff between attempts.
  private static final Duration PROGRESS_TTL = Duration.ofSeconds(20);

  /// Time reserved before the call's deadline for the delete command itself.
  private static final long RESERVED_MILLIS = 500;

  private final GroupCalls calls;
  private final Mutations mutations;
  private final Cache<CheckKey, TreeDeleteCheck> checks =
      Caffeine.newBuilder().maximumSize(MAX_CACHED_CHECKS).expireAfterWrite(PROGRESS_TTL).build();

  private record CheckKey(Caller caller, FileTarget tree) {}

  TreeRemovals(GroupCalls calls, Mutations mutations) {
    this.calls = calls;
    this.mutations = mutations;
  }

  /// Returns the delete command once the remaining checks are few enough for the commit loop.
  ///
  /// @throws RpcException `RETRY` if the checks do not finish before the call's deadline
  DeleteTree prepareCommand(FileCalls.ResolvedFile resolved, boolean skipTrash) {
    GroupReplica replica = resolved.location().replica();
    DeleteTree command =
        new DeleteTree(mutations.nowNanos(), resolved.caller(), resolved.target(), skipTrash);
    if (!replica.isLeader() || calls.readApplied(replica, command::prepare).isEmpty()) {
      return command;
    }
    BlockingPolicy.requireBlockingThread();
    resolved.location().requireRoleOrShare(resolved.caller(), NamespaceRole.WRITER);
    CheckKey key = new CheckKey(resolved.caller(), resolved.target());
    Optional<TreeDeleteCheck> progress = Optional.ofNullable(checks.getIfPresent(key));
    while (true) {
      command =
          new DeleteTree(
              mutations.nowNanos(), resolved.caller(), resolved.target(), skipTrash, progress);
      Optional<DeleteTree.Prepared> step = calls.scan(replica, command::prepare);
      if (step.isEmpty()) {
        checks.invalidate(key);
        return command;
      }
      // Cache a finished check too: the command may need a retry if the tree has changed too much.
      checks.put(key, step.get().priorCheck());
      progress = Optional.of(step.get().priorCheck());
      if (step.get().finished()) {
        return new DeleteTree(
            mutations.nowNanos(), resolved.caller(), resolved.target(), skipTrash, progress);
      }
      if (GroupCalls.timeoutMillis() < RESERVED_MILLIS) {
        throw RpcException.retry(
            "permissions in the tree are still being checked; retry with a longer timeout");
      }
    }
  }
}
