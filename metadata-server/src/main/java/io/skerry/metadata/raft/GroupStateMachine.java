package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.skerry.daemon.runtime.ResourceExhaustion;
import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreFailedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft state machine, which writes the row changes of committed entries to the store verbatim.
/// JRaft calls it from a single thread. A failed write stops the replica, which would otherwise
/// diverge.
final class GroupStateMachine extends StateMachineAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);
  static final String STATE = "state";

  private final GroupIdentity identity;
  private final MetadataStore store;
  private final Events events;
  private volatile long snapshotTerm;

  /// Notifications to the rest of the replica. Called on JRaft's apply thread; must not block.
  interface Events {
    /// Called before the changes of the entry at `index` are written to the store.
    void applying(long index, List<EncodedChange> changes);

    /// @param bytes total size of the applied entries
    void applied(long index, long bytes);

    /// Called on a new leader once all entries of earlier terms have been applied.
    void becameLeader(long term);

    void lostLeadership();

    void becameFollower(long term, String leader);

    void votersChanged(List<String> addresses);

    void fatal(Throwable cause);
  }

  GroupStateMachine(GroupIdentity identity, MetadataStore store, Events events) {
    this.identity = identity;
    this.store = store;
    this.events = events;
  }

  @Override
  @SuppressWarnings("CatchingUnchecked") // any failure must stop the replica
  public void onApply(Iterator entries) {
    long bytes = 0;
    long index = 0;
    while (entries.hasNext()) {
      index = entries.getIndex();
      ByteBuffer data = entries.getData();
      bytes += data.remaining();
      Closure done = entries.done();
      try {
        apply(index, data, done);
      } catch (Throwable e) {
        entries.setErrorAndRollback(
            1, new Status(RaftError.ESTATEMACHINE, "entry %d cannot be applied: %s", index, e));
        events.fatal(e);
        return;
      }
      if (done instanceof Proposal proposal) {
        proposal.setAppliedIndex(index);
      }
      if (done != null) {
        done.run(Status.OK());
      }
      entries.next();
    }
    events.applied(index, bytes);
    try {
      store.writeBufferedIfFull();
    } catch (Throwable e) {
      events.fatal(e);
    }
  }

  private void apply(long index, ByteBuffer data, @Nullable Closure done) {
    if (index <= store.appliedIndex()) {
      return; // replayed after a restart, but already in the store
    }
    LogEntryCodec.Entry entry =
        done instanceof Proposal localProposal ? localProposal.entry() : LogEntryCodec.decode(data);
    if (!entry.identity().equals(identity)) {
      throw new IllegalStateException(
          "entry %s belongs to %s, but this replica belongs to %s"
              .formatted(index, entry.identity(), identity));
    }
    events.applying(index, entry.changes());
    store.commit(index, entry.changes());
  }

  /// Reports success only once the checkpoint is durable, because JRaft then truncates the log.
  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    long started = System.nanoTime();
    try {
      addCheckpoint(writer, store);
    } catch (IOException | StoreFailedException e) {
      LOG.error("{}: snapshot failed; the log was not truncated", identity, e);
      // JRaft stops the replica on EIO.
      RaftError code =
          ResourceExhaustion.isOutOfFileDescriptors(e.getMessage())
              ? RaftError.EBUSY
              : RaftError.EIO;
      done.run(new Status(code, "snapshot failed: %s", e));
      return;
    }
    LOG.info(
        "{}: snapshot at index {} in {} ms",
        identity,
        store.appliedIndex(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started));
    done.run(Status.OK());
  }

  /// Writes a durable checkpoint of the store into a snapshot.
  static void addCheckpoint(SnapshotWriter writer, MetadataStore store) throws IOException {
    for (String file : store.checkpoint(Path.of(writer.getPath(), STATE))) {
      if (!writer.addFile(STATE + '/' + file)) {
        throw new IOException("cannot add file to snapshot: " + file);
      }
    }
  }

  @Override
  @SuppressWarnings("CatchingUnchecked")
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      store.load(Path.of(reader.getPath(), STATE));
      snapshotTerm = reader.load().getLastIncludedTerm();
      events.applied(store.appliedIndex(), 0);
      return true;
    } catch (IOException | RuntimeException e) {
      events.fatal(e);
      return false;
    }
  }

  /// Called when the configuration entry that starts the new term is applied. Entries are applied
  /// in order, so the store now contains everything that earlier leaders committed.
  @Override
  public void onLeaderStart(long term) {
    events.becameLeader(term);
  }

  @Override
  public void onLeaderStop(Status status) {
    events.lostLeadership();
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    events.becameFollower(context.getTerm(), context.getLeaderId().getEndpoint().toString());
  }

  @Override
  public void onConfigurationCommitted(Configuration configuration) {
    events.votersChanged(
        configuration.getPeers().stream().map(peer -> peer.getEndpoint().toString()).toList());
  }

  @Override
  public void onError(RaftException failure) {
    // JRaft's own message is only the name of the error type.
    fail(new IOException(identity + ": " + failure.getStatus().getErrorMsg(), failure));
  }

  /// Returns the term of the last snapshot that was loaded, or 0.
  long snapshotTerm() {
    return snapshotTerm;
  }

  /// Stops the replica. May be called from any thread.
  void fail(Throwable failure) {
    events.fatal(failure);
  }
}
