package io.skerry.metadata.maintenance.rekey;

import io.skerry.metadata.command.keys.AdvanceMacRotation;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.PauseAwareClock;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances a rotation of the MAC secret, on the root group's leader. Not thread-safe.
public final class MacRotationMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(MacRotationMonitor.class);

  /// A faulty or malicious server must not block a rotation by withholding its acknowledgment.
  private static final Duration DISTRIBUTION_TIMEOUT = Duration.ofMinutes(1);

  private final GroupReplica root;
  private final RootGroupCache rootCache;
  private final HeartbeatTracker heartbeats;
  private final InstantSource clock;

  /// Since when this server has been the leader in the current phase.
  private long sinceNanos = PauseAwareClock.nanos();

  public MacRotationMonitor(
      GroupReplica root,
      RootGroupCache rootCache,
      HeartbeatTracker heartbeats,
      InstantSource clock) {
    this.root = root;
    this.rootCache = rootCache;
    this.heartbeats = heartbeats;
    this.clock = clock;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    RootGroupSnapshot rows = rootCache.current();
    MacRotation rotation = rows.keys().macRotation();
    if (!root.isLeader() || !rotation.isRunning()) {
      sinceNanos = PauseAwareClock.nanos();
    } else if (rotation.overlapMillis() == 0 || isPhaseOver(rows)) {
      ServiceCommands.submit(root, new AdvanceMacRotation(clock.millis(), rotation));
      MacRotation.Phase phase = rootCache.current().keys().macRotation().phase();
      if (phase != rotation.phase()) {
        sinceNanos = PauseAwareClock.nanos();
        LOG.atInfo()
            .addKeyValue("version", rows.keys().newestMacSecret().version())
            .addKeyValue("phase", phase)
            .log("MAC secret rotation advanced");
      }
    }
  }

  private boolean isPhaseOver(RootGroupSnapshot rows) {
    Duration observed = Duration.ofNanos(PauseAwareClock.nanos() - sinceNanos);
    if (rows.keys().macRotation().phase() == MacRotation.Phase.DISTRIBUTING) {
      return isDistributed(rows) || observed.compareTo(DISTRIBUTION_TIMEOUT) >= 0;
    }
    // Clients need time to renew their handles even if the cluster was down during the overlap.
    return clock.millis() >= rows.keys().macRotation().retiresAtMillis()
        && observed.toMillis() >= root.openFiles().ttlMillis();
  }

  /// Servers that are down receive the secret when they return.
  private boolean isDistributed(RootGroupSnapshot rows) {
    int version = rows.keys().newestMacSecret().version();
    return Stream.concat(
            heartbeats.voters().stream()
                .filter(heartbeats::isRunning)
                .map(HeartbeatTracker.Voter::report),
            rows.topology().nodes().stream()
                .filter(node -> node.role() == Role.STORAGE && node.up())
                .map(node -> heartbeats.report(node.id())))
        .allMatch(report -> report.filter(it -> it.keys().macVersion() == version).isPresent());
  }
}
