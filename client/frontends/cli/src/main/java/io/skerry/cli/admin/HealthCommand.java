package io.skerry.cli.admin;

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
import java.io.IOException;
import java.util.List;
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
      printProblems(problems);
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

  private void printProblems(List<HealthProblem> problems) {
    for (HealthProblem problem : problems) {
      printLine("");
      printLine(problem.subject() + ": " + problem.code().tag(problem.description()));
      printAction("automatic action", problem.automaticAction());
      printAction("operator action", problem.operatorAction());
    }
  }

  private void printAction(String label, String action) {
    if (!action.isEmpty()) {
      printLine("  " + label + ": " + action);
    }
  }
}
