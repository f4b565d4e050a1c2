package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.util.Utils;
import io.skerry.daemon.config.Machine;
import io.skerry.metadata.raft.log.RaftLogStorage;
import io.skerry.metadata.raft.transport.TransportOptions;
import java.nio.file.Path;

/// JRaft configuration: durability settings and the memory and thread limits of a metadata group.
public final class NodeTuning {
  static final String LOG = "log";
  static final String VOTE = "vote";
  static final String SNAPSHOT = "snapshot";

  private static final int MAX_ELECTION_DELAY_MILLIS = 300;
  private static final int READ_SCAN_MILLIS = 2_000;

  /// The leader lease lasts half an election timeout, or 2.5 heartbeats, and so tolerates one lost
  /// or late heartbeat.
  private static final int HEARTBEATS_PER_ELECTION = 5;

  private static final int RPC_TIMEOUT_MILLIS = 4_000;

  /// Each snapshot truncates the log up to the previous one, so a snapshot transfer to a follower
  /// must finish within this interval.
  private static final int SNAPSHOT_INTERVAL_SECONDS = 6 * 3_600;

  /// Installing a large snapshot over a high-latency link can take hours.
  private static final int INSTALL_MILLIS = 12 * 60 * 60 * 1_000;

  private static final int MAX_PROCESSORS = 16;
  private static final int RPC_THREADS = 6;
  private static final int DISRUPTOR_EVENTS = 2_048;
  private static final int MAX_INFLIGHT_MESSAGES = 32;
  private static final int APPEND_BUFFER_BYTES = 1 << 20;
  private static final int FILE_BLOCK_BYTES = 1 << 20;

  /// Bounds the heap used by entries that arrive faster than they are applied. Must exceed the
  /// largest uncommitted entry, which can commit only if a new leader's first entry is accepted
  /// after it.
  private static final long MAX_UNAPPLIED_BYTES = CommitLoop.MAX_ENTRY_BYTES + (8L << 20);

  private NodeTuning() {}

  /// Sets JRaft's process-wide properties. Must be called before any other use of JRaft.
  ///
  /// By default JRaft grows its snapshot read buffer in 1 KiB steps, which copies 512 MiB per
  /// block. The step is raised to the block size. A larger step would send more bytes than
  /// requested.
  ///
  /// JRaft's pool of AppendEntries buffers is disabled. It keeps up to 256 buffers per thread and
  /// never shrinks, so the leader's heap would grow each time that a follower catches up.
  public static void prepareProcess() {
    // Several JRaft and gRPC pools grow to one or two threads per processor even when idle.
    String cores = Integer.toString(Math.min(MAX_PROCESSORS, Machine.current().usableCores()));
    System.getProperties().putIfAbsent("jraft.available_processors", cores);
    System.getProperties().putIfAbsent("io.netty.availableProcessors", cores);
    System.setProperty("jraft.byte_buf.size", Integer.toString(FILE_BLOCK_BYTES));
    System.setProperty("jraft.max_collector_size_per_thread", "0");
    if (Utils.RAFT_DATA_BUF_SIZE != FILE_BLOCK_BYTES || Utils.MAX_COLLECTOR_SIZE_PER_THREAD != 0) {
      throw new IllegalStateException("JRaft was used before NodeTuning.prepareProcess()");
    }
  }

  static NodeOptions options(
      GroupSettings settings,
      TransportOptions options,
      GroupStateMachine machine,
      SingleVoterGuard voterGuard,
      RaftLogStorage log) {
    Path directory = settings.directory();
    options.setServiceFactory(new StorageFactory(voterGuard, log));
    options.setFsm(machine);
    options.setInitialConf(
        new Configuration(settings.voters().stream().map(NodeTuning::peer).toList()));
    options.setElectionTimeoutMs(settings.electionTimeoutMillis());
    options.setSnapshotIntervalSecs(SNAPSHOT_INTERVAL_SECONDS);
    options.setLogUri(directory.resolve(LOG).toString());
    options.setRaftMetaUri(directory.resolve(VOTE).toString());
    options.setSnapshotUri(directory.resolve(SNAPSHOT).toString());
    options.setRaftOptions(raftOptions());
    options.setApplyTaskMode(ApplyTaskMode.NonBlocking);
    options.setDisableCli(true);
    options.setEnableMetrics(false);
    options.setSharedTimerPool(true);
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);
    options.setRpcDefaultTimeout(RPC_TIMEOUT_MILLIS);
    options.setRpcInstallSnapshotTimeout(INSTALL_MILLIS);
    options.setRpcProcessorThreadPoolSize(RPC_THREADS);
    return options;
  }

  /// Starts a node, and returns whether that succeeded. JRaft also uses the election delay that is
  /// set at this time as the interval of its scan for reads that wait for a snapshot.
  static boolean init(Node node, NodeOptions options) {
    options.getRaftOptions().setMaxElectionDelayMs(READ_SCAN_MILLIS);
    boolean started = node.init(options);
    options.getRaftOptions().setMaxElectionDelayMs(MAX_ELECTION_DELAY_MILLIS);
    if (started) {
      node.resetElectionTimeoutMs(options.getElectionTimeoutMs()); // restarts the election timer
    }
    return started;
  }

  static PeerId peer(String address) {
    PeerId peer = new PeerId();
    if (!peer.parse(address)) {
      throw new IllegalArgumentException("invalid peer address: " + address);
    }
    return peer;
  }

  private static RaftOptions raftOptions() {
    RaftOptions options = new RaftOptions();
    options.setSync(true);
    options.setSyncMeta(true);
    options.setEnableLogEntryChecksum(false); // the log has its own (ADR 0002)
    options.setElectionHeartbeatFactor(HEARTBEATS_PER_ELECTION);
    options.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    options.setOpenStatistics(false);
    options.setDisruptorBufferSize(DISRUPTOR_EVENTS);
    options.setMaxReplicatorInflightMsgs(MAX_INFLIGHT_MESSAGES);
    options.setMaxAppendBufferSize(APPEND_BUFFER_BYTES);
    options.setMaxLogsInMemoryBytes(MAX_UNAPPLIED_BYTES);
    options.setMaxByteCountPerRpc(FILE_BLOCK_BYTES);
    return options;
  }

  /// Replaces JRaft's default log storage and vote storage.
  private static final class StorageFactory extends DefaultJRaftServiceFactory {
    private final SingleVoterGuard voterGuard;
    private final RaftLogStorage log;

    StorageFactory(SingleVoterGuard voterGuard, RaftLogStorage log) {
      this.voterGuard = voterGuard;
      this.log = log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
      return voterGuard.storage(uri, options);
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
      return log;
    }
  }
}
