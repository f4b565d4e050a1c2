package io.skerry.metadata.leader;

import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.cluster.PurgeNode;
import io.skerry.metadata.command.deletion.ImportDeletedNamespaces;
import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.ExpireSession;
import io.skerry.metadata.coordination.delegation.WriteRecalls;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.maintenance.erasure.TranscodeBacklog;
import io.skerry.metadata.maintenance.gc.BackupExpiry;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.query.UnauthorizedLocks;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Role;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Background tasks of a metadata group leader: expires sessions, imports the cluster map and
/// namespaces from the root group, and sweeps chunks for joining and leaving placement group
/// members.
public final class GroupLeaderTasks {
  private static final Logger LOG = LoggerFactory.getLogger(GroupLeaderTasks.class);
  private static final int PURGE_PAGE_ROWS = 4_000;

  /// Maximum number of steps per run, so that other tasks are not starved.
  private static final int MAX_STEPS = 64;

  /// Limits a quota scan to 16,000 inodes per second and namespace.
  private static final int QUOTA_SCAN_STEPS = 32;

  private static final int QUOTA_SCAN_ROWS = 500;

  /// Number of chunks examined per sweep step.
  private static final int SWEEP_CHUNKS = 2_048;

  /// The sweep schedules no more replicas for a node whose backlog has reached this size.
  private static final int MAX_MISSING_REPLICAS = 20_000;

  private static final long PASS_DELAY_NANOS = 2_000_000_000L;

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final SessionLeases leases;
  private final InstantSource clock;
  private final BackupExpiry backups;
  private final TranscodeBacklog transcode = new TranscodeBacklog();

  /// The deleted users that are known to have no sessions.
  private Map<String, Long> sweptUsers = Map.of();

  private long sweptAtNanos = System.nanoTime();
  private long passDelayNanos;

  /// Latest applied index at which no sweep was needed.
  private long sweepIdleIndex = -1;

  public GroupLeaderTasks(
      GroupReplica replica, RootGroupCache rootCache, SessionLeases leases, InstantSource clock) {
    this.replica = replica;
    this.rootCache = rootCache;
    this.leases = leases;
    this.clock = clock;
    this.backups = new BackupExpiry(replica, rootCache, clock);
  }

