package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers which groups this server has founded all by itself. Without its data it would elect
/// itself and found them a second time, beside the servers that have joined since. So the notes lie
/// with its identity, which outlives the data, as does one that it has ever had any.
final class BootstrapMarkers {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapMarkers.class);

  private final MetadataConfig config;

  BootstrapMarkers(MetadataConfig config) {
    this.config = config;
  }

  boolean has(int group) {
    boolean founded = Files.exists(note(group));
    if (founded && !Files.exists(data(group))) {
      LOG.atWarn()
          .addKeyValue("group", group)
          .log("its data is gone; waits for another metadata server, else restore a backup");
    }
    return founded;
  }

  /// @throws StartRefusedException if the server has run before and finds nothing of that: it would
  ///   vote as if it had promised nothing
  void requireData() throws StartRefusedException {
    if (Files.exists(started()) && empty(config.dataDir())) {
      throw new StartRefusedException(
          ("data directory %s is empty, though this server has run before (%s): mount its volume."
                  + " If that is lost: skerry node remove %s --lost and join under a new name, or"
                  + " without a majority restore a backup")
              .formatted(config.dataDir(), started(), config.node()));
    }
  }

  private static boolean empty(Path directory) {
    try {
      return Directories.list(directory).stream().allMatch(entry -> entry.endsWith("lost+found"));
    } catch (IOException e) {
      return Files.notExists(directory); // else its lock says what is wrong
    }
  }

  void noteStart() {
    if (!Files.exists(started())) {
      write(started(), "This server has data and must not start without it.");
    }
  }

  /// @throws StartRefusedException if a group that is still to be founded could not be noted
  void requireNotes(int group) throws StartRefusedException {
    Path dir = note(group).toAbsolutePath().resolveSibling("");
    if (!Files.exists(data(group)) && !Files.exists(note(group)) && !Files.isWritable(dir)) {
      throw new StartRefusedException(
          dir + " must be writable: a sole server notes there what it has founded");
    }
  }

  /// Notes the group once its log has an entry, which says who votes.
  void noteOnceBegun(GroupReplica replica) {
    AtomicBoolean noted = new AtomicBoolean();
    replica.onApplied(
        index -> {
          if (index > 0 && !noted.getAndSet(true)) {
            write(
                note(replica.group()),
                "This server has founded that group and must not do so again.");
          }
        });
  }

  private static void write(Path note, String line) {
    try {
      Files.writeString(
          note,
          line + '\n',
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("why", e.toString()).log("not noted until the next start");
    }
  }

  private Path note(int group) {
    String name = "founded-%s-%s-%s".formatted(config.cluster(), config.incarnation(), group);
    return config.tls().certificate().resolveSibling(name);
  }

  private Path started() {
    return config
        .tls()
        .certificate()
        .resolveSibling("started-%s-%s".formatted(config.cluster(), config.incarnation()));
  }

  private Path data(int group) {
    return config.dataDir().resolve("group-" + group);
  }
}
