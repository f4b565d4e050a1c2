package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.MirrorOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Promotes a replica without its primary.
@Command(
    name = "failover",
    header = "Make this cluster the primary after the other one is lost.",
    description =
        "Returns the namespace to its recovery point and makes it writable. If the"
            + " primary is reachable, use switchover, which loses nothing. Can be repeated after"
            + " an interruption.",
    footer = {"  skerry mirror failover data", "  skerry mirror failover data --yes"})
final class MirrorFailover extends LinkSubcommand {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--force",
      description = "Also promote a side that was superseded or restored from a backup.")
  private boolean force;

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {

    MirrorOperations operations = operations(admin, link);
    if (!yes && operations.failoverMayLoseChanges()) {
      confirm(
          "/%s becomes writable without the other side's changes since the recovery point (%s)"
              .formatted(link.namespace(), LinkText.recoveryPoint(link)));
    }
    MirrorOperations.Failover result = operations.failover(force);
    List<String> lines = new ArrayList<>();
    lines.add(
        "/%s is %s the primary, at epoch %d"
            .formatted(link.namespace(), result.changed() ? "now" : "already", result.epoch()));
    result.recoveryPoint().ifPresent(time -> lines.add("recovery point: " + LinkText.time(time)));
    result
        .safetySnapshot()
        .ifPresent(
            name -> lines.add("snapshot " + name + " keeps the files of an incomplete round"));
    lines.add(
        "keep clients away from the old primary; when it is back, run here: "
            + "skerry mirror failback "
            + link.name());
    return done(String.join("\n", lines), Optional.of(result));
  }
}
