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

/// How the members of a group change, by one server at a time. Raft lets one change run at a time
/// and ends it when this replica ceases to lead, or when a new voter does not catch up.
public enum VoterChange {
  /// Raft first copies everything to the new voter and then counts its vote.
  ADD_VOTER {
    @Override
    void ask(Node node, PeerId server, Closure done) {
      node.addPeer(server, done);
    }
  },
  REMOVE_VOTER {
    @Override
    void ask(Node node, PeerId server, Closure done) {
      node.removePeer(server, done);
    }
  },
  /// It gets everything, and nobody waits for it. It must be no voter.
  ADD_LEARNER {
    @Override
    void ask(Node node, PeerId server, Closure done) {
      node.addLearners(List.of(server), done);
    }
  },
  REMOVE_LEARNER {
    @Override
    void ask(Node node, PeerId server, Closure done) {
      node.removeLearners(List.of(server), done);
    }
  };

  /// An entry that changes no row.
  private static final Submission NOTHING =
      new Submission(Caller.SERVICE, Optional.empty(), state -> Outcome.done());

  private static final Executor IN_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  abstract void ask(Node node, PeerId server, Closure done);

  /// @param commit takes commands for the group of this node, without waiting
  CompletableFuture<Void> make(
      Node node, String address, Function<Submission, CompletableFuture<Committed>> commit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      ask(node, NodeTuning.peer(address), told(done));
    } catch (IllegalArgumentException e) { // it is as wanted already, or was undone meanwhile
      done.completeExceptionally(refused(String.valueOf(e.getMessage())));
    }
    if (this == ADD_VOTER) {
      stirUntil(done, commit);
    }
    return done;
  }

  /// JRaft sees that a new voter has caught up only when that one answers to entries. If the last
  /// answer has come before it began to wait, in a group at rest it would wait for ever.
  private static void stirUntil(
      CompletableFuture<Void> done, Function<Submission, CompletableFuture<Committed>> commit) {
    IN_A_SECOND.execute(
        () -> {
          if (!done.isDone()) {
            var _ = commit.apply(NOTHING); // if it is refused, another one follows
            stirUntil(done, commit);
          }
        });
  }

  /// Raft tells the state machine of voters only.
  static List<String> learners(Node node) {
    return inLog(node, Configuration::getLearners);
  }

  /// Nor does it tell of the first ones.
  static List<String> voters(Node node) {
    return inLog(node, Configuration::getPeers);
  }

  private static List<String> inLog(Node node, Function<Configuration, Collection<PeerId>> which) {
    return Optional.ofNullable(((NodeImpl) node).getCurrentConf()).stream()
        .flatMap(configuration -> which.apply(configuration).stream())
        .map(server -> server.getEndpoint().toString())
        .toList();
  }

  private static Closure told(CompletableFuture<Void> done) {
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
