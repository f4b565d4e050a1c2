package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Marker files that record that this server has run before, and which groups it bootstrapped as
/// the only voter. After losing its data, the server would otherwise bootstrap those groups again
/// and cause a split brain with servers that joined later. The markers are stored next to the
/// certificate so that they survive the loss of the data directory.
final class BootstrapMarkers {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapMarkers.class);

  private final MetadataConfig config;

  BootstrapMarkers(MetadataConfig config) {
    this.config = config;
  }

  boolean hasBootstrapped(int group) {
    boolean bootstrapped = Files.exists(bootstrapMarker(group));
    if (bootstrapped && !Files.exists(groupDirectory(group))) {
      LOG.atWarn()
          .addKeyValue("group", group)
          .log(
              "group data is missing; waiting for another metadata server (if none is left, restore"
                  + " a backup)");
    }
    return bootstrapped;
  }

  /// @throws StartRefusedException if the server has run before but its data directory is empty. It
  ///   would vote without knowing its earlier votes and acknowledgements.
  void requireData() throws StartRefusedException {
    if (Files.exists(startedMarker()) && isEmpty(config.dataDir())) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_EMPTIED,
          Subject.localPath(config.dataDir()),
          ("data directory %s is empty, but this server has run before (%s); mount its"
                  + " volume. If the volume is lost, run %s and join under a new name, or restore"
                  + " a backup if the cluster has no quorum")
              .formatted(
                  config.dataDir(),
                  startedMarker(),
                  ShellCommand.of("skerry node remove %s --lost", config.node())));
    }
  }

  private static boolean isEmpty(Path directory) {
    try {
      return Directories.list(directory).stream().allMatch(entry -> entry.endsWith("lost+found"));
    } catch (IOException e) {
      return Files.notExists(directory); // DataLock reports other errors
    }
  }

  void markStarted() {
    if (!Files.exists(startedMarker())) {
      write(startedMarker(), "This server has data and must not start without it.");
    }
  }

  /// @throws StartRefusedException if the group is not bootstrapped yet and its marker cannot be
  ///   written
  void requireWritable(int group) throws StartRefusedException {
    Path dir = bootstrapMarker(group).toAbsolutePath().resolveSibling("");
    if (!Files.exists(groupDirectory(group))
        && !Files.exists(bootstrapMarker(group))
        && !Files.isWritable(dir)) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(dir),
          dir + " must be writable: a single initial server stores its bootstrap markers there");
    }
  }

  /// Writes the group's marker after the first apply, when the log records the voters.
  void markAfterFirstApply(GroupReplica replica) {
    AtomicBoolean marked = new AtomicBoolean();
    replica.onApplied(index -> {
      if (index > 0 && !marked.getAndSet(true)) {
        write(
            bootstrapMarker(replica.group()),
            "This server bootstrapped this group and must not do so again.");
      }
    });
  }

  private static void write(Path marker, String line) {
    try {
      Files.writeString(
          marker,
          line + '\n',
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("error", e.toString())
          .log("cannot write marker file; will retry at next start");
    }
  }

  private Path bootstrapMarker(int group) {
    String name = "founded-%s-%s-%s".formatted(config.cluster(), config.incarnation(), group);
    return config.tls().certificate().resolveSibling(name);
  }

  private Path startedMarker() {
    return config
        .tls()
        .certificate()
        .resolveSibling("started-%s-%s".formatted(config.cluster(), config.incarnation()));
  }

  private Path groupDirectory(int group) {
    return config.dataDir().resolve("group-" + group);
  }
}
