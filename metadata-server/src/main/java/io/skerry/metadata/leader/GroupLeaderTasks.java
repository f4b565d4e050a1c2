package io.skerry.metadata.leader;

import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.cluster.PurgeNode;
import io.skerry.metadata.command.erasure.RecordTranscodeProgress;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.maintenance.erasure.TranscodeBacklog;
import io.skerry.metadata.maintenance.gc.BackupExpiry;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.query.UnauthorizedLocks;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.proto.types.Role;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private static final int FORGOTTEN_ROWS = 4_000;

  /// Maximum number of steps per run, so that other tasks are not starved.
  private static final int MAX_STEPS = 64;

  /// Limits a quota scan to 16,000 inodes per second and namespace.
  private static final int QUOTA_SCAN_STEPS = 32;

  private static final int QUOTA_SCAN_ROWS = 500;

  /// Number of chunks examined per sweep step.
  private static final int SWEEP_CHUNKS = 4_096;

  /// The sweep schedules no more replicas for a node whose backlog has reached this size.
  private static final int MAX_MISSING_REPLICAS = 20_000;

  private static final long PASS_PAUSE_NANOS = 2_000_000_000L;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final GroupReplica replica;
  private final RootGroupCache directory;
  private final SessionLeases leases;
  private final InstantSource clock;
  private final BackupExpiry backups;
  private final TranscodeBacklog transcode = new TranscodeBacklog();
  private final Set<Integer> forgotten = new HashSet<>();

  /// Last garbage row scanned, per removed node.
  private final Map<Integer, RowKey<Garbage>> forgottenUpTo = new HashMap<>();

  /// Removed nodes for which the current pass found rows. They need another pass, because rows may
  /// have been added behind the cursor.
  private final Set<Integer> foundInPass = new HashSet<>();

  private long sweptAtNanos = System.nanoTime();
  private long passPauseNanos;

  /// Latest applied index at which no sweep was needed.
  private long restingIndex = -1;

  public GroupLeaderTasks(
      GroupReplica replica, RootGroupCache directory, SessionLeases leases, InstantSource clock) {
    this.replica = replica;
    this.directory = directory;
    this.leases = leases;
    this.clock = clock;
    this.backups = new BackupExpiry(replica, directory, clock);
  }

  /// Ends the sessions whose lease has expired.
  void expireSessions() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      return;
    }
    List<Session> expired;
    try (View view = replica.appliedView()) {
      expired = leases.expired(replica.term(), view);
    }
    for (Session session : expired) {
      if (!leases.ends(session)) {
        continue; // renewed in the meantime
      }
      LOG.atInfo()
          .addKeyValue("group", replica.group())
          .addKeyValue("session", session.id())
          .addKeyValue("principal", session.principal())
          .log("session expired");
      end(session.id());
    }
  }

  /// Blocks renewal of sessions that hold locks their user's role no longer permits.
  void dismissForfeited() {
    if (!replica.leading() || !directory.fresh()) {
      return;
    }
    RootGroupSnapshot rows = directory.current();
    String users = Role.USER.word() + '/';
    Map<Integer, Namespace> namespaces =
        rows.namespaces().stream().collect(Collectors.toMap(Namespace::id, Function.identity()));
    UnauthorizedLocks query =
        new UnauthorizedLocks(
            principal ->
                principal.startsWith(users)
                    ? rows.user(principal.substring(users.length()))
                    : Optional.empty(),
            id -> Optional.ofNullable(namespaces.get(id)));
    try (View view = replica.appliedView()) {
      for (long session : query.answer(view)) {
        if (leases.dismiss(session)) {
          LOG.atInfo()
              .addKeyValue("group", replica.group())
              .addKeyValue("session", session)
              .log("session renewal blocked: it holds locks that the user's role no longer permits");
        }
      }
    }
  }

  private void end(long session) throws InterruptedException, ExecutionException, TimeoutException {
    for (int step = 0; step < MAX_STEPS && replica.leading(); step++) {
      EndSession command = new EndSession(Caller.SERVICE, session, clock.millis());
      if (ServiceCommands.submit(replica, command).ids().get(0) == 0) {
        return;
      }
    }
  }

  /// Imports changes from the root group into this group's log.
  void adopt() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      return;
    }
    RootGroupSnapshot rows = directory.current();
    if (rows.cluster().isPresent()) {
      adoptMap(rows, rows.cluster().get());
      backups.adopt(rows);
    }
  }

  private void adoptMap(RootGroupSnapshot rows, ClusterIdentity cluster)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<Namespace> changed;
    try (View view = replica.appliedView()) {
      changed = changedNamespaces(rows, view);
      long adopted = view.get(MapVersion.only()).map(MapVersion::version).orElse(0L);
      // The local root group replica may lag behind what this group has already imported.
      if (adopted > rows.mapVersion() || (changed.isEmpty() && adopted == rows.mapVersion())) {
        return;
      }
    }
    ServiceCommands.submit(
        replica,
        new ImportClusterMap(
            nowNanos(),
            replica.group(),
            cluster,
            rows.mapVersion(),
            rows.nodesEver(),
            rows.placementGroups(),
            changed));
  }

  /// Computes the usage of large directories that were given a quota for the first time.
  void quotaScan() throws InterruptedException, ExecutionException, TimeoutException {
    for (Namespace namespace : directory.current().namespaces()) {
      for (int step = 0; step < QUOTA_SCAN_STEPS && counting(namespace); step++) {
        ServiceCommands.submit(replica, new QuotaScanStep(namespace.id(), QUOTA_SCAN_ROWS));
      }
    }
  }

  private boolean counting(Namespace namespace) {
    if (namespace.group() != replica.group() || !replica.leading()) {
      return false;
    }
    try (View view = replica.appliedView()) {
      return QuotaScanWalk.scannedDirectory(view, namespace.id()) != 0;
    }
  }

  /// Records the bytes left to transcode, and completes the transcode when none remain.
  void countTranscode() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading() || directory.paused(Job.CODING)) {
      transcode.forget();
      return;
    }
    List<RecordTranscodeProgress> news;
    try (View view = replica.appliedView()) {
      news = transcode.step(view);
    }
    for (RecordTranscodeProgress note : news) {
      if (ServiceCommands.submit(replica, note).ids().get(0) == 1 && note.bytesLeft() == 0) {
        LOG.atInfo().addKeyValue("namespace", note.counted().namespace()).log("transcode completed");
      }
    }
  }

  BackupExpiry backups() {
    return backups;
  }

  /// Sweeps chunks for joining and leaving placement group members. Backs off while nodes have a
  /// full fetch backlog, and between passes that leave work unfinished.
  void sweep() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading() || System.nanoTime() - sweptAtNanos < passPauseNanos || !sweepDue()) {
      return;
    }
    for (int step = 0; step < MAX_STEPS && replica.leading(); step++) {
      SweepStep command = new SweepStep(clock.millis(), SWEEP_CHUNKS, busy());
      boolean passEnded = ServiceCommands.submit(replica, command).ids().get(0) == 0;
      if (passEnded) {
        sweptAtNanos = System.nanoTime();
        passPauseNanos = sweepDue() ? PASS_PAUSE_NANOS : 0;
        return;
      }
    }
  }

  private boolean sweepDue() {
    if (replica.appliedIndex() == restingIndex) {
      return false;
    }
    try (View view = replica.appliedView()) {
      boolean due =
          SweepStep.due(
              view.scan(PlacementGroup.all(), Integer.MAX_VALUE),
              view.scan(Sweep.all(), Integer.MAX_VALUE));
      if (!due) {
        restingIndex = view.index();
      }
      return due;
    }
  }

  private List<RowKey<Sweep>> busy() {
    try (View view = replica.appliedView()) {
      return SweepStep.busy(view, MAX_MISSING_REPLICAS);
    }
  }

  /// Drops the missing replicas and pending deletions of removed nodes.
  void forgetRemoved() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.leading()) {
      return;
    }
    for (Node node : removedNodes()) {
      if (!forgotten.contains(node.id()) && forget(node.id())) {
        forgotten.add(node.id());
      }
    }
  }

  private List<Node> removedNodes() {
    try (View view = replica.appliedView()) {
      return view.scan(Node.all(), Integer.MAX_VALUE).stream()
          .filter(node -> node.duty() == Node.Duty.REMOVED)
          .toList();
    }
  }

  /// Returns true once a full pass finds nothing for the node. There may be millions of garbage
  /// rows, so each call scans a limited number of pages.
  private boolean forget(int node)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (int pages = 0; pages < MAX_STEPS; pages++) {
      RowRange<Garbage> all = Garbage.all();
      RowRange<Garbage> rest =
          Optional.ofNullable(forgottenUpTo.get(node)).map(all::after).orElse(all);
      List<Garbage> page;
      boolean owes;
      try (View view = replica.appliedView()) {
        owes = !view.scan(MissingReplica.of(node), 1).isEmpty();
        page = view.scan(rest, FORGOTTEN_ROWS);
      }
      List<Garbage> garbage = page.stream().filter(row -> row.nodes().contains(node)).toList();
      if (owes || !garbage.isEmpty()) {
        ServiceCommands.submit(replica, new PurgeNode(node, garbage, FORGOTTEN_ROWS));
        foundInPass.add(node);
      }
      if (page.size() == FORGOTTEN_ROWS) {
        forgottenUpTo.put(node, page.get(page.size() - 1).key());
        continue;
      }
      forgottenUpTo.remove(node);
      if (!foundInPass.remove(node)) {
        return true;
      }
    }
    return false;
  }

  private List<Namespace> changedNamespaces(RootGroupSnapshot rows, View view) {
    return rows.namespaces().stream()
        .filter(row -> row.group() == replica.group())
        .filter(row -> view.get(Namespace.key(row.id())).filter(row::equals).isEmpty())
        .toList();
  }

  private long nowNanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
