package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandContext;
import io.skerry.mirror.MirrorHost;
import io.skerry.proto.types.ShellCommand;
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
        .map(context::normalizedPath)
        .orElseGet(() -> MirrorHost.defaultRoot(context.processEnvironment()));
  }

  /// Returns the command that serves these links.
  String runCommand(CommandContext context) {
    return ShellCommand.of(
            "%s mirror run %s",
            context.command(),
            directory.stream().map(it -> ShellCommand.of("--dir %s", it)).toList())
        .toString();
  }
}
