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

/// Starts everything that runs by itself on this server, leader or not; each step asks whether it
/// leads.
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

  /// Duties of group 0, and the probe of contact with it.
  ///
  /// @param founded told when the cluster has taken over the material
  public void startRoot(
      NodeMonitor monitor,
      RepairMonitor repair,
      PeerMonitor peers,
      Optional<BootstrapMaterial> material,
      Runnable founded) {
    housekeeping.every(RootGroupCache.PROBE, "probe of group 0", directory::confirmed);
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

  /// What this server tells of itself, and the watch over its disk.
  public void startReports(PeerHeartbeatSender reports, PeriodicTaskRunner.Step disk) {
    housekeeping.every(SECOND, "report to the leader", reports::step);
    housekeeping.every(SECOND, "watch of the disk", disk);
  }

  /// The look at the certificates of calls that are under way.
  public void startCertificates(Consumer<RootGroupSnapshot> sweep) {
    housekeeping.every(SECOND, "certificates of calls", () -> sweep.accept(directory.current()));
  }

  /// The changes of the voters of every group.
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

  /// Tells a step of changes in group 0, and when this server begins to lead a group.
  private void follow(GroupReplica replica, Runnable news) {
    groups.root().onApplied(index -> news.run());
    replica.onLeading(term -> news.run());
  }

  /// The keys of namespaces: what is in memory, and what follows from a rotation.
  public void startKeys(KeyRing keys) {
    NamespaceKeys namespaces = new NamespaceKeys(groups, directory, keys);
    follow(groups.root(), housekeeping.onNews("keys", namespaces::follow));
    housekeeping.every(SECOND, "former keys", namespaces::drop);
    groups.prepareData(
        replica ->
            housekeeping.every(
                HALF_SECOND,
                "file keys of group " + replica.group(),
                new FileKeyRewrapper(replica, directory, keys)::run));
  }

  /// The comparison of storage nodes with the rows of every data group.
  public void startConvergence(AntiEntropyGroups convergences) {
    groups.prepareData(
        replica ->
            housekeeping.every(
                HALF_SECOND,
                "convergence of group " + replica.group(),
                convergences.group(replica.group()).orElseThrow()::step));
  }

  /// The look at everything, and the measuring of how fast repair is that it needs.
  public HealthCheck startHealth(HeartbeatTracker ledger) {
    HealthCheck health = new HealthCheck(groups, directory, ledger, clock);
    housekeeping.every(TEN_SECONDS, "progress of repair", health::measure);
    return health;
  }

  /// The reading of all rows here.
  public void startScrub(MetadataScrubber scrub) {
    housekeeping.every(SECOND, "scrub of rows", scrub::step);
  }

  /// Duties of every group.
  ///
  /// @param retention how long change feeds are kept
  public void startGroups(PerGroup<SessionLeases> leases, FeedRetention retention) {
    groups.prepare(replica -> startGroup(replica, leases.of(replica), retention));
  }

  private void startGroup(GroupReplica replica, SessionLeases own, FeedRetention retention) {
    GroupLeaderTasks steps = new GroupLeaderTasks(replica, directory, own, clock);
    String name = " of group " + replica.group();
    housekeeping.every(SECOND, "session expiry" + name, steps::expireSessions);
    if (replica.group() == groups.root().group()) {
      housekeeping.every(TEN_SECONDS, "ends of backups", steps.backups()::expire);
    } else {
      housekeeping.every(TEN_SECONDS, "forfeited locks" + name, steps::dismissForfeited);
      InodePurger purge = new InodePurger(replica, clock);
      housekeeping.every(HALF_SECOND, "purge" + name, unlessPaused(Job.RECLAIM, purge::run));
      housekeeping.every(SECOND, "trash" + name, new TrashExpiry(replica, clock)::run);
      housekeeping.every(SECOND, "recount" + name, unlessPaused(Job.RECOUNT, steps::quotaScan));
      housekeeping.every(SECOND, "recoding" + name, steps::countTranscode);
      housekeeping.every(TEN_SECONDS, "holds" + name, replica.holds()::sweep);
      housekeeping.every(TEN_SECONDS, "delegations" + name, replica.delegations()::sweep);
      housekeeping.every(
          TEN_SECONDS, "change feeds" + name, new FeedTrimmer(replica, retention, clock)::run);
      follow(replica, housekeeping.onNews("adoption" + name, steps::adopt));
      housekeeping.every(HALF_SECOND, "sweep" + name, unlessPaused(Job.REPAIR, steps::sweep));
      housekeeping.every(SECOND, "held chunks" + name, steps.backups()::release);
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
