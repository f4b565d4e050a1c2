package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Exchanges the roles of a one-way link.
@Command(
    name = "switchover",
    header = "Make this cluster the primary without losing a write.",
    description =
        "Needs both clusters. The old primary becomes the replica, and writes fail on"
            + " both sides during the last round. Can be repeated after an interruption.",
    footer = {"  skerry mirror switchover data", "  skerry mirror switchover data --to-peer"})
final class MirrorSwitchover extends LinkSubcommand {
  @Option(names = "--to-peer", description = "Make the other cluster the primary instead.")
  private boolean toPeer;

  @Mixin private LinkRoot root = new LinkRoot();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {
    return done(operations(admin, link, root).switchover(toPeer));
  }
}
