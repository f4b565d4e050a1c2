package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.GroupSettings;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.store.StoreRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Starts this server's replica of each metadata group, each in its own directory.
final class Replicas {
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

  private final MetadataConfig config;
  private final RaftTransport transport;
  private final DiskSpaceThresholds disk;
  private final Consumer<Throwable> fatal;

  Replicas(
      MetadataConfig config,
      RaftTransport transport,
      DiskSpaceThresholds disk,
      Consumer<Throwable> fatal) {
    this.config = config;
    this.transport = transport;
    this.disk = disk;
    this.fatal = fatal;
  }

  /// The running replicas and the cached state of the root group.
  record Started(LocalGroups groups, RootGroupCache rootCache) {}

  /// Starts the existing groups and arranges to start groups that are created later.
  ///
  /// @param opened receives the groups as soon as one is running, so that the caller can close them
  /// @throws StartRefusedException if a group's data cannot be opened
  Started start(InstantSource clock, Consumer<LocalGroups> opened) throws StartRefusedException {
    if (initialVoters(MetadataGroup.withDefaults(0)).size() == 1) {
      new BootstrapMarkers(config).requireWritable(0);
    }
    try {
      GroupReplica root = open(MetadataGroup.withDefaults(0));
      RootGroupCache rootCache = new RootGroupCache(root, clock);
      LocalGroups groups =
          new LocalGroups(root, () -> rootCache.current().lastGroup(), OPEN_TIMEOUT);
      opened.accept(groups);
      openNewGroups(groups, rootCache.current());
      root.onApplied(index -> openNewGroupsOrFail(groups, rootCache.current()));
      new BootstrapMarkers(config).markStarted();
      return new Started(groups, rootCache);
    } catch (StoreRefusedException e) {
      throw disk.diagnose(e) instanceof StartRefusedException full
          ? full
          : new StartRefusedException(
              RefusalCode.METADATA_UNUSABLE,
              Subject.localPath(config.dataDir()),
              String.valueOf(e.getMessage()),
              e);
    }
  }

  /// Rejects an unsupported format level, whose rows this server would misread or rewrite without
  /// their unknown fields.
  static void requireFormat(int level) throws StartRefusedException {
    Optional<String> reason = FormatLevel.incompatibility(level, FormatLevel.supported());
    if (reason.isPresent()) {
      throw new StartRefusedException(
          RefusalCode.FORMAT_INCOMPATIBLE, Subject.CLUSTER, reason.get());
    }
  }

  private void openNewGroupsOrFail(LocalGroups groups, RootGroupSnapshot rows) {
    try {
      openNewGroups(groups, rows);
    } catch (StartRefusedException | RuntimeException e) {
      fatal.accept(e);
    }
  }

  private void openNewGroups(LocalGroups groups, RootGroupSnapshot rows)
      throws StartRefusedException {
    requireFormat(rows.formatLevel());
    groups.openUpTo(
        Math.max(config.dataGroups(), rows.lastGroup()),
        group -> open(rows.topology().metadataGroup(group)));
  }

  private GroupReplica open(MetadataGroup group) {
    BootstrapMarkers markers = new BootstrapMarkers(config);
    int number = group.number();
    List<String> voters = markers.hasBootstrapped(number) ? List.of() : initialVoters(group);
    GroupReplica replica = GroupReplica.start(settings(number, voters), transport);
    if (voters.size() == 1) {
      markers.markAfterFirstApply(replica);
    }
    return replica;
  }

  /// Returns the initial voters, or an empty list if this server must wait to be added by a leader.
  private List<String> initialVoters(MetadataGroup group) {
    if (config.isInitialPeer() && group.number() <= config.dataGroups()) {
      return config.initialPeers().stream().map(voter -> voter.address().toString()).toList();
    }
    return group.initialVoters().contains(config.advertise().toString())
        ? group.initialVoters()
        : List.of();
  }

  private GroupSettings settings(int group, List<String> voters) {
    return new GroupSettings(
            group,
            config.cluster(),
            config.incarnation(),
            config.dataDir().resolve("group-" + group),
            config.advertise().toString(),
            voters,
            (int) config.electionTimeout().toMillis(),
            fatal)
        .withOpenFileLease((int) config.openFileLease().toMillis())
        .withReserve(disk.reserveBytes());
  }
}