  /// Releases the locks of sessions whose lease has expired, and ends them after the grace period.
  void expireSessions() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    WriteRecalls recalls = leases.writeRecalls(replica.term());
    recalls.tracked().stream()
        .filter(id -> replica.readApplied(id::find).isEmpty())
        .forEach(recalls::onEnded);
    List<Session> expired = replica.readApplied(view -> leases.expired(replica.term(), view));
    for (Session session : expired) {
      SessionLeases.Expiry due = leases.tryExpire(session);
      if (due == SessionLeases.Expiry.NONE) {
        continue; // renewed in the meantime
      }
      LOG.atInfo()
          .addKeyValue("group", replica.group())
          .addKeyValue("session", session.id())
          .addKeyValue("principal", session.principal())
          .log(due == SessionLeases.Expiry.END ? "session expired" : "session lease expired");
      if (due == SessionLeases.Expiry.END) {
        endSession(session.id());
      } else if (ServiceCommands.submit(replica, new ExpireSession(session.id())).ids().get(0)
          == 0) {
        leases.onReleased(session.id());
      }
    }
  }

  /// Blocks renewal of sessions that hold locks their user's role no longer permits.
  void revokeUnauthorizedSessions() {
    if (!replica.isLeader() || !rootCache.isFresh()) {
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    String userPrefix = Role.USER.label() + '/';
    Map<Integer, Namespace> namespaces =
        snapshot.namespaces().stream()
            .collect(Collectors.toMap(Namespace::id, Function.identity()));
    UnauthorizedLocks query =
        new UnauthorizedLocks(
            principal ->
                principal.startsWith(userPrefix)
                    ? snapshot.accounts().user(principal.substring(userPrefix.length()))
                    : Optional.empty(),
            id -> Optional.ofNullable(namespaces.get(id)),
            caller -> snapshot.withHomes(caller, caller.uid()));
    try (View view = replica.appliedView()) {
      for (long session : query.execute(view)) {
        if (leases.revoke(session)) {
          LOG.atInfo()
              .addKeyValue("group", replica.group())
              .addKeyValue("session", session)
              .log(
                  "session renewal blocked: it holds locks that the user's role no longer permits");
        }
      }
    }
  }

  /// Ends the sessions of deleted users, so that a new user of the same name cannot resume them.
  void endSessionsOfDeletedUsers()
      throws InterruptedException, ExecutionException, TimeoutException {
    Map<String, Long> deleted = rootCache.current().accounts().deletedUsers();
    if (!replica.isLeader() || deleted.equals(sweptUsers)) {
      return;
    }
    boolean pending = false;
    for (Session session : replica.readApplied(view -> view.scanAll(Session.all()))) {
      if (isOfDeletedUser(session, deleted)) {
        pending = true;
        var _ = leases.revoke(session.id());
        if (session.locks() == 0) { // the holder of a lock relies on it until its lease expires
          endSession(session.id());
        }
      }
    }
    sweptUsers = pending ? sweptUsers : deleted;
  }

  private boolean isOfDeletedUser(Session session, Map<String, Long> deleted) {
    String name = session.owner().substring(session.owner().indexOf('/') + 1);
    Long deletedAt = deleted.get(name);
    return deletedAt != null
        && !session.owner().startsWith(Role.WORKER.label() + '/')
        && (session.openedAtMillis() <= deletedAt
            || rootCache.current().accounts().user(name).isEmpty());
  }

  private void endSession(long session)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0; step < MAX_STEPS && replica.isLeader(); step++) {
      EndSession command = new EndSession(Caller.SERVICE, session, clock.millis());
      if (ServiceCommands.submit(replica, command).ids().get(0) == 0) {
        return;
      }
    }
  }

  /// Imports changes from the root group into this group's log.
  void importFromRoot() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    if (snapshot.cluster().isPresent()) {
      importClusterMap(snapshot, snapshot.cluster().get());
      backups.importBackups(snapshot);
    }
  }

  private void importClusterMap(RootGroupSnapshot snapshot, ClusterIdentity cluster)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<Namespace> changed;
    try (View view = replica.appliedView()) {
      changed = changedNamespaces(snapshot, view);
      long importedVersion =
          view.get(MapVersion.singletonKey()).map(MapVersion::version).orElse(0L);
      // The local root group replica may lag behind what this group has already imported.
      if (importedVersion > snapshot.topology().mapVersion()
          || (changed.isEmpty() && importedVersion == snapshot.topology().mapVersion())) {
        return;
      }
    }
    importDeletedNamespaces(snapshot);
    ServiceCommands.submit(
        replica,
        new ImportClusterMap(
            EpochNanos.now(clock),
            replica.group(),
            cluster,
            snapshot.topology().mapVersion(),
            snapshot.topology().nodesIncludingRemoved(),
            snapshot.topology().placementGroups(),
            changed));
  }

  /// Must precede the import of a namespace that reuses a name.
  private void importDeletedNamespaces(RootGroupSnapshot snapshot)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<DeletedNamespace> missing =
        replica.readApplied(view ->
            snapshot.deletedNamespaces().stream()
                .filter(row -> view.get(row.key()).isEmpty())
                .toList());
    if (!missing.isEmpty()) {
      ServiceCommands.submit(replica, new ImportDeletedNamespaces(EpochNanos.now(clock), missing));
    }
  }

  /// Computes the usage of large directories that were given a quota for the first time.
  void quotaScan() throws InterruptedException, ExecutionException, TimeoutException {
    for (Namespace namespace : rootCache.current().namespaces()) {
      for (int step = 0; step < QUOTA_SCAN_STEPS && isQuotaScanPending(namespace); step++) {
        ServiceCommands.submit(replica, new QuotaScanStep(namespace.id(), QUOTA_SCAN_ROWS));
      }
    }
  }

  private boolean isQuotaScanPending(Namespace namespace) {
    if (namespace.group() != replica.group() || !replica.isLeader()) {
      return false;
    }
    return replica.readApplied(view -> QuotaScanWalk.scannedDirectory(view, namespace.id()) != 0);
  }

  /// Records the bytes left to transcode, and completes the transcode when none remain.
  void recordTranscodeProgress() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader() || rootCache.isPaused(Job.ERASURE_CODING)) {
      transcode.reset();
      return;
    }
    List<RecordTranscodeProgress> updates = replica.readApplied(transcode::step);
    for (RecordTranscodeProgress update : updates) {
      if (ServiceCommands.submit(replica, update).ids().get(0) == 1 && update.bytesLeft() == 0) {
        LOG.atInfo()
            .addKeyValue("namespace", update.transcode().namespace())
            .log("transcode completed");
      }
    }
  }

  BackupExpiry backups() {
    return backups;
  }

  /// Sweeps chunks for joining and leaving placement group members. Backs off while nodes have a
  /// full fetch backlog, and between passes that leave work unfinished.
  void sweep() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader() || System.nanoTime() - sweptAtNanos < passDelayNanos || !isSweepDue()) {
      return;
    }
    for (int step = 0; step < MAX_STEPS && replica.isLeader(); step++) {
      SweepStep command = new SweepStep(clock.millis(), SWEEP_CHUNKS, throttledSweeps());
      boolean passEnded = ServiceCommands.submit(replica, command).ids().get(0) == 0;
      if (passEnded) {
        sweptAtNanos = System.nanoTime();
        passDelayNanos = isSweepDue() ? PASS_DELAY_NANOS : 0;
        return;
      }
    }
  }

  private boolean isSweepDue() {
    if (replica.appliedIndex() == sweepIdleIndex) {
      return false;
    }
    try (View view = replica.appliedView()) {
      boolean due =
          SweepStep.isDue(
              view.scan(PlacementGroup.all(), Integer.MAX_VALUE),
              view.scan(Sweep.all(), Integer.MAX_VALUE));
      if (!due) {
        sweepIdleIndex = view.index();
      }
      return due;
    }
  }

  private List<RowKey<Sweep>> throttledSweeps() {
    return replica.readApplied(view -> SweepStep.busy(view, MAX_MISSING_REPLICAS));
  }

  /// Drops the missing replicas and pending deletions of removed nodes.
  void purgeRemovedNodes() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    for (Node node : removedNodes()) {
      for (int step = 0; step < MAX_STEPS && hasTasks(node); step++) {
        ServiceCommands.submit(replica, new PurgeNode(node.id(), PURGE_PAGE_ROWS));
      }
    }
  }

  private List<Node> removedNodes() {
    return replica.readApplied(view -> view.scan(Node.all(), Integer.MAX_VALUE)).stream()
        .filter(node -> node.adminState() == Node.AdminState.REMOVED)
        .toList();
  }

  private boolean hasTasks(Node node) {
    return replica.readApplied(view -> !view.scan(MemberBacklog.of(node.id()), 1).isEmpty());
  }

  private List<Namespace> changedNamespaces(RootGroupSnapshot snapshot, View view) {
    return snapshot.namespaces().stream()
        .filter(row -> row.group() == replica.group() && !Namespaces.isDeleted(view, row.id()))
        .filter(row -> view.get(Namespace.key(row.id())).filter(row::equals).isEmpty())
        .toList();
  }
}
