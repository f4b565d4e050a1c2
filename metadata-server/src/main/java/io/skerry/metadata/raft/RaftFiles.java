package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import io.skerry.metadata.store.Directories;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/// Checks a replica's Raft log and vote files before its Raft node starts.
final class RaftFiles {
  /// The file in which JRaft persists the term and vote.
  private static final String VOTE_FILE = "raft_meta";

  private RaftFiles() {}

  /// Rejects a replica that has applied entries but has lost its log or vote. It would otherwise
  /// participate in Raft as if it were new.
  ///
  /// @throws StoreRefusedException if a file is missing or unreadable; nothing is modified
  static void require(Path directory, MetadataStore store) {
    boolean fresh = store.appliedIndex() == 0;
    if (!fresh && !Files.isDirectory(directory.resolve(NodeTuning.LOG))) {
      throw new StoreRefusedException(
          "metadata state in " + directory + " is missing its Raft log",
          StoreRefusedException.RESYNC);
    }
    requireVote(directory, fresh);
  }

  /// Returns when a replica's log was last written.
  static Instant logModifiedAt(Path directory) throws IOException {
    // File.lastModified tolerates a segment that is deleted concurrently.
    return Instant.ofEpochMilli(
        Directories.list(directory.resolve(NodeTuning.LOG)).stream()
            .mapToLong(file -> file.toFile().lastModified())
            .max()
            .orElse(0));
  }

  static void requireVote(Path directory, boolean fresh) {
    Path vote = directory.resolve(NodeTuning.VOTE).resolve(VOTE_FILE);
    if (Files.exists(vote)) {
      requireReadable(vote);
    } else if (!fresh) {
      throw new StoreRefusedException(
          "metadata state in " + directory + " is missing its Raft vote file " + vote,
          StoreRefusedException.RESYNC);
    }
  }

  /// Writes an empty vote, which JRaft would not do until the first election. A replica that is
  /// killed before then must not appear to have lost its vote.
  static void writeFirstVote(Path directory, long term) throws IOException {
    Path dir = directory.resolve(NodeTuning.VOTE);
    Files.createDirectories(dir);
    LocalStorageOutter.StablePBMeta vote =
        LocalStorageOutter.StablePBMeta.newBuilder()
            .setTerm(term)
            .setVotedfor(PeerId.emptyPeer().toString())
            .build();
    String file = dir.resolve(VOTE_FILE).toString();
    if (!new ProtoBufFile(file).save(vote, /* sync= */ true)) {
      throw new IOException(file + " cannot be written");
    }
  }

  private static void requireReadable(Path vote) {
    try {
      new ProtoBufFile(vote.toString()).load();
    } catch (IOException | RuntimeException e) {
      throw new StoreRefusedException(
          "Raft vote file " + vote + " is corrupt", StoreRefusedException.RESYNC, e);
    }
  }
}
