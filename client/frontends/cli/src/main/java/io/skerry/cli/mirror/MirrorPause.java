package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Pauses a link.
@Command(
    name = "pause",
    header = "Stop copying until the link is resumed.",
    footer = {"  skerry mirror pause data"})
final class MirrorPause extends LinkSubcommand {
  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {
    operations(admin, link).pause();
    return done(
        "paused %s; continue with: %s"
            .formatted(link.name(), ShellCommand.of("skerry mirror resume %s", link.name())));
  }
}
