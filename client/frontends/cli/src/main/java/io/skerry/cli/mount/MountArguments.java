package io.skerry.cli.mount;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.fuse.MountOptions;
import io.skerry.fuse.linux.MountFlag;
import io.skerry.fuse.linux.MountPoint;
import io.skerry.proto.types.Spelling;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the arguments and `-o` options of the mount commands.
final class MountArguments {
  /// A number without a unit means seconds, as in other file systems.
  private static final Pattern TIME = Pattern.compile("(\\d*\\.?\\d+)(ms|s|m|h|)");

  private static final Duration MAX_TIME = Duration.ofHours(1);

  private static final Set<String> FLAGS =
      Set.of(
          "rw",
          "ro",
          "noexec",
          "allow_other",
          "default_permissions",
          "hard",
          "soft",
          "writeback",
          "nolookahead",
          RepositoryReadPolicy.TRUST_OPTION);
  private static final List<String> VALUED =
      List.of("metrics", "staleness", "commit", "threads", "metadata_cache", "content_cache");

  private MountArguments() {}

  static MountOptions parse(String path, List<String> arguments) {
    MountOptions options = MountOptions.of(path);
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      String name = equals < 0 ? argument : argument.substring(0, equals);
      String value = equals < 0 ? "" : argument.substring(equals + 1);
      if (equals >= 0 && FLAGS.contains(name)) {
        throw CommandException.usage(argument + ": the option " + name + " takes no value");
      }
      options =
          switch (name) {
            case "rw", RepositoryReadPolicy.TRUST_OPTION -> options;
            case "metrics" -> options; // see metricsAddress
            case "ro" -> options.with(MountFlag.READ_ONLY);
            case "noexec" -> options.with(MountFlag.NO_EXEC);
            case "allow_other" -> with(options, MountFlag.ALLOW_OTHER);
            case "default_permissions" -> options.with(MountFlag.DEFAULT_PERMISSIONS);
            case "hard", "soft" -> options.withHard(name.equals("hard"));
            case "writeback" -> options.with(MountFlag.WRITEBACK);
            case "nolookahead" -> options.withoutLookahead();
            case "staleness" -> withStaleness(options, parseDuration(argument, value));
            case "commit" -> options.withCommitInterval(parseDuration(argument, value));
            case "threads" -> threads(options, argument, value);
            case "metadata_cache" ->
                options.withMetadataCacheBytes(parseMebibytes(argument, value));
            case "content_cache" ->
                options.withContentCacheBytes(parseContentCacheSize(argument, value));
            default ->
                throw CommandException.usage(
                    "unknown mount option \"" + argument + '"' + suggestion(name));
          };
    }
    return options;
  }

  private static String suggestion(String name) {
    return Spelling.suggestion(
        name, Stream.concat(FLAGS.stream(), VALUED.stream()).sorted().toList());
  }

  /// Returns the address in the last `metrics` option. The default host is the loopback address.
  static Optional<HostPort> metricsAddress(List<String> arguments) {
    Optional<HostPort> address = Optional.empty();
    for (String argument : arguments) {
      if (argument.equals("metrics") || argument.startsWith("metrics=")) {
        String value = argument.substring(argument.indexOf('=') + 1);
        try {
          address = Optional.of(HostPort.parse(value.contains(":") ? value : "127.0.0.1:" + value));
        } catch (IllegalArgumentException e) {
          throw CommandException.usage(argument + ": expected [HOST:]PORT, such as metrics=9442");
        }
      }
    }
    return address;
  }

  private static MountOptions with(MountOptions options, MountFlag flag) {
    try {
      return options.with(flag);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private static MountOptions withStaleness(MountOptions options, Duration staleness) {
    try {
      return options.withStaleness(staleness);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private static Duration parseDuration(String argument, String value) {
    Matcher parts = TIME.matcher(value);
    if (parts.matches()) {
      double millis =
          Double.parseDouble(parts.group(1))
              * switch (parts.group(2)) {
                case "ms" -> 1;
                case "m" -> 60_000;
                case "h" -> 3_600_000;
                default -> 1_000;
              };
      if (millis <= MAX_TIME.toMillis()) {
        return Duration.ofMillis(Math.round(millis));
      }
    }
    throw CommandException.usage(
        argument + ": expected a duration of at most 1h, such as 500ms, 5s or 2m");
  }

  private static MountOptions threads(MountOptions options, String argument, String value) {
    try {
      return options.withThreads(Integer.parseInt(value));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(argument + ": expected a number from 1 to 256");
    }
  }

  private static long parseMebibytes(String argument, String value) {
    if (!value.matches("[0-9]{1,5}")) {
      throw CommandException.usage(argument + ": expected a size in MiB from 0 to 99999");
    }
    return Long.parseLong(value) << 20;
  }

  private static long parseContentCacheSize(String argument, String value) {
    if (!value.matches("[0-9]{2,9}") || Long.parseLong(value) < 64) {
      throw CommandException.usage(argument + ": expected a size in MiB of at least 64");
    }
    return Long.parseLong(value) << 20;
  }

  /// Resolves symbolic links, giving the mount point as it appears in the mount table.
  static Path mountPoint(CommandContext context, String argument) throws IOException {
    Path absolute = context.normalizedPath(argument);
    Path parent = absolute.getParent();
    if (parent == null || absolute.getFileName() == null) {
      throw CommandException.usage(argument + ": cannot be used as a mount point");
    }
    Path dir = parent.toRealPath().resolve(absolute.getFileName());
    // Do not stat an active mount, which may hang.
    boolean link = !new MountPoint(dir).isMounted() && Files.isSymbolicLink(dir);
    return link ? dir.toRealPath() : dir.normalize();
  }

  /// Returns the log file of the background process.
  static Path logFile(CommandContext context, String argument) {
    if (!argument.isEmpty()) {
      return context.localPath(argument);
    }
    return context.stateDirectory().resolve("mount.log");
  }
}
