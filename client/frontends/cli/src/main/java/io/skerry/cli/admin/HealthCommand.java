package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.Outage;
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
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Optional<Outage> outage;
    Optional<HealthReport> report = Optional.empty();
    try (Skerry skerry = new Connections(context()).open()) {
      outage = OutageOutput.detect(context(), skerry, List.of());
      if (outage.isEmpty() || outage.get().report().isRootAvailable()) {
        report = Optional.of(skerry.cluster().health());
      }
    }
    String status = outage.isPresent() ? "failed" : report.orElseThrow().status();
    List<HealthReport.Problem> reported = report.map(HealthReport::problems).orElse(List.of());
    List<HealthReport.Problem> problems =
        outage.map(it -> it.problemsWith(reported)).orElse(reported);
    if (json) {
      terminal()
          .json(
              Json.object(
                  "status", status,
                  "problems", problems.stream().map(HealthCommand::json).toList(),
                  "missingReplicas", report.map(HealthReport::missingReplicas),
                  "inconsistent", report.map(HealthReport::inconsistent),
                  "activities", report.map(HealthReport::activities).orElse(List.of()),
                  "warnings", report.map(HealthReport::warnings).orElse(List.of()),
                  "outage", outage.map(OutageOutput::new).map(OutageOutput::json)));
    } else {
      printLine("status: " + status);
      report.ifPresent(this::printSummary);
      printProblems(problems);
      outage.ifPresent(it -> new OutageOutput(it).lines().forEach(this::printLine));
    }
    return status.equals("failed") ? ExitCode.FAILED : ExitCode.DONE;
  }

  static Object json(HealthReport.Problem problem) {
    return Json.object(
        "subject", problem.subject(),
        "description", problem.description(),
        "automaticAction", problem.automaticAction(),
        "operatorAction", problem.operatorAction());
  }

  private void printSummary(HealthReport report) {
    printLine("missing replicas: " + report.missingReplicas());
    printLine("inconsistent replicas: " + report.inconsistent());
    report.warnings().forEach(warning -> printLine("warning: " + warning));
    report.activities().forEach(this::printLine);
  }

  private void printProblems(List<HealthReport.Problem> problems) {
    for (HealthReport.Problem problem : problems) {
      printLine("");
      printLine(problem.subject() + ": " + problem.description());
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
