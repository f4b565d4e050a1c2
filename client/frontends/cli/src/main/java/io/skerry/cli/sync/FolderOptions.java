package io.skerry.cli.sync;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.proto.types.Spelling;
import io.skerry.sync.Direction;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that `sync` and `sync add` share.
public final class FolderOptions {
  @Option(
      names = "--every",
      paramLabel = "INTERVAL",
      description = "Keep running, with one pass per interval, such as 15m.")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--direction",
      paramLabel = "both|up|down",
      description = "Propagate all changes (default), only local ones, or only the cluster's.")
  private String direction = "both";

  @Option(
      names = "--only",
      paramLabel = "SUBTREE",
      description = "Synchronize only this path, relative to the folder. Can be repeated.")
  private List<String> only = List.of();

  @Option(
      names = "--conflict",
      paramLabel = "[PATTERN=]POLICY",
      description =
          "keep-both (default), local, remote, merge or manual, optionally for a gitignore"
              + " pattern. Can be repeated; the last matching pattern wins.")
  private List<String> conflicts = List.of();

  @Option(
      names = "--bwlimit",
      paramLabel = "RATE",
      description = "Limit file content to this many bytes per second, such as 500K or 2M.")
  private String bandwidth = "0";

  @Option(
      names = "--device",
      paramLabel = "NAME",
      description = "Name in conflict copies (default: as in the last run, or the host name).")
  private Optional<String> device = Optional.empty();

  /// Returns the default options for a cluster directory that is only read.
  static FolderOptions downOnly() {
    FolderOptions options = new FolderOptions();
    options.direction = "down";
    return options;
  }

  /// @throws CommandException if the interval is invalid
  public Optional<Duration> every() {
    Optional<Duration> interval = every.map(Quantity::parseDuration);
    if (interval.isPresent() && !interval.get().isPositive()) {
      throw CommandException.usage("--every must be at least 1s");
    }
    return interval;
  }

  /// @param folder from `CommandContext.normalizedPath`
  /// @throws CommandException if an option is invalid
  public FolderSettings settings(CommandContext context, Path folder, RemotePath remote)
      throws IOException {
    String defaultDevice = FolderSync.defaultDevice(folder, context.processEnvironment());
    try {
      return new FolderSettings(
          folder,
          remote.path(),
          choice("--direction", direction, Direction.values()),
          conflicts,
          only.stream()
              .map(path -> path.replace(File.separatorChar, '/'))
              .map(path -> path.replaceAll("^(\\./)+|(?<=.)/+$", ""))
              .toList(),
          Quantity.parseBytes(bandwidth),
          device.orElse(defaultDevice));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Parses an option's value as the [#label] of a constant.
  public static <E extends Enum<E>> E choice(String option, String text, E[] values) {
    List<String> names = Stream.of(values).map(FolderOptions::label).toList();
    if (!names.contains(text)) {
      throw CommandException.usage(
          option
              + " must be one of: "
              + String.join(", ", names)
              + Spelling.suggestion(text, names));
    }
    return values[names.indexOf(text)];
  }

  /// Returns the spelling of a constant in options and output.
  public static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
