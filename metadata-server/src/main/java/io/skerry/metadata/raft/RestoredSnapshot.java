package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.skerry.metadata.store.MetadataStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Writes a restored store as the initial Raft snapshot of a new group. The log starts after the
/// snapshot, so servers that join later also receive the restored state.
public final class RestoredSnapshot {
  private static final int FIRST_TERM = 1;

  private RestoredSnapshot() {}

  /// Writes the snapshot durably.
  ///
  /// @param directory the group's directory on a server whose replica has never run
  /// @param voters the host:port of each initial voter
  public static void write(Path directory, List<String> voters, MetadataStore state)
      throws IOException {
    Path snapshots = directory.resolve(NodeTuning.SNAPSHOT);
    Files.createDirectories(snapshots);
    RaftOptions durable = new RaftOptions();
    durable.setSyncMeta(true);
    LocalSnapshotStorage storage = new LocalSnapshotStorage(snapshots.toString(), "", durable);
    if (!storage.init(null)) {
      throw new IOException("cannot write a snapshot to " + snapshots);
    }
    try (SnapshotWriter writer = storage.create()) {
      if (writer == null) {
        throw new IOException("cannot write a snapshot to " + snapshots);
      }
      GroupStateMachine.addCheckpoint(writer, state);
      RaftOutter.SnapshotMeta meta =
          RaftOutter.SnapshotMeta.newBuilder()
              .setLastIncludedIndex(state.appliedIndex())
              .setLastIncludedTerm(FIRST_TERM)
              .addAllPeers(voters)
              .build();
      if (!writer.saveMeta(meta)) {
        throw new IOException("cannot save the snapshot metadata");
      }
    }
    storage.shutdown();
    RaftFiles.writeFirstVote(directory, FIRST_TERM);
    if (!Files.isDirectory(snapshots.resolve("snapshot_" + state.appliedIndex()))) {
      throw new IOException("the snapshot in " + snapshots + " was not completed");
    }
  }
}
