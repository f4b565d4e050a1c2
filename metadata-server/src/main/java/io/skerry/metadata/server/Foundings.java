package io.skerry.metadata.server;

import io.skerry.metadata.raft.GroupReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers which groups this server has founded all by itself. Without its data it would elect
/// itself and found them a second time, beside the servers that have joined since. So the notes lie
/// with its identity, which outlives the data.
final class Foundings {
  private static final Logger LOG = LoggerFactory.getLogger(Foundings.class);

  private final MetadataConfig config;

  Foundings(MetadataConfig config) {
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

  /// @throws Refusal if a group that is still to be founded could not be noted
  void requireNotes(int group) throws Refusal {
    Path folder = note(group).toAbsolutePath().resolveSibling("");
    if (!Files.exists(data(group)) && !Files.exists(note(group)) && !Files.isWritable(folder)) {
      throw new Refusal(
          folder + " must be writable: a sole server notes there what it has founded");
    }
  }

  /// Notes the group once its log has an entry, which says who votes.
  void noteOnceBegun(GroupReplica replica) {
    AtomicBoolean noted = new AtomicBoolean();
    replica.onApplied(
        index -> {
          if (index > 0 && !noted.getAndSet(true)) {
            write(replica.group());
          }
        });
  }

  private void write(int group) {
    try {
      Files.writeString(
          note(group),
          "This server has founded that group and must not do so again.\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.SYNC);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("why", e.toString()).log("founding not noted until the next start");
    }
  }

  private Path note(int group) {
    String name = "founded-%s-%s-%s".formatted(config.cluster(), config.incarnation(), group);
    return config.tls().certificate().resolveSibling(name);
  }

  private Path data(int group) {
    return config.data().resolve("group-" + group);
  }
}
