package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.metadata.backup.BackupDirectory;
import io.skerry.metadata.backup.BackupScheduler;
import io.skerry.metadata.backup.StoreBackupRunner;
import io.skerry.metadata.backup.UploadObstacles;
import io.skerry.metadata.backup.WithdrawalReplicator;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.leader.BackgroundTasks;
import io.skerry.metadata.leader.PeriodicTaskRunner;
import io.skerry.metadata.leader.TaskSchedule;
import io.skerry.metadata.maintenance.repair.RebalanceMonitor;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeMonitor;
import io.skerry.metadata.membership.PeerMonitor;
import io.skerry.metadata.oidc.AccountRenewer;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.placement.RebalancePlanner;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.admin.BackupSource;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.HealthProblem;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// Starts the background work of a server.
record ServerTasks(
    MetadataConfig config,
    InstantSource clock,
    ClusterState state,
    KeyRing keys,
    StoreRegistry stores,
    Components components) {

  private static final Duration SECOND = Duration.ofSeconds(1);

  BackgroundTasks startBackgroundTasks(
      PerGroup<SessionLeases> leases, Optional<BootstrapMaterial> material, int threads) {
    LocalGroups groups = state.groups();
    RootGroupCache rootCache = state.rootCache();
    HeartbeatTracker heartbeats = state.heartbeats();
    BackgroundTasks tasks =
        new BackgroundTasks(groups, rootCache, components.runner(groups, threads), clock);
    NodeMonitor.Rules rules =
        new NodeMonitor.Rules(
            config.nodeLease(),
            config.placement().settleDelay(),
            config.placement().groupsPerNode());
    tasks.startRoot(
        new NodeMonitor(groups.root(), rootCache, heartbeats, rules),
        new RepairMonitor(
            groups,
            rootCache,
            heartbeats,
            new RebalanceMonitor(groups, heartbeats, rebalanceRule())),
        new PeerMonitor(config.advertise().toString(), groups, rootCache, state.peers()),
        material,
        () -> config.bootstrap().ifPresent(BootstrapFile::remove));
    tasks.startGroups(
        leases,
        new FeedRetention(
            config.changeFeed().retention().toNanos(), config.changeFeed().maxEvents()));
    tasks.startStores(stores, config.incarnation());
    tasks.startTiering(stores, components.runner(groups, 1));
    tasks.startKeys(keys);
    tasks.startAntiEntropy(state.antiEntropy());
    tasks.startMacRotation(heartbeats);
    tasks.startScrub(state.scrubber());
    tasks.startCaRetirement(heartbeats);
    return tasks;
  }

  record Backups(BackupScheduler scheduler, StoreBackupRunner toStores) {
    Optional<HealthProblem> problem() {
      return scheduler.problem().or(toStores::scheduleProblem);
    }
  }

  /// Uses its own threads, so that a hung backup volume cannot delay other tasks.
  Backups startBackups() {
    LocalGroups groups = state.groups();
    BackupScheduler.Source source = BackupSource.scheduled(groups, keys);
    var directory = BackupDirectory.of(config, keys.masterKeys());
    var scheduler = new BackupScheduler(config.node(), groups.root(), directory, source, clock);
    var obstacles = new UploadObstacles(state.rootCache(), state.heartbeats());
    var toStores = new StoreBackupRunner(groups, stores, source, obstacles, clock);
    PeriodicTaskRunner runner = components.runner(groups, 3);
    runner.every(
        new TaskSchedule(SECOND, scheduler::isScheduledHere), "scheduled backups", scheduler::step);
    runner.every(TaskSchedule.afterChanges(SECOND), "backup pruning", scheduler::prune);
    runner.every(TaskSchedule.afterChanges(SECOND), "backups to stores", toStores::step);
    startWithdrawalCopies();
    return new Backups(scheduler, toStores);
  }

  private void startWithdrawalCopies() {
    GroupReplica root = state.groups().root();
    var replicator = new WithdrawalReplicator(root, state.rootCache(), stores, keys, clock);
    PeriodicTaskRunner runner = components.runner(state.groups(), 3);
    Consumer<PeriodicTaskRunner.Step> start =
        step -> {
          Runnable trigger =
              runner.onTrigger(TaskSchedule.afterChanges(SECOND), "withdrawals", step);
          root.onApplied(_ -> trigger.run());
          root.onLeading(_ -> trigger.run());
          trigger.run();
        };
    start.accept(() -> replicator.newTasks().forEach(task -> start.accept(task::step)));
  }

  /// Uses its own thread, because the task waits for the identity provider.
  ProviderAccess startProvider(AuditLog auditLog) {
    ProviderAccess provider = components.register(new ProviderAccess(keys));
    var renewer = new AccountRenewer(state.groups().root(), state.rootCache(), provider, clock);
    Callable<?> step =
        RemoteAddressInterceptor.context(auditLog)
            .wrap(() -> {
              renewer.step();
              return true;
            });
    var schedule =
        new TaskSchedule(
            SECOND, () -> state.rootCache().current().accounts().provider().isPresent());
    components.runner(state.groups(), 1).every(schedule, "accounts", step::call);
    return provider;
  }

  private RebalancePlanner.Rule rebalanceRule() {
    return new RebalancePlanner.Rule(
        config.rebalance().threshold(),
        config.rebalance().maxConcurrentMoves(),
        config.placement().groupsPerNode());
  }
}
