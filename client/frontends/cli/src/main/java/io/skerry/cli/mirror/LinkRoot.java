package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandContext;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.LinkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The option that locates the directories of the links that this machine serves.
final class LinkRoot {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Where this machine keeps the identities and state of links (default:"
              + " $SKERRY_MIRROR_DIR, or ~/.local/state/skerry/mirror).")
  private Optional<String> directory = Optional.empty();

  Path path(CommandContext context) {
    return directory
        .or(() -> context.variable("SKERRY_MIRROR_DIR"))
        .map(context::normalizedPath)
        .orElseGet(() -> context.stateDirectory().resolve("mirror"));
  }

  /// Returns the command that serves these links.
  String runCommand(CommandContext context) {
    return context.command() + " mirror run" + directory.map(it -> " --dir " + it).orElse("");
  }

  /// Returns the link's directory, if this machine has it.
  Optional<Path> find(CommandContext context, MirrorLink link) throws IOException {
    Path path = path(context).resolve(link.name());
    boolean found = LinkDirectory.exists(path) && LinkDirectory.read(path).id().equals(link.id());
    return found ? Optional.of(path) : Optional.empty();
  }
}
