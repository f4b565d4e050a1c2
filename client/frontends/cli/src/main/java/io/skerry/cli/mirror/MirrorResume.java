package io.skerry.cli.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Resumes a link.
@Command(
    name = "resume",
    header = "Continue a paused link.",
    footer = {"  skerry mirror resume data"})
final class MirrorResume extends LinkSubcommand {
  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {
    operations(admin, link).resume();
    return done("resumed " + link.name());
  }
}
