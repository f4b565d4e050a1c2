package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A Raft membership change that affects a single server. JRaft runs one change at a time and
/// aborts it if leadership is lost or a new voter fails to catch up.
public enum VoterChange {
  /// The new voter catches up before it counts toward the quorum.
  ADD_VOTER,
  REMOVE_VOTER,
  /// A learner receives the log but does not count toward the quorum. It must not be a voter.
  ADD_LEARNER,
  REMOVE_LEARNER;

  static final Submission NO_OP =
      new Submission(Caller.SERVICE, Optional.empty(), state -> Outcome.done());

  private static final Executor IN_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private void start(Node node, PeerId server, Closure done) {
    switch (this) {
      case ADD_VOTER -> node.addPeer(server, done);
      case REMOVE_VOTER -> node.removePeer(server, done);
      case ADD_LEARNER -> node.addLearners(List.of(server), done);
      case REMOVE_LEARNER -> node.removeLearners(List.of(server), done);
    }
  }

  /// @param commit submits a command to this node's group without blocking
  CompletableFuture<Void> execute(
      Node node, String address, Function<Submission, CompletableFuture<Committed>> commit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      start(node, NodeTuning.peer(address), completing(done));
    } catch (IllegalArgumentException e) { // already done, or undone concurrently
      done.completeExceptionally(refused(String.valueOf(e.getMessage())));
    }
    if (this == ADD_VOTER) {
      commitNoOpsUntil(done, commit);
    }
    return done;
  }

  /// Commits a no-op every second until the change completes. JRaft notices that a new voter has
  /// caught up only when the voter acknowledges entries. If the last acknowledgement arrives before
  /// JRaft starts waiting, an idle group would wait forever.
  private static void commitNoOpsUntil(
      CompletableFuture<Void> done, Function<Submission, CompletableFuture<Committed>> commit) {
    IN_A_SECOND.execute(() -> {
      if (!done.isDone()) {
        var _ = commit.apply(NO_OP); // a rejection is harmless: this repeats
        commitNoOpsUntil(done, commit);
      }
    });
  }

  /// Reads the learners from the node, because JRaft reports only voters to the state machine.
  static List<String> learners(Node node) {
    return fromConfiguration(node, Configuration::getLearners);
  }

  /// Reads the voters from the node, because JRaft does not report the initial configuration.
  static List<String> voters(Node node) {
    return fromConfiguration(node, Configuration::getPeers);
  }

  private static List<String> fromConfiguration(
      Node node, Function<Configuration, Collection<PeerId>> selector) {
    return Optional.ofNullable(((NodeImpl) node).getCurrentConf()).stream()
        .flatMap(configuration -> selector.apply(configuration).stream())
        .map(server -> server.getEndpoint().toString())
        .toList();
  }

  private static Closure completing(CompletableFuture<Void> done) {
    return status -> {
      if (status.isOk()) {
        done.complete(null);
      } else {
        done.completeExceptionally(refused(String.valueOf(status.getErrorMsg())));
      }
    };
  }

  private static RefusedException refused(String reason) {
    return new RefusedException(ErrorCode.RETRY, reason);
  }
}
