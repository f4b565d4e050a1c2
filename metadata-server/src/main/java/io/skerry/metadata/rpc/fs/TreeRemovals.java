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
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.util.Optional;

/// Checks the permissions of large trees outside the commit loop before a recursive delete
/// (ADR 0081). Progress is cached, so the retry of a timed-out call resumes the check.
final class TreeRemovals {
  private static final int MAX_INSPECTIONS = 256;

  /// Longer than a client's backoff between attempts.
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  /// Time reserved before the call's deadline for the delete command itself.
  private static final long SPARED_MILLIS = 500;

  private final GroupCalls calls;
  private final Mutations mutations;
  private final Cache<Wish, TreeDeleteCheck> inspections =
      Caffeine.newBuilder().maximumSize(MAX_INSPECTIONS).expireAfterWrite(MAX_PAUSE).build();

  private record Wish(Caller caller, FileTarget tree) {}

  TreeRemovals(GroupCalls calls, Mutations mutations) {
    this.calls = calls;
    this.mutations = mutations;
  }

  /// Returns the delete command once the remaining checks are few enough for the commit loop.
  ///
  /// @throws RpcException `RETRY` if the checks do not finish before the call's deadline
  DeleteTree command(FileCalls.Ask ask, boolean forGood) {
    GroupReplica replica = ask.place().replica();
    DeleteTree command = new DeleteTree(mutations.nowNanos(), ask.caller(), ask.target(), forGood);
    if (!replica.leading() || calls.readApplied(replica, command::prepare).isEmpty()) {
      return command;
    }
    BlockingPolicy.here();
    ask.place().require(ask.caller(), NamespaceRole.WRITER);
    Wish wish = new Wish(ask.caller(), ask.target());
    Optional<TreeDeleteCheck> known = Optional.ofNullable(inspections.getIfPresent(wish));
    while (true) {
      command = new DeleteTree(mutations.nowNanos(), ask.caller(), ask.target(), forGood, known);
      Optional<DeleteTree.Prepared> step = calls.walk(replica, command::prepare);
      if (step.isEmpty()) {
        inspections.invalidate(wish);
        return command;
      }
      // Cache a finished check too: the command may need a retry if the tree has changed too much.
      inspections.put(wish, step.get().inspected());
      known = Optional.of(step.get().inspected());
      if (step.get().finished()) {
        return new DeleteTree(mutations.nowNanos(), ask.caller(), ask.target(), forGood, known);
      }
      if (GroupCalls.timeoutMillis() < SPARED_MILLIS) {
        throw new RpcException(
            ErrorCode.RETRY, "permissions in the tree are still being checked; retry with a longer timeout");
      }
    }
  }
}
