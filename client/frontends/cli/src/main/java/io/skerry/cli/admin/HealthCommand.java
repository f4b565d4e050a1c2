package io.skerry.cli.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterHealth;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.Outage;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the cluster's health report.
@Command(
    name = "health",
    header = "Show cluster health; exit with 1 if the status is failed.",
    description =
        "Without a quorum, shows within five seconds which servers are reachable and the ways to"
            + " recover. If no server is reachable, waits 3 s unless --timeout is given.",
    footer = {"  skerry health", "  skerry health --json"})
public final class HealthCommand extends Subcommand {
  private static final int MAX_SIMILAR = 5;

  /// The counts and `protection` are empty if the root group has no quorum.
  private record Result(
      HealthStatus status,
      List<HealthProblem> problems,
      Optional<Long> missingReplicas,
      Optional<Long> inconsistent,
      List<HealthNotice> activities,
      List<HealthNotice> warnings,
      List<DataMovement> movements,
      Optional<DataProtection> protection,
      Optional<Outage> outage) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    ClusterHealth health;
    try (Skerry skerry = new Connections(context()).allowingStopped(json).open()) {
      health =
          ClusterHealth.of(skerry.cluster(), OutageOutput.detect(context(), skerry, List.of()));
    }
    HealthStatus status = health.status();
    List<HealthProblem> problems = health.problems();
    Optional<HealthReport> report = health.report();
    Optional<Outage> outage = health.outage();
    if (json) {
      terminal()
          .json(
              new Result(
                  status,
                  problems,
                  report.map(HealthReport::missingReplicas),
                  report.map(HealthReport::inconsistent),
                  report.map(HealthReport::activities).orElse(List.of()),
                  report.map(HealthReport::warnings).orElse(List.of()),
                  report.map(HealthReport::movements).orElse(List.of()),
                  report.map(HealthReport::protection),
                  outage));
    } else {
      printLine("status: " + status);
      report.ifPresent(this::printSummary);
      lines(problems).forEach(this::printLine);
      outage.ifPresent(it -> new OutageOutput(it).lines().forEach(this::printLine));
    }
    return status == HealthStatus.FAILED ? ExitCode.FAILED : ExitCode.DONE;
  }

  private void printSummary(HealthReport report) {
    printLine("missing replicas: " + report.missingReplicas());
    printLine("inconsistent replicas: " + report.inconsistent());
    report.protection().lines().forEach(this::printLine);
    report.warnings().forEach(warning -> printLine("warning: " + warning.line()));
    report.activities().forEach(activity -> printLine(activity.line()));
  }

  /// Describes the first few problems of each code, because a lost site causes hundreds.
  static List<String> lines(List<HealthProblem> problems) {
    Map<ProblemCode, List<HealthProblem>> byCode =
        problems.stream().collect(groupingBy(HealthProblem::code, LinkedHashMap::new, toList()));
    List<String> lines = new ArrayList<>();
    byCode.forEach((code, similar) -> {
      similar.stream().limit(MAX_SIMILAR).forEach(problem -> describe(problem, lines));
      if (similar.size() > MAX_SIMILAR) {
        int more = similar.size() - MAX_SIMILAR;
        lines.add("");
        lines.add(code.tag(more + " more like these; skerry health --json lists them all"));
      }
    });
    return lines;
  }

  private static void describe(HealthProblem problem, List<String> lines) {
    lines.add("");
    lines.add(problem.subject() + ": " + problem.code().tag(problem.description()));
    if (!problem.automaticAction().isEmpty()) {
      lines.add("  automatic action: " + problem.automaticAction());
    }
    if (!problem.operatorAction().isEmpty()) {
      lines.add("  operator action: " + problem.operatorAction());
    }
  }
}
