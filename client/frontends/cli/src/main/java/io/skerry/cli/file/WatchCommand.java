package io.skerry.cli.file;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.FailureReason;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.json.Json;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the change feed of a tree, one line per event.
@Command(
    name = "watch",
    header = "Stream changes to a file or directory tree.",
    description = {
      "",
      "Prints each change exactly once and in order, even across server failures, until"
          + " interrupted. Omits changes in directories that you cannot list.",
      "",
      "Changes are retained for a week by default. To resume later, pass a cursor to --from. Each"
          + " --json event has a cursor, and --cursor prints the current one."
    },
    footer = {
      "  skerry watch /demo                        stream new changes in the namespace",
      "  skerry watch --json /demo/inbox           print one JSON object per change",
      "  skerry watch -n 1 /demo/inbox             wait for one change",
      "  cursor=$(skerry watch --cursor /demo)     save the current position",
      "  skerry watch --from $cursor --until-idle 2 /demo",
      "                                            print the changes since then and exit"
    })
public final class WatchCommand extends Subcommand {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Option(
      names = "--from",
      paramLabel = "CURSOR",
      description = "Start after this cursor instead of at the current position.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--cursor", description = "Print the current cursor and exit.")
  private boolean printCursor;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Exit after N changes.")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--until-idle",
      paramLabel = "SECONDS",
      description = "Exit after this many seconds without a change.")
  private Optional<Double> idleSeconds = Optional.empty();

  @Parameters(paramLabel = "PATH", description = "File or directory to watch.")
  private String path = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < 1 || idleSeconds.filter(seconds -> !(seconds > 0 && seconds < 1e9)).isPresent()) {
      throw CommandException.usage("watch: --count and --until-idle must be positive");
    }
    RemotePath operand = RemotePath.parse(path);
    try (Skerry skerry = new Connections(context()).open(List.of(operand))) {
      return watch(skerry.files(), Operands.single(skerry.files(), operand));
    }
  }

  private int watch(FileSystem files, RemotePath watched) throws IOException, InterruptedException {
    try (ChangeFeed feed =
        from.isPresent() ? files.watch(watched.path(), from.get()) : files.watch(watched.path())) {
      if (printCursor) {
        terminal().step(feed.cursor());
        return ExitCode.DONE;
      }
      if (terminal().isInteractive()) {
        terminal().note("watching " + watched.path() + " (press Ctrl-C to stop)");
      }
      return follow(feed);
    }
  }

  private int follow(ChangeFeed feed) throws IOException, InterruptedException {
    Duration wait =
        idleSeconds
            .map(seconds -> Duration.ofMillis((long) (seconds * 1_000)))
            .orElse(POLL_TIMEOUT);
    long remaining = count;
    while (true) {
      List<ChangeEvent> events = next(feed, wait);
      for (ChangeEvent event : events) {
        printLine(json ? Json.text(event) : text(event));
        remaining--;
        if (remaining == 0) {
          return ExitCode.DONE;
        }
      }
      if (terminal().hasOutputError() || (events.isEmpty() && idleSeconds.isPresent())) {
        return ExitCode.DONE;
      }
    }
  }

  /// Returns the next events. Retries while the cluster is unavailable, unless `--until-idle` is
  /// set.
  private List<ChangeEvent> next(ChangeFeed feed, Duration wait)
      throws IOException, InterruptedException {
    boolean warned = false;
    while (true) {
      try {
        return feed.next(wait);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.UNAVAILABLE || idleSeconds.isPresent()) {
          throw e;
        }
        if (!warned) {
          terminal().error(FailureReason.describe(e) + "; retrying, no changes will be missed");
          warned = true;
        }
      }
    }
  }

  private static String text(ChangeEvent event) {
    String before = event.from().map(from -> from.path() + " -> ").orElse("");
    return TIME.format(event.time())
        + String.format(Locale.ROOT, " %-10s ", kindName(event))
        + before
        + event.path();
  }

  private static String kindName(ChangeEvent event) {
    return event.kind().name().toLowerCase(Locale.ROOT);
  }
}
