package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Ends a link.
@Command(
    name = "delete",
    header = "End a link and keep the files on both sides.",
    description =
        "Revokes the link's identity. A replica returns to its recovery point and becomes"
            + " writable.",
    footer = {"  skerry mirror delete data"})
final class MirrorDelete extends LinkSubcommand {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--force",
      description = "Also if this side is frozen, or is a replica without a recovery point.")
  private boolean force;

  @Mixin private LinkRoot root = new LinkRoot();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {

    if (!yes) {
      confirm(
          "deleting "
              + link.name()
              + " cannot be undone, and a new one-way link needs an empty target");
    }
    return done(operations(admin, link, root).delete(force));
  }
}
