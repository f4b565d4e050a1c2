package io.skerry.syncdaemon.folder;

import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.Units;
import io.skerry.sync.Conflict;
import io.skerry.sync.EntryType;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/// Formats the events and results of a sync, for the log of a job and for front ends.
public final class SyncText {
  private static final int MAX_LINES_PER_KIND = 20;

  private SyncText() {}

  /// Returns a number with its noun, such as `2 files`.
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /// Returns whether a pass changed anything.
  public static boolean hasChanges(SyncReport report) {
    return report.uploaded().changes() + report.downloaded().changes() + report.merged() > 0;
  }

  /// Returns one line with the totals of a pass.
  public static String summary(SyncReport report) {
    StringJoiner line = new StringJoiner("; ").setEmptyValue("up to date");
    add(line, report.uploaded().changes(), "up: " + totals(report.uploaded()));
    add(line, report.downloaded().changes(), "down: " + totals(report.downloaded()));
    add(line, report.merged(), report.merged() + " merged");
    add(line, report.conflicts(), count(report.conflicts(), "conflict"));
    int left = report.problems().size();
    add(line, left, count(left, "path") + " not synchronized");
    return line
        + (report.ignored() > 0 ? " (" + count(report.ignored(), "path") + " ignored)" : "");
  }

  private static String totals(SyncReport.Totals totals) {
    StringJoiner line = new StringJoiner(", ");
    add(
        line,
        totals.files(),
        count(totals.files(), "file") + " (" + Units.formatRoundedSize(totals.bytes()) + ")");
    add(
        line,
        totals.directories(),
        totals.directories() + (totals.directories() == 1 ? " directory" : " directories"));
    add(line, totals.moved(), totals.moved() + " renamed");
    add(line, totals.deleted(), totals.deleted() + " deleted");
    add(line, totals.attributes(), count(totals.attributes(), "attribute change"));
    return line.toString();
  }

  private static void add(StringJoiner line, long count, String text) {
    if (count > 0) {
      line.add(text);
    }
  }

  /// Returns one line with the direction, action and path.
  public static String change(SyncListener.Change change) {
    return "%-4s %-10s %s%s%s"
        .formatted(
            direction(change),
            label(change.action()),
            change.from().isEmpty() ? "" : change.from() + " -> ",
            change.path(),
            change.type() == EntryType.DIRECTORY ? "/" : "");
  }

  /// Returns `up` or `down`.
  public static String direction(SyncListener.Change change) {
    return change.target() == Side.REMOTE ? "up" : "down";
  }

  /// Returns one line with the path and its conflict copy.
  public static String conflict(Conflict conflict) {
    String version = conflict.copyIsLocal() ? "local" : "remote";
    return "conflict: "
        + conflict.path()
        + conflict
            .copy()
            .map(copy -> "; the " + version + " version is kept as " + copy)
            .orElse("");
  }

  /// Returns `PATH: REASON`.
  public static String describe(Problem problem) {
    return (problem.path().isEmpty() ? "." : problem.path()) + ": " + problem.message();
  }

  /// Returns a bounded number of lines that say what is wrong and what to do.
  public static List<String> problems(List<Problem> problems, Path folder) {
    List<String> lines = new ArrayList<>();
    for (Problem.Kind kind : Problem.Kind.values()) {
      List<Problem> group = problems.stream().filter(it -> it.kind() == kind).toList();
      if (kind == Problem.Kind.DELETION || kind == Problem.Kind.QUEUED) {
        lines.addAll(heldTrees(group, folder));
        continue;
      }
      boolean collective = kind == Problem.Kind.OTHER_DIRECTION;
      int total = collective ? group.size() : 1;
      group.stream()
          .limit(collective ? 1 : MAX_LINES_PER_KIND)
          .forEach(it -> lines.add(advice(it, total, folder)));
      if (!collective && group.size() > MAX_LINES_PER_KIND) {
        lines.add(
            "and "
                + (group.size() - MAX_LINES_PER_KIND)
                + " more; skerry sync --json lists them all");
      }
    }
    return lines;
  }

  /// Returns one line for each top-level directory and cause, so that a confirmation covers nothing
  /// that the user has not been shown.
  private static List<String> heldTrees(List<Problem> problems, Path folder) {
    Set<String> directories = new HashSet<>();
    for (Problem problem : problems) {
      if (problem.path().contains("/")) {
        directories.add(topLevel(problem));
      }
    }
    Map<List<String>, List<Problem>> trees = new LinkedHashMap<>();
    for (Problem problem : problems) {
      String top = topLevel(problem);
      List<String> key = List.of(directories.contains(top) ? top : "", problem.message());
      trees.computeIfAbsent(key, _ -> new ArrayList<>()).add(problem);
    }
    List<String> lines = new ArrayList<>();
    trees.values().stream()
        .limit(MAX_LINES_PER_KIND)
        .forEach(tree -> lines.add(advice(tree.get(0), tree.size(), folder)));
    if (trees.size() > MAX_LINES_PER_KIND) {
      lines.add(
          "and more in "
              + (trees.size() - MAX_LINES_PER_KIND)
              + " directories; skerry sync --json lists them all");
    }
    return lines;
  }

  private static String topLevel(Problem problem) {
    return problem.path().split("/", 2)[0];
  }

  private static String advice(Problem problem, int total, Path folder) {
    String paths = problem.path() + (total > 1 ? " and " + (total - 1) + " more" : "");
    return switch (problem.kind()) {
      case ERROR -> describe(problem);
      case BUSY -> describe(problem) + "; the next pass tries again";
      case CONFLICT ->
          "%s; run: %s|remote|both"
              .formatted(
                  describe(problem),
                  ShellCommand.of(
                      "skerry sync resolve %s --keep local", folder.resolve(problem.path())));
      case DELETION ->
          "%s: %s; to get the files back, run: %s (without --restore if this was intended)"
              .formatted(
                  paths,
                  problem.message(),
                  ShellCommand.of("skerry sync confirm --restore %s", folder));
      case EXPOSED ->
          "%s; to upload it, run: %s (skerry sync ignore keeps it private)"
              .formatted(describe(problem), ShellCommand.of("skerry sync confirm %s", folder));
      case QUEUED -> paths + ": " + problem.message() + " after the earlier changes are decided";
      case OTHER_DIRECTION ->
          paths + ": changed on the receiving side; left alone because of --direction";
    };
  }

  /// Returns the spelling of a constant in output, such as `other-direction`.
  public static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
