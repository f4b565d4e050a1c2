package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorConfig;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Changes the settings of a link.
@Command(
    name = "set",
    header = "Change a link's schedule, bandwidth limit or conflict rules.",
    footer = {
      "  skerry mirror set data --every 1h --bwlimit 5M",
      "  skerry mirror set data --every continuous --bwlimit 0"
    })
final class MirrorSet extends LinkSubcommand {
  @Mixin private LinkOptions options = new LinkOptions();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {

    if (options.isEmpty()) {
      throw CommandException.usage("specify --every, --bwlimit or --conflict");
    }
    MirrorConfig.Settings settings =
        operations(admin, link)
            .configure(old -> options.apply(old, link.role() == MirrorConfig.Role.PEER));
    return done("changed " + link.name() + ": " + LinkText.schedule(settings));
  }
}
