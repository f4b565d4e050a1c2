package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.mirror.link.LinkConflictRules;
import io.skerry.proto.types.MirrorConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options that `mirror create` and `mirror set` share.
final class LinkOptions {
  @Option(
      names = "--every",
      paramLabel = "INTERVAL",
      description = "Time between rounds, such as 15m, or continuous, as for a new link.")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--bwlimit",
      paramLabel = "RATE",
      description = "Limit file content to this many bytes per second, such as 2M; 0 for no limit.")
  private Optional<String> bandwidth = Optional.empty();

  @Option(
      names = "--conflict",
      paramLabel = "[PATTERN=]POLICY",
      description =
          "For a two-way link: keep-both (default), local, remote or merge, optionally for"
              + " a gitignore pattern. Local is the cluster that created the link. Can be"
              + " repeated; the last matching pattern wins.")
  private List<String> conflicts = List.of();

  boolean isEmpty() {
    return every.isEmpty() && bandwidth.isEmpty() && conflicts.isEmpty();
  }

  /// Returns `settings` with the given options.
  ///
  /// @throws CommandException if an option is invalid
  MirrorConfig.Settings apply(MirrorConfig.Settings settings, boolean twoWay) {
    Map<String, String> options = settings.options();
    if (!conflicts.isEmpty()) {
      if (!twoWay) {
        throw CommandException.usage("--conflict applies only to a two-way link");
      }
      try {
        options = LinkConflictRules.store(options, conflicts);
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(String.valueOf(e.getMessage()));
      }
    }
    return new MirrorConfig.Settings(
        settings.version(),
        settings.paused(),
        every
            .map(it -> it.equals("continuous") ? Duration.ZERO : Quantity.parseDuration(it))
            .orElse(settings.interval()),
        bandwidth.map(Quantity::parseBytes).orElse(settings.bytesPerSecond()),
        options);
  }
}
