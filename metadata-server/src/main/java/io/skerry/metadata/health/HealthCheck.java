package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress;
import io.skerry.metadata.maintenance.rekey.NamespaceKeys;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.maintenance.repair.SiteBacklog;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the cluster health report on the root group leader. Each problem states what is wrong,
/// what the cluster does automatically, and what the operator should do.
public final class HealthCheck {
  /// A node is low on space when less than its capacity divided by this value is free.
  private static final int LOW_SPACE_DIVISOR = 20;

  /// Limit per metadata group.
  private static final int MAX_ASYNC_REPLICAS_EXAMINED = 100_000;

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final HeartbeatTracker heartbeats;
  private final External external;
  private final InstantSource clock;
  private final AsyncSiteReport asyncSites;
  private final RewriteMonitor rewrites;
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
    storage.forEach(node -> addNodeProblems(snapshot, node, repair, problems));
    problems.addAll(repair.groupProblems());
    long inconsistent = addInconsistencies(snapshot, problems);
    addWorkerProblems(snapshot, problems);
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
    boolean writable = addPlacementProblems(snapshot, storage, problems) && allHaveLeaders;
    long missingReplicas = addMissingReplicas(repair, problems);
    SyncJobCounts syncJobs = groups.root().readApplied(it -> SyncJobCounts.of(it, mirrors));
    List<MovementTracker.Work> work = repair.work();
    return new Report(
        status(writable && !isBlocked(repair, tiering), problems),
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
    List<HealthNotice> guarantees = addSiteGuarantees(snapshot, problems);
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

  /// Returns the notices for the namespaces with `min-sites` that have no problem.
  private List<HealthNotice> addSiteGuarantees(
      RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    Set<String> up =
        heartbeats.voters().stream()
            .filter(heartbeats::isRunning)
            .map(HeartbeatTracker.Voter::address)
            .collect(Collectors.toSet());
    List<HealthNotice> notices = new ArrayList<>();
    for (var namespace : snapshot.namespaces()) {
      Optional<GroupReplica> replica = groups.group(namespace.group());
      if (namespace.policy().minSites() > 1 && replica.isPresent()) {
        var voters =
            new SiteGuarantee.Voters(List.of(groups.root().voters(), replica.get().voters()), up);
        SiteGuarantee guarantee =
            replica.get().readApplied(view -> SiteGuarantee.of(snapshot, view, namespace, voters));
        guarantee.problem().ifPresent(problems::add);
        guarantee.notice().ifPresent(notices::add);
      }
    }
    return notices;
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
    return snapshot.nodes().stream().filter(node -> node.role() == Role.STORAGE).toList();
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
    boolean allHaveLeaders = addGroupProblems(snapshot, problems);
    new ServerHealth(heartbeats).addProblems(snapshot.nodes(), problems);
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
        .filter(it -> storage.stream().anyMatch(this::isLowOnSpace))
        .map(BackupReport::lowSpaceProblem)
        .ifPresent(problems::add);
    return retention;
  }

  private Stream<HealthNotice> backgroundActivities(
      RootGroupSnapshot snapshot, Optional<HealthNotice> retention, CompactionReport compaction) {
    return Stream.of(
            new ErasureCodingReport(snapshot).activities().stream(),
            describeAsyncSites(HealthCheck::backlog),
            retention.stream(),
            CaRotationProgress.activity(snapshot).stream(),
            compaction.activity().stream(),
            NamespaceActivityReport.of(snapshot, groups.data(), clock.instant())
                .activities()
                .stream(),
            snapshot.unregisteredTokens().stream()
                .map(HealthCheck::describeUnregistered)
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
    describeAsyncSites((_, site) -> site.warnings().stream()).forEach(warnings::add);
    return warnings;
  }

  /// Returns the number of missing replicas, without the recent backlog of asynchronous sites.
  /// Neither a backlog, rebalancing nor a relocation is a problem.
  private long addMissingReplicas(RepairReport repair, List<HealthProblem> problems) {
    long recentMillis = clock.millis() - 1_000 * AsyncSiteReport.MAX_BACKLOG_SECONDS;
    long total = 0;
    long count = 0;
    for (GroupReplica replica : groups.data()) {
      try (View view = replica.appliedView()) {
        int budget = MAX_ASYNC_REPLICAS_EXAMINED;
        boolean relocating = !view.scan(Relocation.all(), 1).isEmpty();
        for (MemberBacklog backlog : view.scanAll(MemberBacklog.all())) {
          long missing = backlog.missing();
          List<Chunk> deferred = List.of();
          boolean async = missing > 0 && isAtAsyncSite(backlog.node());
          if (async || (missing > 0 && relocating)) {
            List<MissingReplica> rows =
                view.scan(MissingReplica.of(backlog.node(), backlog.pg()), budget);
            budget -= rows.size();
            List<MissingReplica> needed =
                rows.stream().filter(row -> !relocating || !isInSecondaryGroup(view, row)).toList();
            missing = needed.size() + (async ? 0 : missing - rows.size());
            deferred =
                needed.stream()
                    .flatMap(row -> SiteBacklog.deferredChunk(view, row).stream())
                    .toList();
          }
          total +=
              missing
                  - deferred.stream().filter(it -> it.committedAtMillis() > recentMillis).count();
          count += repair.isRebalancing(backlog) ? 0 : missing - deferred.size();
        }
      }
    }
    if (count > 0) {
      problems.add(
          new HealthProblem(
              ProblemCode.REPLICAS_MISSING,
              Subject.of(Subject.Kind.REPLICAS),
              count + (count == 1 ? " replica is" : " replicas are") + " missing",
              "the assigned nodes fetch missing replicas once they are up",
              ""));
    }
    return total;
  }

  private static boolean isInSecondaryGroup(View view, MissingReplica row) {
    return view.get(Chunk.key(row.chunk())).filter(it -> it.pg() != row.pg()).isPresent();
  }

  private boolean isAtAsyncSite(int node) {
    RootGroupSnapshot snapshot = rootCache.current();
    Optional<Node> row = snapshot.node(node);
    return snapshot.namespaces().stream()
        .anyMatch(it -> row.filter(it.policy()::isAsync).isPresent());
  }

  private static HealthNotice describeUnregistered(Token token) {
    return new HealthNotice(
        NoticeCode.SERVER_NEVER_STARTED,
        Subject.server(token.role(), token.name()),
        ("%s %s was issued a certificate but has never sent a heartbeat; start it, or" + " run: %s")
            .formatted(
                token.role().label(),
                token.name(),
                ShellCommand.of("skerry node revoke %s", token.name())));
  }

  private long addInconsistencies(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    return RepairState.of(
        groups.data(),
        repairState ->
            new InconsistencyReport(repairState.groups(), snapshot).addProblems(problems));
  }

  /// Returns whether every data group has a leader. The root group has one, since this check runs
  /// on it.
  private boolean addGroupProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    boolean allHaveLeaders = true;
    for (GroupReplica replica : groups.data()) {
      if (replica.leaderAddress().isEmpty() || hasLostQuorum(replica)) {
        allHaveLeaders = false;
        problems.add(
            new HealthProblem(
                ProblemCode.NO_LEADER,
                Subject.metadataGroup(replica.group()),
                snapshot.namespaces().stream()
                    .filter(it -> it.group() == replica.group())
                    .map(it -> Subject.namespace(it.name()))
                    .toList(),
                "no leader; its namespaces are unavailable, and drains and backups cannot complete",
                "a leader is elected as soon as a quorum of its voters is reachable",
                "start the metadata servers that are down: skerry node list"));
      }
    }
    return allHaveLeaders;
  }

  /// Returns whether at least half of the voters are down. Needed because a learner never detects
  /// the loss of its leader.
  private boolean hasLostQuorum(GroupReplica replica) {
    List<String> members = replica.voters();
    long down =
        heartbeats.voters().stream()
            .filter(it -> !it.up() && members.contains(it.address()))
            .count();
    return !replica.isLeader() && 2 * down >= Math.max(1, members.size());
  }

  private void addWorkerProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    problems.addAll(new ErasureCodingReport(snapshot).problems());
    for (Node node : snapshot.nodes()) {
      if (node.role() == Role.WORKER && !node.up()) {
        problems.add(
            new HealthProblem(
                ProblemCode.WORKER_DOWN,
                Subject.server(Role.WORKER, node.name()),
                "down, last heartbeat %d s ago"
                    .formatted(heartbeats.heartbeatAge(node.id()).toSeconds()),
                "no requests are blocked",
                "start it on its host: "
                    + ShellCommand.of("skerry server worker --config FILE")
                    + rejoinAdvice(snapshot, node)));
      }
    }
  }

