package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.skerry.proto.types.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

  abstract void ask(Node node, PeerId server, Closure done);

  CompletableFuture<Void> make(Node node, String address) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      ask(node, NodeTuning.peer(address), told(done));
    } catch (IllegalArgumentException e) { // it is as wanted already, or was undone meanwhile
      done.completeExceptionally(refused(String.valueOf(e.getMessage())));
    }
    return done;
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

  private static RefusedException refused(String why) {
    return new RefusedException(ErrorCode.RETRY, why);
  }
}
