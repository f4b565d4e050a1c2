package io.skerry.cli.snapshot;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Locks a snapshot until a date.
@Command(
    name = "lock",
    header = "Protect a snapshot from deletion until a date.",
    description = {
      "Requires an administrator. A lock can be extended, but never shortened or removed."
    },
    footer = {
      "  skerry --as admin snapshot lock demo release-1 --until 30d",
      "  skerry --as admin snapshot lock demo release-1 --until 2035-01-01"
    })
public final class SnapshotLock extends SnapshotSubcommand {

  private record Result(String namespace, String name, Instant lockedUntil) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Option(
      names = "--until",
      required = true,
      paramLabel = "TIME",
      description = "A date (00:00 UTC), a time such as 2035-01-01T12:00:00Z, or a duration.")
  private String until = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "Name of the snapshot.")
  private String name = "";

  @Override
  void run(FileSystem files, String namespace) throws IOException {
    Instant end = end();
    files.snapshots().lock(namespace, name, end);
    if (json) {
      terminal().json(new Result(namespace, name, end));
    } else {
      printLine("locked snapshot " + name + " of /" + namespace + " until " + end);
    }
  }

  private Instant end() {
    try {
      if (!until.contains("-")) {
        return Instant.now().plus(Quantity.parseDuration(until)).truncatedTo(ChronoUnit.SECONDS);
      }
      return OffsetDateTime.parse(until.contains("T") ? until : until + "T00:00Z").toInstant();
    } catch (DateTimeException | ArithmeticException | CommandException e) {
      throw CommandException.usage(
          "invalid time \"" + until + "\"; examples: 2035-01-01, 2035-01-01T12:00:00Z, 30d");
    }
  }
}
