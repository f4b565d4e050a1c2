package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Decides on a mass deletion.
@Command(
    name = "confirm",
    header = "Carry out or undo a mass deletion or rewrite that a two-way link holds back.",
    footer = {"  skerry mirror confirm data", "  skerry mirror confirm data --restore"})
final class MirrorConfirm extends LinkSubcommand {
  @Option(names = "--restore", description = "Copy the files back instead of deleting them.")
  private boolean restore;

  @Mixin private LinkRoot root = new LinkRoot();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {
    return done(operations(admin, link, root).confirmDeletions(restore));
  }
}
