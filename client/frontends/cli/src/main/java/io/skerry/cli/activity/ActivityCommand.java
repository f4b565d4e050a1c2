package io.skerry.cli.activity;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.ActivityTotals;
import io.skerry.client.ChangeAuthor;
import io.skerry.client.FileActivity;
import io.skerry.client.FileSystem;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FileType;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows who changed what.
@Command(
    name = "activity",
    header = "Show who changed what, when and from which device.",
    description =
        "Lists the latest changes in the directories that you may list, newest first, and then"
            + " counts all changes of the period by user and device. Changes are kept for 30 days.",
    footer = {
      "  skerry activity /data/team",
      "  skerry activity /data/team --user bob --since 2h",
      "  skerry activity /data/team/plan.txt --json"
    })
public final class ActivityCommand extends Subcommand {
  private static final int MAX_LIMIT = 100_000;

  @Mixin private final ActivityOptions options = new ActivityOptions();

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "Number of changes to list (default: 50).")
  private int limit = 50;

  @Option(names = "--summary", description = "Print only the counts by user and device.")
  private boolean summary;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private record Report(
      List<ActivityEntry> changes, List<ActivityTotals> summary, Optional<Instant> retainedSince) {}

  @Override
  public Integer call() throws IOException {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw CommandException.usage("-n must be between 1 and " + MAX_LIMIT);
    }
    RemotePath path = options.path();
    ActivityFilter filter = options.filter();
    return AdminRunner.run(context(), List.of(path), skerry -> print(skerry.files(), path, filter));
  }

  private void print(FileSystem files, RemotePath operand, ActivityFilter filter)
      throws IOException {
    String path = Operands.resolveEntry(files, operand).path();
    FileActivity.Page page = files.activity().list(path, filter, 0, summary ? 1 : limit);
    List<ActivityEntry> changes = summary ? List.of() : page.entries();
    if (!json) {
      printChanges(changes); // Counting a long period takes longer.
    }
    List<ActivityTotals> totals = files.activity().summarize(path, filter);
    if (json) {
      terminal().json(new Report(changes, totals, page.retainedSince()));
      return;
    } else if (totals.isEmpty()) {
      terminal().note("no matching changes");
    } else {
      printTotals(totals);
    }
    ActivityOptions.warnOfGap(
        terminal(), page.retainedSince().filter(_ -> filter.since().isPresent()));
  }

  private void printChanges(List<ActivityEntry> changes) {
    if (changes.isEmpty()) {
      return;
    }
    Table table = new Table("TIME", "USER", "DEVICE", "CHANGE", "PATH");
    for (ActivityEntry it : changes) {
      table.row(
          ActivityOptions.format(it.time()),
          it.author().user(),
          it.author()
              .device()
              .map(device -> device.note().isEmpty() ? device.id() : device.note())
              .orElse("-"),
          it.action() + (it.undo() ? " (undo)" : ""),
          it.from().map(from -> from + " -> ").orElse("")
              + it.path()
              + (it.type() == FileType.DIRECTORY ? "/" : ""));
    }
    table.print(terminal());
    printLine("");
  }

  private void printTotals(List<ActivityTotals> totals) {
    Table table =
        new Table(
            "USER", "DEVICE", "CREATED", "EDITED", "RENAMED", "DELETED", "FIRST", "LAST", "NAME");
    for (ActivityTotals it : totals) {
      Optional<ChangeAuthor.Device> device = it.author().device();
      table.row(
          it.author().user(),
          device.map(ChangeAuthor.Device::id).orElse("-"),
          it.created(),
          it.edited(),
          it.renamed(),
          it.deleted(),
          ActivityOptions.format(it.first()),
          ActivityOptions.format(it.last()),
          device.map(ActivityCommand::name).orElse(""));
    }
    table.print(terminal());
  }

  private static String name(ChangeAuthor.Device device) {
    return device.kind() == CredentialKind.DEVICE
        ? device.note()
        : (device.note() + " (" + device.kind().noun() + ')').strip();
  }
}
