package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.proto.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prevents a replica from electing itself under an obsolete single-voter configuration (ADR 0005).
/// A replica that lost its data and is catching up may receive old entries in which it was the only
/// voter, and Raft would act on them.
///
/// A replica is legitimately the only voter only if it bootstrapped the group alone or removed the
/// other voters. Every other replica has a marker file that blocks self-election.
final class SingleVoterGuard {
  private static final Logger LOG = LoggerFactory.getLogger(SingleVoterGuard.class);

  private final GroupSettings settings;
  private final Node node;

  SingleVoterGuard(GroupSettings settings, Node node) {
    this.settings = settings;
    this.node = node;
  }

  /// Writes the marker if the replica is empty and not the only initial voter. Must be called
  /// before Raft starts.
  ///
  /// @throws StoreRefusedException if the marker cannot be written
  static void blockIfNew(GroupSettings settings) {
    Path directory = settings.directory();
    if (isOnlyVoter(settings, settings.voters())
        || Files.exists(directory.resolve(NodeTuning.LOG))
        || Files.exists(directory.resolve(NodeTuning.SNAPSHOT))) {
      return;
    }
    try {
      Files.write(markerFile(settings), new byte[0]);
      DurableFiles.sync(directory);
    } catch (IOException e) {
      throw new StoreRefusedException(markerFile(settings) + " cannot be written: " + e, e);
    }
  }

  /// Deletes the marker before this leader removes a voter. Returns whether it succeeded.
  boolean unblock() {
    try {
      Files.deleteIfExists(markerFile(settings));
      DurableFiles.sync(settings.directory());
      return true;
    } catch (IOException e) {
      LOG.warn("group {}: {} cannot be removed", settings.group(), markerFile(settings), e);
      return false;
    }
  }

  /// Returns whether the log lists this replica as the only voter in an obsolete configuration.
  boolean isBlocked() {
    return isOnlyVoter(settings, VoterChange.voters(node))
        && !Files.notExists(markerFile(settings));
  }

  /// Returns term and vote storage that enforces the guard. At startup a single voter campaigns
  /// without using the election timer, but steps down if persisting its vote is reported as failed.
  RaftMetaStorage storage(String uri, RaftOptions options) {
    return new LocalRaftMetaStorage(uri, options) {
      @Override
      public boolean setTermAndVotedFor(long term, PeerId candidate) {
        // Always persist, because JRaft continues in this term either way.
        boolean written = super.setTermAndVotedFor(term, candidate);
        if (candidate.isEmpty() || !isBlocked()) {
          return written;
        }
        LOG.warn(
            "group {}: log is incomplete (marker {} exists); waiting for another metadata server",
            settings.group(),
            markerFile(settings));
        return false;
      }
    };
  }

  private static boolean isOnlyVoter(GroupSettings settings, List<String> voters) {
    return voters.equals(List.of(settings.self()));
  }

  private static Path markerFile(GroupSettings settings) {
    return settings.directory().resolve("not-alone");
  }
}
