package io.skerry.cli.file;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints what happens in a tree, one line for each change.
@Command(
    name = "watch",
    header = "Follow the changes below a directory, or of one file.",
    description = {
      "",
      "Prints a line for each change, in order, until it is stopped: none is missing and none comes"
          + " twice, also when servers fail meanwhile. What happens in directories that you may not"
          + " list is not shown.",
      "",
      "Changes are kept for a week by default. To go on later, remember the place of the last line "
          + "(--json has it) or ask for the present one with --place."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry watch /demo                        everything in the namespace, from now on",
      "  skerry watch --json /demo/inbox           one JSON object for each change",
      "  skerry watch -n 1 /demo/inbox             wait for one change",
      "  place=$(skerry watch --place /demo)       take the place, then list; later:",
      "  skerry watch --from $place --until-idle 2 /demo",
      "                                            what has happened since, then end"
    })
public final class WatchCommand implements Callable<Integer> {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Option(
      names = "--from",
      paramLabel = "PLACE",
      description = "Begin behind this place instead of now.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--place", description = "Print the present place and end.")
  private boolean place;

  @Option(names = "--json", description = "A JSON object a line.")
  private boolean json;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "End after N changes.")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--until-idle",
      paramLabel = "SECONDS",
      description = "End when nothing has happened for so long.")
  private Optional<Double> idleSeconds = Optional.empty();

  @Parameters(paramLabel = "PATH", description = "A directory or file.")
  private String path = "";

  private final CommandContext shell;

  public WatchCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < 1 || idleSeconds.filter(seconds -> !(seconds > 0 && seconds < 1e9)).isPresent()) {
      throw CommandException.usage("watch: --count and --until-idle must be positive");
    }
    RemotePath watched = RemotePath.parse(path);
    try (Skerry skerry = new Connections(shell).open(List.of(watched));
        ChangeFeed feed =
            from.isPresent()
                ? skerry.files().watch(watched.path(), from.get())
                : skerry.files().watch(watched.path())) {
      if (place) {
        shell.terminal().step(feed.place());
        return ExitCode.DONE;
      }
      if (shell.terminal().interactive()) {
        shell.terminal().note("watching " + watched.path() + " (end with Ctrl-C)");
      }
      return follow(feed);
    }
  }

  private int follow(ChangeFeed feed) throws IOException, InterruptedException {
    Duration wait =
        idleSeconds.map(seconds -> Duration.ofMillis((long) (seconds * 1_000))).orElse(WAIT);
    long left = count;
    while (true) {
      List<ChangeEvent> events = next(feed, wait);
      for (ChangeEvent event : events) {
        shell.terminal().line(json ? json(event) : text(event));
        left--;
        if (left == 0) {
          return ExitCode.DONE;
        }
      }
      if (shell.terminal().broken() || (events.isEmpty() && idleSeconds.isPresent())) {
        return ExitCode.DONE;
      }
    }
  }

  /// Goes on when servers come back: who waits for changes waits for them, too.
  private List<ChangeEvent> next(ChangeFeed feed, Duration wait)
      throws IOException, InterruptedException {
    boolean told = false;
    while (true) {
      try {
        return feed.next(wait);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.UNAVAILABLE || idleSeconds.isPresent()) {
          throw e;
        }
        if (!told) {
          shell
              .terminal()
              .error(FailureReason.line(e) + "; trying again, no change will be missed");
          told = true;
        }
      }
    }
  }

  private static String text(ChangeEvent event) {
    String before = event.from().map(from -> from.path() + " -> ").orElse("");
    return TIME.format(event.time())
        + String.format(Locale.ROOT, " %-10s ", word(event))
        + before
        + event.path();
  }

  private static String json(ChangeEvent event) {
    ChangeEvent.Subject subject = event.subject();
    return Json.text(
        Json.object(
            "event", word(event),
            "path", event.path(),
            "from", event.from().map(ChangeEvent.Origin::path),
            "type", ModeText.typeWord(subject.type()),
            "inode", subject.inode(),
            "parent", subject.parent(),
            "size", subject.size(),
            "version", subject.version(),
            "filled", subject.filled(),
            "time", event.time(),
            "who", event.who(),
            "number", event.number(),
            "place", event.place()));
  }

  private static String word(ChangeEvent event) {
    return event.kind().name().toLowerCase(Locale.ROOT);
  }
}
