package io.skerry.cli.activity;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.ActivityFilter;
import io.skerry.client.Skerry;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transfer.undo.SkippedChange;
import io.skerry.transfer.undo.Undo;
import io.skerry.transfer.undo.UndoStep;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarStyle;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Reverses the changes of a user, a device or a period.
@Command(
    name = "undo",
    header = "Undo the changes of a user, a device or a period.",
    description =
        "Reverses the selected edits, creations, renames and deletions, and keeps all other work."
            + " Entries that others changed later are listed and left as they are. Nothing is"
            + " destroyed, so an undo can be undone. To resume an interrupted one, repeat it.",
    footer = {
      "  skerry undo /data/team --device bobs-laptop --since 2h --dry-run",
      "  skerry undo /data/team --user bob --since '2027-01-04 09:30' --yes"
    })
public final class UndoCommand extends Subcommand {
  @Mixin private final ActivityOptions options = new ActivityOptions();

  @Option(names = "--dry-run", description = "List the steps without taking them.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final List<SkippedChange> skipped = new ArrayList<>();

  /// @param steps only in a dry run
  /// @param redo the command that undoes this one
  private record Report(
      boolean dryRun,
      long reverted,
      long renamed,
      long restored,
      long deleted,
      List<UndoStep> steps,
      List<SkippedChange> skipped,
      Optional<Instant> retainedSince,
      Optional<String> redo) {}

  @Override
  public Integer call() throws IOException {
    RemotePath path = options.path();
    ActivityFilter filter = options.filter();
    if (filter.user().isEmpty() && filter.device().isEmpty() && filter.since().isEmpty()) {
      throw CommandException.usage(
          "select changes with --user, --device or --since; see: "
              + ShellCommand.of("skerry activity %s", path));
    }
    return AdminRunner.run(context(), List.of(path), skerry -> undo(skerry, path, filter));
  }

  private void undo(Skerry skerry, RemotePath path, ActivityFilter filter) throws IOException {
    Undo undo = Undo.plan(skerry, Operands.resolveEntry(skerry.files(), path).path(), filter);
    ActivityOptions.warnOfGap(terminal(), undo.retainedSince());
    if (undo.authors().isEmpty() && !(filter.user().isEmpty() && filter.device().isEmpty())) {
      throw CommandException.of(
          "no change matches; for the users and devices, see: "
              + ShellCommand.of("skerry activity %s", path));
    }
    undo.skipped().forEach(this::skip);
    Map<UndoStep.Action, Long> counts =
        undo.steps().collect(Collectors.groupingBy(UndoStep::action, Collectors.counting()));
    Optional<ShellCommand> redo = Optional.empty();
    if (!dryRun && !counts.isEmpty()) {
      confirm(path, counts);
      Undo.Result result = run(undo, ActivityOptions.undoCommand(path, filter));
      counts = result.done();
      redo =
          Optional.of(ActivityOptions.undoCommand(path, result.redo()))
              .filter(_ -> !result.done().isEmpty());
    }
    report(undo, counts, redo);
    if (!dryRun && !skipped.isEmpty()) {
      throw CommandException.of(skipped.size() + " skipped");
    }
  }

  private void confirm(RemotePath path, Map<UndoStep.Action, Long> counts) throws IOException {
    String plan =
        "In " + path + ", this will " + describe(counts, "revert", "rename", "restore", "delete");
    if (!yes && !terminal().isInteractive()) {
      throw CommandException.of(plan + "; confirm with --yes, or list the steps with --dry-run");
    } else if (!yes) {
      terminal().confirm(plan + '.');
    }
  }

  private Undo.Result run(Undo undo, ShellCommand again) throws IOException {
    Optional<ProgressBar> bar =
        Optional.of(ProgressBar.builder())
            .filter(_ -> terminal().isInteractive() && !json)
            .map(it ->
                it.setTaskName("undoing")
                    .setInitialMax(undo.steps().count())
                    .setStyle(ProgressBarStyle.ASCII)
                    .clearDisplayOnFinish()
                    .build());
    Thread command = Thread.currentThread();
    try (CancelOnSignal signals = new CancelOnSignal()) {
      signals.onSignal(command::interrupt);
      try {
        return undo.run(
            new Undo.Listener() {
              @Override
              public void advanced(UndoStep step) {
                bar.ifPresent(ProgressBar::step);
              }

              @Override
              public void skipped(SkippedChange change) {
                skip(change);
              }
            });
      } catch (IOException e) {
        terminal().note("the undo is incomplete; to resume it, run: " + again);
        throw e;
      } finally {
        bar.ifPresent(ProgressBar::close);
      }
    }
  }

  private void skip(SkippedChange change) {
    skipped.add(change);
    if (!json) {
      terminal().note("skipped " + change.path() + ": " + change.explanation());
    }
  }

  private void report(Undo undo, Map<UndoStep.Action, Long> counts, Optional<ShellCommand> redo) {
    if (json) {
      terminal()
          .json(
              new Report(
                  dryRun,
                  counts.getOrDefault(UndoStep.Action.REVERT, 0L),
                  counts.getOrDefault(UndoStep.Action.RENAME, 0L),
                  counts.getOrDefault(UndoStep.Action.RESTORE, 0L),
                  counts.getOrDefault(UndoStep.Action.DELETE, 0L),
                  dryRun ? undo.steps().toList() : List.of(),
                  skipped,
                  undo.retainedSince(),
                  redo.map(ShellCommand::toString)));
    } else if (counts.isEmpty()) {
      printLine(skipped.isEmpty() ? "nothing to undo" : "nothing undone");
    } else if (dryRun) {
      undo.steps()
          .forEach(it ->
              printLine(
                  "%-7s %s%s"
                      .formatted(
                          it.action(), it.path(), it.to().map(to -> " -> " + to).orElse(""))));
      printLine("would " + describe(counts, "revert", "rename", "restore", "delete"));
    } else {
      printLine(describe(counts, "reverted", "renamed", "restored", "deleted"));
      redo.ifPresent(it -> terminal().note("to reverse these steps, run: " + it));
    }
  }

  /// @param verbs one for each action
  private static String describe(Map<UndoStep.Action, Long> counts, String... verbs) {
    Iterator<String> verb = List.of(verbs).iterator();
    return Stream.of(UndoStep.Action.values())
        .map(it -> verb.next() + ' ' + counts.getOrDefault(it, 0L))
        .collect(Collectors.joining(", "));
  }
}
