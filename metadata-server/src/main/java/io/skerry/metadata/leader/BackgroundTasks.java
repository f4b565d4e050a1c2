package io.skerry.metadata.leader;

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
import io.skerry.metadata.maintenance.gc.InodePurger;
import io.skerry.metadata.maintenance.gc.TrashExpiry;
import io.skerry.metadata.maintenance.rekey.FileKeyRewrapper;
import io.skerry.metadata.maintenance.rekey.NamespaceKeys;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.NodeMonitor;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.PeerMonitor;
import io.skerry.metadata.membership.VoterReconciler;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.types.FormatLevel;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules all background tasks of a metadata server. Tasks are scheduled on every server;
/// leader-only tasks check for leadership on each run.
public final class BackgroundTasks {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);

  private static final Duration HALF_SECOND = Duration.ofMillis(500);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final PeriodicTaskRunner housekeeping;
  private final InstantSource clock;

  public BackgroundTasks(
      LocalGroups groups,
      RootGroupCache directory,
      PeriodicTaskRunner housekeeping,
      InstantSource clock) {
    this.groups = groups;
    this.directory = directory;
    this.housekeeping = housekeeping;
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
      Runnable founded) {
    housekeeping.every(RootGroupCache.PROBE, "root group probe", directory::confirmed);
    housekeeping.every(SECOND, "node leases", monitor::expire);
    housekeeping.every(HALF_SECOND, "placement", monitor::plan);
    housekeeping.every(HALF_SECOND, "repair", repair::repair);
    housekeeping.every(SECOND, "stripes", new StripeMonitor(groups, directory)::step);
    follow(groups.root(), housekeeping.onNews("metadata servers", peers::step));
    material.ifPresent(
        found ->
            follow(
                groups.root(),
                housekeeping.onNews("bootstrap", () -> bootstrap(groups.root(), found, founded))));
  }

  /// Starts peer heartbeats and the disk monitor.
  public void startReports(PeerHeartbeatSender reports, PeriodicTaskRunner.Step disk) {
    housekeeping.every(SECOND, "peer heartbeat", reports::step);
    housekeeping.every(SECOND, "disk monitor", disk);
  }

  /// Starts the periodic revalidation of the certificates of active calls.
  public void startCertificates(Consumer<RootGroupSnapshot> sweep) {
    housekeeping.every(SECOND, "certificate revalidation", () -> sweep.accept(directory.current()));
  }

  /// Starts voter reconciliation for every metadata group.
  ///
  /// @param self address of this server
  public PerGroup<VoterReconciler> startVoters(String self) {
    return new PerGroup<>(
        groups,
        replica -> {
          VoterReconciler steps = new VoterReconciler(self, replica, groups, directory);
          Runnable news = housekeeping.onNews("voters of group " + replica.group(), steps::step);
          steps.onEnd(news);
          follow(replica, news);
          return steps;
        });
  }

  /// Triggers a task whenever the root group changes or this server becomes the leader of
  /// `replica`.
  private void follow(GroupReplica replica, Runnable news) {
    groups.root().onApplied(index -> news.run());
    replica.onLeading(term -> news.run());
  }

  /// Starts the tasks that refresh cached namespace keys and complete key rotations.
  public void startKeys(KeyRing keys) {
    NamespaceKeys namespaces = new NamespaceKeys(groups, directory, keys);
    follow(groups.root(), housekeeping.onNews("keys", namespaces::follow));
    housekeeping.every(SECOND, "retired keys", namespaces::drop);
    groups.prepareData(
        replica ->
            housekeeping.every(
                HALF_SECOND,
                "file keys of group " + replica.group(),
                new FileKeyRewrapper(replica, directory, keys)::run));
  }

  /// Starts anti-entropy for every data group.
  public void startConvergence(AntiEntropyGroups convergences) {
    groups.prepareData(
        replica ->
            housekeeping.every(
                HALF_SECOND,
                "anti-entropy of group " + replica.group(),
                convergences.group(replica.group()).orElseThrow()::step));
  }

  /// Creates the health check and starts sampling repair progress for it.
  public HealthCheck startHealth(HeartbeatTracker ledger) {
    HealthCheck health = new HealthCheck(groups, directory, ledger, clock);
    housekeeping.every(TEN_SECONDS, "repair progress", health::measure);
    return health;
  }

  /// Starts scrubbing the local metadata store.
  public void startScrub(MetadataScrubber scrub) {
    housekeeping.every(SECOND, "metadata scrub", scrub::step);
  }

  /// Starts the per-group tasks.
  ///
  /// @param retention change feed retention limits
  public void startGroups(PerGroup<SessionLeases> leases, FeedRetention retention) {
    groups.prepare(replica -> startGroup(replica, leases.of(replica), retention));
  }

  private void startGroup(GroupReplica replica, SessionLeases own, FeedRetention retention) {
    GroupLeaderTasks steps = new GroupLeaderTasks(replica, directory, own, clock);
    String name = " of group " + replica.group();
    housekeeping.every(SECOND, "session expiry" + name, steps::expireSessions);
    if (replica.group() == groups.root().group()) {
      housekeeping.every(TEN_SECONDS, "backup expiry", steps.backups()::expire);
    } else {
      housekeeping.every(TEN_SECONDS, "unauthorized locks" + name, steps::dismissForfeited);
      InodePurger purge = new InodePurger(replica, clock);
      housekeeping.every(HALF_SECOND, "purge" + name, unlessPaused(Job.RECLAIM, purge::run));
      housekeeping.every(SECOND, "trash" + name, new TrashExpiry(replica, clock)::run);
      housekeeping.every(SECOND, "quota scan" + name, unlessPaused(Job.RECOUNT, steps::quotaScan));
      housekeeping.every(SECOND, "transcode progress" + name, steps::countTranscode);
      housekeeping.every(TEN_SECONDS, "open-file leases" + name, replica.holds()::sweep);
      housekeeping.every(TEN_SECONDS, "delegations" + name, replica.delegations()::sweep);
      housekeeping.every(
          TEN_SECONDS, "change feeds" + name, new FeedTrimmer(replica, retention, clock)::run);
      follow(replica, housekeeping.onNews("cluster map import" + name, steps::adopt));
      housekeeping.every(HALF_SECOND, "sweep" + name, unlessPaused(Job.REPAIR, steps::sweep));
      housekeeping.every(SECOND, "retained chunks" + name, steps.backups()::release);
      housekeeping.every(SECOND, "removed nodes" + name, steps::forgetRemoved);
    }
  }

  private PeriodicTaskRunner.Step unlessPaused(Job job, PeriodicTaskRunner.Step step) {
    return () -> {
      if (!directory.paused(job)) {
        step.run();
      }
    };
  }

  private void bootstrap(GroupReplica root, BootstrapMaterial material, Runnable founded)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (directory.current().cluster().isPresent()) {
      founded.run();
      return;
    }
    if (!root.leading()) {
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
            material.admin()));
    LOG.atInfo().addKeyValue("cluster", material.cluster()).log("cluster bootstrapped");
  }
}
