package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Reverses a failover.
@Command(
    name = "failback",
    header = "Return to the old primary after a failover.",
    description =
        "Run this at the promoted cluster. "
            + "Needs both clusters. Keeps what only the old primary has as conflict copies,"
            + " brings it up to date and switches over to it. Can be repeated after an"
            + " interruption.",
    footer = {"  skerry mirror failback data"})
final class MirrorFailback extends LinkSubcommand {
  @Mixin private LinkRoot root = new LinkRoot();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {
    return done(operations(admin, link, root).failback());
  }
}
