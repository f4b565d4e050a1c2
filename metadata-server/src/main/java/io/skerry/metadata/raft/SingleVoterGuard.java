package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.StoreRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether a replica may elect itself as the only voter (ADR 0108). One that has lost its data and
/// gets the log again passes through entries of a time when it was; Raft would believe them.
///
/// A replica is rightly alone only if it has founded its group so, or has taken the others out. All
/// others keep a file that says that they have done neither.
final class SingleVoterGuard {
  private static final Logger LOG = LoggerFactory.getLogger(SingleVoterGuard.class);

  private final GroupSettings settings;
  private final Node node;

  SingleVoterGuard(GroupSettings settings, Node node) {
    this.settings = settings;
    this.node = node;
  }

  /// Writes the file if the replica begins with nothing, and not alone; before Raft starts.
  ///
  /// @throws StoreRefusedException if it cannot be written
  static void barIfNew(GroupSettings settings) {
    Path directory = settings.directory();
    if (alone(settings, settings.voters())
        || Files.exists(directory.resolve(NodeTuning.LOG))
        || Files.exists(directory.resolve(NodeTuning.SNAPSHOT))) {
      return;
    }
    try {
      Files.write(file(settings), new byte[0]);
      Directories.force(directory);
    } catch (IOException e) {
      throw new StoreRefusedException(file(settings) + " cannot be written: " + e, e);
    }
  }

  /// As leader that is about to take a voter out; answers whether it may.
  boolean allow() {
    try {
      Files.deleteIfExists(file(settings));
      Directories.force(settings.directory());
      return true;
    } catch (IOException e) {
      LOG.warn("group {}: {} cannot be removed", settings.group(), file(settings), e);
      return false;
    }
  }

  /// Whether the log names this replica as the only voter, and that is over.
  boolean barred() {
    return alone(settings, VoterChange.voters(node)) && !Files.notExists(file(settings));
  }

  /// Where Raft keeps term and vote. At its start a lone voter stands without asking any timer; it
  /// steps down if it is told that its vote was not written.
  RaftMetaStorage storage(String uri, RaftOptions options) {
    return new LocalRaftMetaStorage(uri, options) {
      @Override
      public boolean setTermAndVotedFor(long term, PeerId candidate) {
        // In any case: Raft goes on in that term.
        boolean written = super.setTermAndVotedFor(term, candidate);
        if (candidate.isEmpty() || !barred()) {
          return written;
        }
        LOG.warn(
            "group {}: has only a part of the log, says {}; waits for another metadata server",
            settings.group(),
            file(settings));
        return false;
      }
    };
  }

  private static boolean alone(GroupSettings settings, List<String> voters) {
    return voters.equals(List.of(settings.self()));
  }

  private static Path file(GroupSettings settings) {
    return settings.directory().resolve("not-alone");
  }
}
