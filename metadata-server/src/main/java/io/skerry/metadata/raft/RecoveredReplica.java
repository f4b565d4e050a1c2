package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.raft.log.RaftLogStorage;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.transport.metrics.LatencyHistogram;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state of a stopped replica, rebuilt for quorum-loss recovery from its store and its entire
/// log. Uncommitted entries are included, because they may have been acknowledged and each is
/// consistent with its predecessors. Works on a copy, so that the replica can still rejoin if its
/// group regains a quorum (ADR 0026).
public final class RecoveredReplica implements AutoCloseable {
  /// Orders by last term, then last index, as Raft's election restriction does.
  private static final Comparator<RecoveredReplica> NEWEST_LAST =
      Comparator.<RecoveredReplica>comparingLong(replica -> replica.term)
          .thenComparingLong(replica -> replica.index);

  private final Path source;
  private final GroupIdentity identity;
  private final MetadataStore state;
  private Optional<String> logError = Optional.empty();
  private long term;
  private long index;

  /// The highest index known to be committed.
  private long committed;

  private RecoveredReplica(Path source, GroupIdentity identity, MetadataStore state) {
    this.source = source;
    this.identity = identity;
    this.state = state;
  }

  /// Returns the most up-to-date replica. The last term of a replica with a corrupt log is unknown,
  /// but a replica that ends before its applied index is never chosen over it.
  public static RecoveredReplica newest(List<RecoveredReplica> all) {
    long committed = all.stream().mapToLong(replica -> replica.committed).max().orElseThrow();
    return all.stream()
        .filter(replica -> Math.max(replica.index, replica.committed) >= committed)
        .max(NEWEST_LAST)
        .orElseThrow();
  }

  /// Creates an empty replica for a group that has no surviving data.
  public static RecoveredReplica empty(Path scratch, GroupIdentity identity) {
    return new RecoveredReplica(scratch, identity, MetadataStore.open(scratch, identity));
  }

  /// @param source the group's directory on one server
  /// @param scratch a copy of `source`, which will be modified
  /// @throws IOException if the store is missing or corrupt
  public static RecoveredReplica read(Path source, Path scratch) throws IOException {
    ProtobufMsgFactory.load();
    try {
      Path rows = scratch.resolve(GroupStateMachine.STATE);
      GroupIdentity identity = MetadataStore.identity(rows);
      RecoveredReplica replica =
          new RecoveredReplica(source, identity, MetadataStore.open(rows, identity));
      boolean read = false;
      try {
        replica.loadSnapshot(scratch.resolve(NodeTuning.SNAPSHOT));
        replica.committed = replica.state.appliedIndex();
        replica.replayLog(scratch.resolve(NodeTuning.LOG));
        read = true;
        return replica;
      } finally {
        if (!read) {
          replica.close();
        }
      }
    } catch (StoreRefusedException e) {
      // The remedy assumes that the server still has peers.
      throw new IOException(e.problem(), e);
    } catch (CodecException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void loadSnapshot(Path directory) throws IOException {
    LocalSnapshotStorage storage =
        new LocalSnapshotStorage(directory.toString(), "", new RaftOptions());
    if (!storage.init(null)) {
      throw new IOException("cannot read the Raft snapshots");
    }
    try (SnapshotReader newest = storage.open()) {
      if (newest != null) {
        state.load(Path.of(newest.getPath(), GroupStateMachine.STATE));
        term = newest.load().getLastIncludedTerm();
        index = newest.load().getLastIncludedIndex();
      }
    }
  }

  private void replayLog(Path directory) {
    LogStorageOptions options = new LogStorageOptions();
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(new DefaultJRaftServiceFactory().createLogEntryCodecFactory());
    RaftLogStorage log = new RaftLogStorage(directory, _ -> {}, new LatencyHistogram());
    try {
      if (!Files.isDirectory(directory) || !log.init(options)) {
        throw new IOException("the Raft log is missing or corrupt");
      }
      LogEntry snapshotEntry = log.getEntry(index);
      if (snapshotEntry != null && snapshotEntry.getId().getTerm() != term) {
        return; // the log was superseded by a snapshot from the leader
      }
      while (index < log.getLastLogIndex()) {
        replay(log.getEntry(index + 1));
      }
    } catch (IOException | LogEntryCorruptedException e) {
      logError = Optional.of(source + ": " + e.getMessage());
      index = Math.max(index, state.appliedIndex());
    } finally {
      log.shutdown();
    }
  }

  private void replay(@Nullable LogEntry entry) throws IOException {
    if (entry == null) {
      throw new IOException("the Raft log is corrupt after entry " + index);
    }
    index++;
    term = entry.getId().getTerm();
    if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
      state.commit(index, LogEntryCodec.decode(entry.getData()).changes());
    }
  }

  /// Returns the error that prevented replay of the whole log, if any.
  public Optional<String> logError() {
    return logError;
  }

  public GroupIdentity identity() {
    return identity;
  }

  /// Returns a view of the recovered rows. The caller closes it.
  public View rows() {
    return state.view();
  }

  /// Applies changes to the working copy.
  public void apply(List<Change> changes) {
    ByteBuffer entry = ByteBuffer.wrap(LogEntryCodec.encode(identity, changes));
    state.commit(state.appliedIndex() + 1, LogEntryCodec.decode(entry).changes());
  }

  /// Describes the replica's origin and log position for the operator.
  public String describe() throws IOException {
    Instant lastModified = RaftFiles.logModifiedAt(source);
    return "%s, up to entry %d of term %d, last modified %s"
        .formatted(source, index, term, lastModified.truncatedTo(ChronoUnit.SECONDS));
  }

  @Override
  public void close() {
    state.close();
  }
}
