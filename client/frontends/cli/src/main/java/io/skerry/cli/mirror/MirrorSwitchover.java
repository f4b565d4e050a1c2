package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.SiteOperations;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Exchanges the roles of one-way links.
@Command(
    name = "switchover",
    header = "Hand the primary role to the other cluster without losing a write.",
    description =
        "Run this at the primary, which becomes the replica. Needs both clusters. Neither side is"
            + " writable during the last round. Can be repeated after an interruption.",
    footer = {
      "  skerry mirror switchover --all --to-peer",
      "  skerry mirror switchover data --to-peer"
    })
final class MirrorSwitchover extends RoleSubcommand {
  @Option(
      names = "--to-peer",
      description = "Make the other cluster the primary. Without it, only --dry-run is possible.")
  private boolean toPeer;

  @Mixin private LinkRoot root = new LinkRoot();

  MirrorSwitchover() {
    super(SiteOperations.Change.SWITCHOVER);
  }

  @Override
  int run(Skerry admin, List<MirrorLink> links) throws IOException {
    boolean replica = links.stream().allMatch(it -> it.role() == Role.REPLICA);
    if (!toPeer && (replica || !isDryRun())) {
      // The flag names the direction, so that a repetition never moves the role back.
      throw CommandException.of(
          "the primary's administrator must hand its role over; run %s: %s"
              .formatted(
                  replica ? "at " + links.getFirst().peer().siteName() : "at the primary",
                  ShellCommand.of("skerry mirror switchover %s --to-peer", selection())));
    }
    if (replica && !isDryRun()) {
      terminal()
          .note(
              "this site is already the replica; to make it the primary, run the command at "
                  + links.getFirst().peer().siteName());
    }
    return isDryRun()
        ? printPreview(preview(admin, links, false))
        : perform(admin, links, Optional.of(root), false);
  }
}
