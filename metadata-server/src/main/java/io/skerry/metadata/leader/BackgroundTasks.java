package io.skerry.metadata.leader;

import static io.skerry.metadata.leader.TaskSchedule.afterChanges;
import static io.skerry.metadata.leader.TaskSchedule.always;
import static io.skerry.metadata.leader.TaskSchedule.whileLeading;

import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.maintenance.erasure.StripeMonitor;
import io.skerry.metadata.maintenance.gc.FeedTrimmer;
import io.skerry.metadata.maintenance.gc.HistoryEviction;
import io.skerry.metadata.maintenance.gc.HistoryReclaimer;
import io.skerry.metadata.maintenance.gc.InodePurger;
import io.skerry.metadata.maintenance.gc.NamespacePurger;
import io.skerry.metadata.maintenance.gc.TrashExpiry;
import io.skerry.metadata.maintenance.gc.UnfinishedUploadExpiry;
import io.skerry.metadata.maintenance.gc.VersionExpiry;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress;
import io.skerry.metadata.maintenance.rekey.FileKeyReplacer;
import io.skerry.metadata.maintenance.rekey.FileKeyRewrapper;
import io.skerry.metadata.maintenance.rekey.MacRotationMonitor;
import io.skerry.metadata.maintenance.rekey.NamespaceKeys;
import io.skerry.metadata.maintenance.relocation.RelocationTasks;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.maintenance.repair.ReplicaGrowthMonitor;
import io.skerry.metadata.maintenance.repair.SiteRecoveryPoints;
import io.skerry.metadata.maintenance.tiering.TieringTasks;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeMonitor;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.PeerMonitor;
import io.skerry.metadata.membership.RollbackMonitor;
import io.skerry.metadata.membership.VoterReconciler;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules all background tasks of a metadata server. Tasks are scheduled on every server;
/// leader-only tasks check for leadership on each run.
public final class BackgroundTasks {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);

  private static final Duration HALF_SECOND = Duration.ofMillis(500);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration FIVE_SECONDS = Duration.ofSeconds(5);
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final PeriodicTaskRunner runner;
  private final InstantSource clock;

  public BackgroundTasks(
      LocalGroups groups,
      RootGroupCache rootCache,
      PeriodicTaskRunner runner,
      InstantSource clock) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.runner = runner;
    this.clock = clock;
  }

  /// Starts the root group's tasks and its quorum probe.
  ///
  /// @param onBootstrapped called once the bootstrap material has been committed
  public void startRoot(
      NodeMonitor monitor,
      RepairMonitor repair,
      PeerMonitor peers,
      Optional<BootstrapMaterial> material,
      Runnable onBootstrapped) {
    runner.every(
        always(RootGroupCache.PROBE_INTERVAL), "root group probe", rootCache::readLinearizable);
    runner.every(
        always(TEN_SECONDS),
        "root group flush",
        new RootGroupFlusher(groups.root(), rootCache)::run);
    runner.every(whileLeading(groups.root(), SECOND), "node leases", monitor::expire);
    runner.every(whileLeading(groups.root(), HALF_SECOND), "placement", monitor::plan);
    runner.every(whileLeading(groups.root(), HALF_SECOND), "repair", repair::repair);
    runner.every(
        always(LinkMonitor.INTERVAL),
        "share links",
        new LinkMonitor(groups, rootCache, clock)::step);
    runner.every(
        whileLeading(groups.root(), SECOND),
        "rollbacks",
        new RollbackMonitor(groups, rootCache, clock)::step);
    runner.every(
        afterChanges(SECOND),
        "policy changes",
        () -> RelocationTasks.completeChanges(groups, rootCache));
    runner.every(
        afterChanges(SECOND), "replica growth", new ReplicaGrowthMonitor(groups, rootCache)::step);
    runner.every(
        whileLeading(groups.root(), SECOND), "stripes", new StripeMonitor(groups, rootCache)::step);
    triggerOnChange(
        groups.root(),
        runner.onTrigger(whileLeading(groups.root(), SECOND), "metadata servers", peers::step));
    material.ifPresent(bootstrapMaterial ->
        triggerOnChange(
            groups.root(),
            runner.onTrigger(
                afterChanges(SECOND),
                "bootstrap",
                () -> bootstrap(groups.root(), bootstrapMaterial, onBootstrapped))));
  }

  /// Completes a future once the cluster is known to have no restore that awaits finalization.
  public void watchRestore(CompletableFuture<Void> finalized) {
    PeriodicTaskRunner.Step check =
        () -> {
          RootGroupSnapshot rows = rootCache.current();
          if (rows.cluster().isPresent() && !rows.isRestorePending()) {
            finalized.complete(null);
          }
        };
    triggerOnChange(groups.root(), runner.onTrigger(afterChanges(SECOND), "restore", check));
  }

  /// Starts peer heartbeats and the disk monitor.
  public void startHeartbeats(PeerHeartbeatSender sender, PeriodicTaskRunner.Step disk) {
    runner.every(always(SECOND), "peer heartbeat", sender::step);
    runner.every(always(SECOND), "disk monitor", disk);
  }

  /// Starts the periodic revalidation of the certificates of active calls.
  public void startCertificateChecks(Consumer<RootGroupSnapshot> sweep) {
    runner.every(
        always(SECOND), "certificate revalidation", () -> sweep.accept(rootCache.current()));
  }

  /// Starts voter reconciliation for every metadata group.
  ///
  /// @param self address of this server
  public PerGroup<VoterReconciler> startVoters(String self) {
    return new PerGroup<>(
        groups,
        replica -> {
          VoterReconciler reconciler = new VoterReconciler(self, replica, groups, rootCache);
          Runnable trigger =
              runner.onTrigger(
                  whileLeading(replica, SECOND),
                  "voters of group " + replica.group(),
                  reconciler::step);
          reconciler.onChangeDone(trigger);
          triggerOnChange(replica, trigger);
          return reconciler;
        });
  }

  /// Triggers a task whenever the root group changes or this server becomes the leader of
  /// `replica`.
  private void triggerOnChange(GroupReplica replica, Runnable trigger) {
    groups.root().onApplied(index -> trigger.run());
    replica.onLeading(term -> trigger.run());
  }

  /// Keeps the registry in step with the external stores in the root group.
  public void startStores(StoreRegistry stores, long incarnation) {
    PeriodicTaskRunner.Step update =
        () -> stores.update(rootCache.current().storeDescriptors(), incarnation);
    triggerOnChange(
        groups.root(), runner.onTrigger(afterChanges(SECOND), "external stores", update));
  }

  /// Starts the tasks that refresh cached namespace keys and complete key rotations.
  public void startKeys(KeyRing keys) {
    NamespaceKeys namespaces = new NamespaceKeys(groups, rootCache, keys);
    triggerOnChange(groups.root(), runner.onTrigger(always(SECOND), "keys", namespaces::refresh));
    runner.every(afterChanges(SECOND), "retired keys", namespaces::dropRetiredKeys);
    groups.addDataGroupInitializer(replica ->
        runner.every(
            afterChanges(HALF_SECOND),
            "file keys of group " + replica.group(),
            new FileKeyRewrapper(replica, rootCache, keys)::run));
    groups.addDataGroupInitializer(replica ->
        runner.every(
            whileLeading(replica, HALF_SECOND),
            "re-encryption of group " + replica.group(),
            unlessPaused(Job.REENCRYPTION, new FileKeyReplacer(replica, keys)::run)));
  }

  /// Starts the task that completes rotations of the MAC secret.
  public void startMacRotation(HeartbeatTracker heartbeats) {
    runner.every(
        always(HALF_SECOND),
        "MAC secret rotation",
        new MacRotationMonitor(groups.root(), rootCache, heartbeats, clock)::step);
  }

  /// Starts anti-entropy for every data group.
  public void startAntiEntropy(AntiEntropyGroups antiEntropy) {
    groups.addDataGroupInitializer(replica ->
        runner.every(
            whileLeading(replica, HALF_SECOND),
            "anti-entropy of group " + replica.group(),
            antiEntropy.group(replica.group()).orElseThrow()::step));
  }

  /// Creates the health check and starts the tasks that observe the cluster for it.
  public HealthCheck startHealth(
      HeartbeatTracker heartbeats,
      Supplier<Optional<HealthProblem>> backupProblem,
      Supplier<Optional<HealthNotice>> providerWarning,
      StoreRegistry stores) {
    var external = new HealthCheck.External(backupProblem, providerWarning, stores::status);
    HealthCheck health = new HealthCheck(groups, rootCache, heartbeats, external, clock);
    runner.every(always(TEN_SECONDS), "repair progress", health::sampleRepairProgress);
    runner.every(afterChanges(SECOND), "mass rewrites", health.rewrites()::run);
    return health;
  }

  /// Starts the task that ends the overlap of a CA rotation.
  public void startCaRetirement(HeartbeatTracker heartbeats) {
    runner.every(
        whileLeading(groups.root(), SECOND),
        "CA retirement",
        () ->
            new CaRotationProgress(groups.root(), rootCache.current(), heartbeats)
                .retireIfDue(clock.millis()));
  }

  /// Starts the recall of chunks and the deletion of packs in every data group.
  ///
  /// @param blocking runs the tasks that wait for external stores
  public void startTiering(StoreRegistry stores, PeriodicTaskRunner blocking) {
    groups.addDataGroupInitializer(replica -> {
      TieringTasks tasks = new TieringTasks(replica, rootCache, stores, clock);
      String name = " of group " + replica.group();
      runner.every(
          whileLeading(replica, SECOND),
          "recall" + name,
          unlessPaused(Job.TIERING, tasks::restoreReplicas));
      TaskSchedule schedule =
          new TaskSchedule(
              SECOND, () -> replica.isLeader() && !rootCache.current().stores().isEmpty());
      blocking.every(schedule, "packs" + name, unlessPaused(Job.GC, tasks::collect));
    });
  }

  /// Starts scrubbing the local metadata store.
  public void startScrub(MetadataScrubber scrub) {
    runner.every(always(SECOND), "metadata scrub", scrub::step);
  }

  /// Starts the per-group tasks.
  ///
  /// @param retention change feed retention limits
  public void startGroups(PerGroup<SessionLeases> leases, FeedRetention retention) {
    groups.addInitializer(replica -> startGroup(replica, leases.of(replica), retention));
    groups.addDataGroupInitializer(this::startNamespacePurge);
    ExportMonitor exports = new ExportMonitor(groups, rootCache, clock);
    runner.every(new TaskSchedule(SECOND, exports::isDue), "S3 exports", exports::step);
    groups.addDataGroupInitializer(this::startRelocation);
    groups.addDataGroupInitializer(replica ->
        runner.every(
            afterChanges(HALF_SECOND),
            "share conversion of group " + replica.group(),
            new ShareConverter(replica, groups.root(), rootCache, clock)::run));
    groups.addDataGroupInitializer(replica ->
        runner.every(
            afterChanges(SECOND),
            "mentioned IDs of group " + replica.group(),
            new MentionScanner(replica)::run));
  }

  private void startRelocation(GroupReplica replica) {
    RelocationTasks tasks = new RelocationTasks(replica, rootCache, clock);
    runner.every(
        new TaskSchedule(SECOND, tasks::isActive),
        "relocation of group " + replica.group(),
        unlessPaused(Job.REPAIR, tasks::step));
  }

  private void startGroup(GroupReplica replica, SessionLeases leases, FeedRetention retention) {
    GroupLeaderTasks tasks = new GroupLeaderTasks(replica, rootCache, leases, clock);
    String name = " of group " + replica.group();
    runner.every(whileLeading(replica, SECOND), "session expiry" + name, tasks::expireSessions);
    runner.every(
        whileLeading(replica, SECOND), "deleted users" + name, tasks::endSessionsOfDeletedUsers);
    if (replica.group() == groups.root().group()) {
      runner.every(always(TEN_SECONDS), "backup expiry", tasks.backups()::expire);
    } else {
      runner.every(
          always(TEN_SECONDS), "unauthorized locks" + name, tasks::revokeUnauthorizedSessions);
      startReclamation(replica, name);
      runner.every(
          whileLeading(replica, SECOND),
          "snapshots" + name,
          new SnapshotScheduler(replica, clock)::run);
      runner.every(
          whileLeading(replica, FIVE_SECONDS),
          "site recovery points" + name,
          () -> SiteRecoveryPoints.advance(replica, clock));
      startExpiry(replica, name);
      runner.every(
          afterChanges(SECOND),
          "quota scan" + name,
          unlessPaused(Job.QUOTA_SCAN, tasks::quotaScan));
      runner.every(
          whileLeading(replica, SECOND),
          "transcode progress" + name,
          tasks::recordTranscodeProgress);
      runner.every(
          always(TEN_SECONDS),
          "open-file leases" + name,
          () -> replica.openFiles().sweep(leases::isSilent));
      runner.every(always(TEN_SECONDS), "delegations" + name, replica.delegations()::sweep);
      runner.every(
          always(TEN_SECONDS),
          "change feeds" + name,
          new FeedTrimmer(replica, retention, clock)::run);
      triggerOnChange(
          replica,
          runner.onTrigger(
              afterChanges(SECOND), "cluster map import" + name, tasks::importFromRoot));
      runner.every(
          afterChanges(HALF_SECOND), "sweep" + name, unlessPaused(Job.REPAIR, tasks::sweep));
      runner.every(
          whileLeading(replica, SECOND), "retained chunks" + name, tasks.backups()::release);
      runner.every(afterChanges(SECOND), "removed nodes" + name, tasks::purgeRemovedNodes);
    }
  }

  private void startReclamation(GroupReplica replica, String name) {
    InodePurger purge = new InodePurger(replica, clock);
    runner.every(
        whileLeading(replica, HALF_SECOND), "purge" + name, unlessPaused(Job.GC, purge::run));
    HistoryReclaimer history = new HistoryReclaimer(replica, clock);
    runner.every(afterChanges(SECOND), "history" + name, unlessPaused(Job.GC, history::run));
    runner.every(
        whileLeading(replica, SECOND), "trash" + name, new TrashExpiry(replica, clock)::run);
    runner.every(
        whileLeading(replica, SECOND),
        "history eviction" + name,
        unlessPaused(Job.GC, new HistoryEviction(replica, clock)::run));
  }

  private void startExpiry(GroupReplica replica, String name) {
    runner.every(
        whileLeading(replica, SECOND),
        "file versions" + name,
        unlessPaused(Job.GC, new VersionExpiry(replica, clock)::run));
    runner.every(
        whileLeading(replica, SECOND),
        "unfinished uploads" + name,
        unlessPaused(Job.GC, new UnfinishedUploadExpiry(replica, clock)::run));
  }

  private void startNamespacePurge(GroupReplica replica) {
    NamespacePurger purger = new NamespacePurger(replica, clock);
    String name = " of group " + replica.group();
    runner.every(whileLeading(replica, HALF_SECOND), "namespace purge" + name, purger::purge);
    runner.every(
        afterChanges(HALF_SECOND),
        "deleted namespaces" + name,
        () -> purger.unregister(groups.root(), rootCache.current()));
  }

  private PeriodicTaskRunner.Step unlessPaused(Job job, PeriodicTaskRunner.Step step) {
    return () -> {
      if (!rootCache.isPaused(job)) {
        step.run();
      }
    };
  }

  private void bootstrap(GroupReplica root, BootstrapMaterial material, Runnable onBootstrapped)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (rootCache.current().cluster().isPresent()) {
      onBootstrapped.run();
      return;
    }
    if (!root.isLeader()) {
      return;
    }
    ServiceCommands.submit(
        root,
        new Bootstrap(
            material.cluster(),
            material.incarnation(),
            FormatLevel.supported(),
            material.dataGroups(),
            material.secrets(),
            material.admin(),
            material.adminKeyHash()));
    LOG.atInfo().addKeyValue("cluster", material.cluster()).log("cluster bootstrapped");
  }
}
