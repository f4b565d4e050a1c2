package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.SiteOperations;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Reverses a failover.
@Command(
    name = "failback",
    header = "Return to the old primary after a failover.",
    description =
        "Run this at both clusters, in either order. Merges the old primary's own changes into the"
            + " new one, brings it up to date and switches over to it. Can be repeated after an"
            + " interruption.",
    footer = {"  skerry mirror failback --all", "  skerry mirror failback data"})
final class MirrorFailback extends RoleSubcommand {
  @Mixin private LinkRoot root = new LinkRoot();

  MirrorFailback() {
    super(SiteOperations.Change.FAILBACK);
  }

  @Override
  int run(Skerry admin, List<MirrorLink> links) throws IOException {
    return isDryRun()
        ? printPreview(preview(admin, links, false))
        : perform(admin, links, Optional.of(root), false);
  }
}
