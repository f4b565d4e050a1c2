package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress;
import io.skerry.metadata.maintenance.rekey.NamespaceKeys;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the cluster health report on the root group leader. Each problem states what is wrong,
/// what the cluster does automatically, and what the operator should do.
public final class HealthCheck {

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final HeartbeatTracker heartbeats;
  private final External external;
  private final InstantSource clock;
  private final AsyncSiteReport asyncSites;
  private final RewriteMonitor rewrites;
  private final NodeHealth nodes;
  private final PlacementHealth placement;
  private final MovementTracker progress = new MovementTracker(System::nanoTime);

  public HealthCheck(
      LocalGroups groups,
      RootGroupCache rootCache,
      HeartbeatTracker heartbeats,
      External external,
      InstantSource clock) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.heartbeats = heartbeats;
    this.external = external;
    this.rewrites = new RewriteMonitor(groups, rootCache, clock);
    this.clock = clock;
    this.nodes = new NodeHealth(groups, heartbeats);
    this.placement = new PlacementHealth(groups, heartbeats);
    this.asyncSites = new AsyncSiteReport(groups, clock::millis);
  }

  /// The findings of the tasks that depend on other systems.
  public record External(
      Supplier<Optional<HealthProblem>> backupProblem,
      Supplier<Optional<HealthNotice>> providerWarning,
      Supplier<List<StoreStatus>> ownStores) {}

  /// The result of a health check.
  ///
  /// @param missingReplicas number of replicas that have yet to be created
  /// @param inconsistent number of (placement group, storage node) pairs that differ from the
  ///   metadata
  /// @param activities background work in progress
  /// @param warnings configured lack of redundancy, such as a single replica; does not affect the
  ///   status
  /// @param rewrites the details of the problems with the code `MASS_REWRITE`
  public record Report(
      HealthStatus status,
      List<HealthProblem> problems,
      long missingReplicas,
      long inconsistent,
      List<HealthNotice> activities,
      List<HealthNotice> warnings,
      List<DataMovement> movements,
      SyncJobCounts syncJobs,
      MirrorHealth mirrors,
      DataProtection protection,
      List<StoreHealth> stores,
      List<MassRewrite> rewrites) {
    public Report {
      problems = List.copyOf(problems);
      activities = List.copyOf(activities);
      warnings = List.copyOf(warnings);
    }
  }

  /// Returns the task that finds mass rewrites.
  public RewriteMonitor rewrites() {
    return rewrites;
  }

  /// Samples repair progress. Called periodically, never concurrently.
  public void sampleRepairProgress() {
    RepairReport repair = new RepairReport(groups, rootCache.current(), heartbeats);
    progress.sample(groups.root().isLeader() ? repair.work() : List.of());
  }

  /// Runs all checks against the current state.
  public Report report() {
    RootGroupSnapshot snapshot = rootCache.current();
    List<HealthProblem> problems = new ArrayList<>();
    List<MassRewrite> rewritten = addMassRewrites(problems);
    List<Node> storage = storageNodes(snapshot);
    boolean allHaveLeaders = addServerProblems(snapshot, problems);
    RepairReport repair = new RepairReport(groups, snapshot, heartbeats);
    storage.forEach(node -> nodes.addNodeProblems(snapshot, node, repair, problems));
    problems.addAll(repair.groupProblems());
    long inconsistent = addInconsistencies(snapshot, problems);
    nodes.addWorkerProblems(snapshot, problems);
    CompactionReport compaction = CompactionReport.of(groups.data());
    compaction.problem(snapshot).ifPresent(problems::add);
    Optional<HealthNotice> retention = addBackupProblems(snapshot, storage, problems);
    PauseReport pauses = addPauses(problems);
    MirrorHealth mirrors = MirrorHealth.of(snapshot, groups, clock.millis());
    problems.addAll(mirrors.problems());
    List<NamespaceData> data = NamespaceData.all(snapshot, groups);
    ProtectionReport protection = protectionReport(snapshot, data);
    TieringReport tiering = TieringReport.of(snapshot, data, storeReports(), clock.millis());
    problems.addAll(tiering.problems());
    RelocationReport relocations = new RelocationReport(snapshot, groups);
    Stream<HealthNotice> policies = addPolicyProblems(snapshot, relocations, problems);
    boolean placed = placement.addPlacementProblems(snapshot, storage, problems);
    long missingReplicas = addMissingReplicas(repair, problems);
    SyncJobCounts syncJobs = groups.root().readApplied(it -> SyncJobCounts.of(it, mirrors));
    List<MovementTracker.Work> work = repair.work();
    return new Report(
        status(placed && allHaveLeaders && !isBlocked(repair, tiering), problems),
        problems,
        missingReplicas,
        inconsistent,
        Stream.of(
                policies,
                pauses.activities().stream(),
                syncActivities(snapshot, syncJobs, mirrors),
                tiering.activities().stream(),
                progress.describe(work).stream().filter(it -> isWorthShowing(it, problems)),
                placementActivities(snapshot, repair),
                backgroundActivities(snapshot, retention, compaction))
            .flatMap(lines -> lines)
            .toList(),
        warnings(snapshot, protection, mirrors),
        Stream.concat(work.stream().map(progress::movement), relocations.movements()).toList(),
        syncJobs,
        mirrors,
        protection.protection(),
        tiering.stores(),
        rewritten);
  }

  private List<MassRewrite> addMassRewrites(List<HealthProblem> problems) {
    List<MassRewrite> rewritten = rewrites.alerts();
    rewritten.forEach(it -> problems.add(it.anonymousProblem()));
    return rewritten;
  }

  private long addMissingReplicas(RepairReport repair, List<HealthProblem> problems) {
    return new MissingReplicaReport(groups, rootCache.current(), clock.millis())
        .addProblem(repair, problems);
  }

  private PauseReport addPauses(List<HealthProblem> problems) {
    PauseReport pauses = PauseReport.of(rootCache);
    problems.addAll(pauses.problems());
    return pauses;
  }

  /// Spreading chunks onto a new disk is the only work with a progress line that is not a problem.
  private static boolean isWorthShowing(HealthNotice progress, List<HealthProblem> problems) {
    return !problems.isEmpty() || progress.code() == NoticeCode.DISK_PROGRESS;
  }

  private Stream<HealthNotice> addPolicyProblems(
      RootGroupSnapshot snapshot, RelocationReport relocations, List<HealthProblem> problems) {
    List<HealthNotice> guarantees = placement.addSiteGuarantees(snapshot, problems);
    problems.addAll(relocations.problems());
    return Stream.concat(guarantees.stream(), relocations.activities());
  }

  private static Stream<HealthNotice> syncActivities(
      RootGroupSnapshot snapshot, SyncJobCounts syncJobs, MirrorHealth mirrors) {
    return Stream.of(
            syncJobs.note().stream(),
            mirrors.activities().stream(),
            mirrors.unlinked(snapshot).stream())
        .flatMap(lines -> lines);
  }

  private boolean isBlocked(RepairReport repair, TieringReport tiering) {
    return ServerHealth.allFull(heartbeats.voters())
        || repair.hasUnavailableGroup()
        || tiering.blocksReads();
  }

  private Stream<HealthNotice> placementActivities(
      RootGroupSnapshot snapshot, RepairReport repair) {
    return Stream.of(
            repair.describeRebalance(progress).stream(),
            repair.describeBlockingWriters().stream(),
            RepairReport.describePoorSpread(snapshot).stream())
        .flatMap(lines -> lines);
  }

  private static HealthStatus status(boolean available, List<HealthProblem> problems) {
    if (!available) {
      return HealthStatus.FAILED;
    }
    return problems.isEmpty() ? HealthStatus.OK : HealthStatus.DEGRADED;
  }

  private static List<Node> storageNodes(RootGroupSnapshot snapshot) {
    return snapshot.topology().nodes().stream()
        .filter(node -> node.role() == Role.STORAGE)
        .toList();
  }

  /// Returns what would be lost with the cluster, from the local replicas. Needs no leader.
  public DataProtection protection() {
    RootGroupSnapshot snapshot = rootCache.current();
    return protectionReport(snapshot, NamespaceData.all(snapshot, groups)).protection();
  }

  private ProtectionReport protectionReport(RootGroupSnapshot snapshot, List<NamespaceData> data) {
    long interval = groups.root().readApplied(it -> it.counter(Counter.Kind.BACKUP_INTERVAL, 0));
    Set<Integer> onOwnDisk =
        Stream.concat(Stream.of(external.ownStores().get()), storeReports().values().stream())
            .flatMap(List::stream)
            .filter(StoreStatus::onOwnDisk)
            .map(StoreStatus::store)
            .collect(Collectors.toSet());
    return new ProtectionReport(
        snapshot, data, onOwnDisk, Duration.ofSeconds(interval), clock.instant());
  }

  private Map<Subject, List<StoreStatus>> storeReports() {
    Map<Subject, List<StoreStatus>> reports = new HashMap<>();
    heartbeats
        .stores()
        .byServer()
        .forEach((principal, stores) -> {
          String[] parts = principal.split("/", 2);
          reports.put(Subject.server(Role.parse(parts[0]).orElseThrow(), parts[1]), stores);
        });
    return reports;
  }

  /// Returns whether every data group has a leader.
  private boolean addServerProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    new PeerHealth(groups, heartbeats).addProblems(snapshot, problems);
    new KeyHealth(snapshot).addProblems(heartbeats.voters(), problems);
    addCaProblem(snapshot, problems);
    problems.addAll(RollbackReport.problems(snapshot, groups));
    boolean allHaveLeaders = new GroupHealth(groups, heartbeats).addProblems(snapshot, problems);
    new ServerHealth(heartbeats).addProblems(snapshot.topology().nodes(), problems);
    problems.addAll(new DiskHealth(groups, snapshot, heartbeats).problems());
    return allHaveLeaders;
  }

  private void addCaProblem(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    new CaRotationProgress(groups.root(), snapshot, heartbeats)
        .problem(clock.millis())
        .ifPresent(problems::add);
  }

  /// Returns a description of the data that backups retain, if any.
  private Optional<HealthNotice> addBackupProblems(
      RootGroupSnapshot snapshot, List<Node> storage, List<HealthProblem> problems) {
    external.backupProblem().get().ifPresent(problems::add);
    BackupReport.restoreProblem(snapshot).ifPresent(problems::add);
    Optional<HealthNotice> retention = BackupReport.describeRetention(snapshot, groups.data());
    retention
        .filter(it -> storage.stream().anyMatch(nodes::isLowOnSpace))
        .map(BackupReport::lowSpaceProblem)
        .ifPresent(problems::add);
    return retention;
  }

  private Stream<HealthNotice> backgroundActivities(
      RootGroupSnapshot snapshot, Optional<HealthNotice> retention, CompactionReport compaction) {
    return Stream.of(
            new ErasureCodingReport(snapshot).activities().stream(),
            asyncSites.activities(snapshot),
            retention.stream(),
            CaRotationProgress.activity(snapshot).stream(),
            compaction.activity().stream(),
            NamespaceActivityReport.of(snapshot, groups.data(), clock.instant())
                .activities()
                .stream(),
            snapshot.credentials().unregisteredTokens().stream()
                .map(NodeHealth::describeUnregistered)
                .distinct(),
            NamespaceKeys.activities(snapshot, groups).stream())
        .flatMap(lines -> lines);
  }

  private List<HealthNotice> warnings(
      RootGroupSnapshot snapshot, ProtectionReport protection, MirrorHealth mirrors) {
    List<HealthNotice> warnings = new ArrayList<>();
    protection.warning().ifPresent(warnings::add);
    warnings.addAll(mirrors.importWarnings(snapshot));
    external.providerWarning().get().ifPresent(warnings::add);
    ImportedProviderReport.warning(snapshot, groups).ifPresent(warnings::add);
    if (snapshot.cluster().isPresent() && snapshot.formatLevel() < FormatLevel.NEWEST) {
      warnings.add(
          new HealthNotice(
              NoticeCode.UPGRADE_NOT_FINALIZED,
              Subject.CLUSTER,
              "the upgrade is not finalized, so shares cannot be changed and the new protections"
                  + " are off; once all servers are upgraded, run: skerry --as admin upgrade"
                  + " --finalize"));
    }
    if (groups.root().voters().size() == 1) {
      warnings.add(
          new HealthNotice(
              NoticeCode.SINGLE_METADATA_REPLICA,
              Subject.of(Subject.Kind.METADATA_SERVERS),
              "metadata has one replica; add two metadata servers to survive the loss of one"));
    }
    warnings.addAll(new SingleReplicaReport(snapshot.namespaces()).warnings());
    List<List<String>> voters = groups.all().stream().map(GroupReplica::voters).toList();
    warnings.addAll(new SiteLossReport(snapshot, voters).warnings());
    asyncSites.warnings(snapshot).forEach(warnings::add);
    return warnings;
  }

  private long addInconsistencies(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    return RepairState.of(
        groups.data(),
        repairState ->
            new InconsistencyReport(repairState.groups(), snapshot).addProblems(problems));
  }

  /// Returns the asynchronous sites by namespace name.
  public Map<String, List<AsyncSiteStatus>> asyncSites() {
    return asyncSites.byNamespace(rootCache.current());
  }
}