  /// The advice is conditional because a new leader does not know what a node last confirmed.
  private String rejoinAdvice(RootGroupSnapshot snapshot, Node node) {
    return new CaRotationProgress(groups.root(), snapshot, heartbeats).mayBeLockedOut(node)
        ? "; if it was down throughout the CA rotation, it must join again with a new token"
        : "";
  }

  private void addNodeProblems(
      RootGroupSnapshot snapshot, Node node, RepairReport repair, List<HealthProblem> problems) {
    Subject subject = Subject.storageNode(node.name());
    if (!node.up() && !repair.isReplaced(node)) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_DOWN,
              subject,
              "down, last heartbeat %d s ago"
                  .formatted(heartbeats.heartbeatAge(node.id()).toSeconds()),
              repair.automaticActionFor(node),
              "start the node, or check connectivity to "
                  + node.address()
                  + rejoinAdvice(snapshot, node)));
    }
    repair.drainProblem(node).ifPresent(problems::add);
    Node.Space space = space(node);
    if (node.up() && space.isFull()) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_FULL,
              subject,
              "the disk of %s is full: only reserved space is left (capacity %d MiB)"
                  .formatted(node.name(), mebibytes(space.capacityBytes())),
              "new chunks go to other nodes; reads and deletes continue",
              "delete files, free space on its disk or add storage nodes"));
    } else if (isLowOnSpace(node)) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_LOW_ON_SPACE,
              subject,
              "low on space: %d MiB free of %d MiB"
                  .formatted(mebibytes(space.freeBytes()), mebibytes(space.capacityBytes())),
              "the node rejects new chunks once only reserved space is left",
              "delete files or add storage nodes"));
    }
  }

  private boolean isLowOnSpace(Node node) {
    Node.Space space = space(node);
    return node.up() && space.freeBytes() < space.capacityBytes() / LOW_SPACE_DIVISOR;
  }

  private Node.Space space(Node node) {
    return heartbeats.space(node.id()).orElse(node.space());
  }

  /// Returns whether every namespace is writable.
  private boolean addPlacementProblems(
      RootGroupSnapshot snapshot, List<Node> storage, List<HealthProblem> problems) {
    boolean writable = true;
    for (var namespace : snapshot.namespaces()) {
      int replicas = namespace.policy().replicas();
      SiteReplicas sites = namespace.policy().sites();
      List<Node> up =
          storage.stream()
              .filter(node -> node.up() && sites.allows(node.location().site()))
              .toList();
      List<Node> usable =
          up.stream()
              .filter(node -> !space(node).isFull() && !namespace.policy().isAsync(node))
              .toList();
      boolean placed =
          snapshot.placementGroups().stream()
              .anyMatch(group -> group.matchesPolicy(replicas, sites));
      Optional<String> undersizedSite =
          sites.names().stream()
              .filter(site -> countAtSite(up, site) < sites.replicasAt(site))
              .findFirst();
      if (undersizedSite.isPresent()) {
        problems.add(
            new HealthProblem(
                ProblemCode.SITE_CONSTRAINT_UNMET,
                Subject.namespace(namespace.name()),
                "site constraint %s is not met: %d storage node(s) up at %s"
                    .formatted(sites, countAtSite(up, undersizedSite.get()), undersizedSite.get()),
                "replicas assigned to that site are not placed at other sites",
                "start or add storage nodes at " + undersizedSite.get()));
      } else if (!placed) {
        problems.add(
            new HealthProblem(
                ProblemCode.NO_PLACEMENT_GROUP,
                Subject.namespace(namespace.name()),
                "no placement group with %d replica(s); %d storage node(s) up"
                    .formatted(replicas, up.size()),
                "placement groups are created as soon as enough nodes are up",
                "ensure that at least %d storage node(s) are up".formatted(replicas)));
      }
      writable &= placed && hasWriteQuorum(snapshot, namespace.policy(), usable);
    }
    return writable;
  }

  private static boolean hasWriteQuorum(
      RootGroupSnapshot snapshot, Namespace.Policy policy, List<Node> usable) {
    ClusterMap map = new ClusterMap(snapshot.nodes(), snapshot.placementGroups());
    return replicasOn(usable, policy.sites()) >= policy.minReplicas()
        && usable.stream().map(it -> it.location().site()).distinct().count()
            >= Placement.requiredSites(map, policy);
  }

  /// Returns how many replicas of one chunk the nodes can hold under the site constraint.
  private static long replicasOn(List<Node> nodes, SiteReplicas sites) {
    return sites.isUnconstrained()
        ? nodes.size()
        : sites.names().stream()
            .mapToLong(site -> Math.min(sites.replicasAt(site), countAtSite(nodes, site)))
            .sum();
  }

  private static long countAtSite(List<Node> nodes, String site) {
    return nodes.stream().filter(node -> node.location().site().equals(site)).count();
  }

  /// Returns the asynchronous sites by namespace name.
  public Map<String, List<AsyncSiteStatus>> asyncSites() {
    return asyncSites.byNamespace(rootCache.current());
  }

  private static Stream<HealthNotice> backlog(Subject namespace, AsyncSiteStatus site) {
    return Stream.of(
        new HealthNotice(
            NoticeCode.ASYNC_SITE_BACKLOG,
            namespace,
            "async site " + site.site() + ", " + site.summary()));
  }

  /// Returns the notices about all asynchronous sites, each preceded by its namespace.
  private Stream<HealthNotice> describeAsyncSites(
      BiFunction<Subject, AsyncSiteStatus, Stream<HealthNotice>> notices) {
    return asyncSites().entrySet().stream()
        .flatMap(it ->
            it.getValue().stream()
                .flatMap(site -> notices.apply(Subject.namespace(it.getKey()), site)))
        .map(it ->
            new HealthNotice(it.code(), it.subject(), it.subject() + ": " + it.description()));
  }

  private static long mebibytes(long bytes) {
    return bytes >> 20;
  }
}
