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

/// Inspects large trees outside of the commit loop before they are removed (ADR 0081). A call that
/// runs out of time is repeated by its client, and goes on where it was.
final class TreeRemovals {
  private static final int MAX_INSPECTIONS = 256;

  /// Longer than a client pauses between two attempts.
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  /// Of a call's time, for the command itself.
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

  /// The command that removes a tree, with no more left to look at than it can.
  ///
  /// @throws Failure RETRY if that takes longer than this call may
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
      // Also when it is finished: the command may find that too much has happened since.
      inspections.put(wish, step.get().inspected());
      known = Optional.of(step.get().inspected());
      if (step.get().finished()) {
        return new DeleteTree(mutations.nowNanos(), ask.caller(), ask.target(), forGood, known);
      }
      if (GroupCalls.timeoutMillis() < SPARED_MILLIS) {
        throw new RpcException(
            ErrorCode.RETRY, "the tree is still being inspected; it takes a longer timeout");
      }
    }
  }
}
