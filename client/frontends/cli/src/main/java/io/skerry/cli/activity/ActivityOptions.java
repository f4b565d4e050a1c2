package io.skerry.cli.activity;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.ActivityFilter;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The path and the options that select changes.
final class ActivityOptions {
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Parameters(
      paramLabel = "PATH",
      description = "A file or directory, which may have been deleted.")
  private String path = "";

  @Option(names = "--user", paramLabel = "NAME", description = "Only the changes of this user.")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--device",
      paramLabel = "DEVICE",
      description = "Only the changes made with this device, key or token, by ID or name.")
  private Optional<String> device = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Start of the period: a date, a time, or an age such as 2h.")
  private Optional<String> since = Optional.empty();

  @Option(names = "--until", paramLabel = "TIME", description = "End of the period, exclusive.")
  private Optional<String> until = Optional.empty();

  RemotePath path() {
    RemotePath parsed = RemotePath.parse(path).withTrailingSlash(false);
    if (parsed.names().isEmpty()) {
      throw CommandException.usage("specify a path in a namespace; see: skerry ls /");
    }
    return parsed;
  }

  ActivityFilter filter() {
    if (Stream.of(user, device).flatMap(Optional::stream).anyMatch(String::isBlank)) {
      throw CommandException.usage("--user and --device must not be empty");
    }
    var filter =
        new ActivityFilter(
            user.orElse(""),
            device.orElse(""),
            since.map(Quantity::parseTimeOrAge),
            until.map(Quantity::parseTimeOrAge));
    if (filter.since().isPresent()
        && filter.until().filter(it -> !it.isAfter(filter.since().get())).isPresent()) {
      throw CommandException.usage("--until must be later than --since");
    }
    if (filter.since().filter(it -> it.isAfter(Instant.now().plus(MAX_CLOCK_SKEW))).isPresent()) {
      throw CommandException.usage("--since is in the future; it is now " + format(Instant.now()));
    }
    return filter;
  }

  /// Returns the command that undoes what a filter selects.
  static ShellCommand undoCommand(RemotePath path, ActivityFilter filter) {
    List<ShellCommand> options = new ArrayList<>();
    if (!filter.user().isEmpty()) {
      options.add(ShellCommand.of("--user %s", filter.user()));
    }
    if (!filter.device().isEmpty()) {
      options.add(ShellCommand.of("--device %s", filter.device()));
    }
    filter.since().ifPresent(it -> options.add(ShellCommand.of("--since %s", it)));
    filter.until().ifPresent(it -> options.add(ShellCommand.of("--until %s", it)));
    return ShellCommand.of("skerry undo %s %s", path, options);
  }

  static String format(Instant time) {
    return TIME.format(time);
  }

  static void warnOfGap(Terminal terminal, Optional<Instant> retainedSince) {
    retainedSince.ifPresent(
        it -> terminal.note("changes before " + format(it) + " are no longer recorded"));
  }
}
