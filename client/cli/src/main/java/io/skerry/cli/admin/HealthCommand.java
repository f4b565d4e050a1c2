package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the cluster's health report.
@Command(
    name = "health",
    header = "Show cluster health; exit with 1 if the status is failed.",
    footer = {"  skerry health", "  skerry health --json"})
public final class HealthCommand extends Subcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    HealthReport report;
    try (Skerry skerry = new Connections(context()).open()) {
      report = skerry.cluster().health();
    }
    if (json) {
      terminal().json(json(report));
    } else {
      print(report);
    }
    return report.status().equals("failed") ? ExitCode.FAILED : ExitCode.DONE;
  }

  private static Object json(HealthReport report) {
    return Json.object(
        "status",
        report.status(),
        "problems",
        report.problems().stream().map(HealthCommand::json).toList(),
        "missingReplicas",
        report.missingReplicas(),
        "inconsistent",
        report.inconsistent(),
        "activities",
        report.activities(),
        "warnings",
        report.warnings());
  }

  static Object json(HealthReport.Problem problem) {
    return Json.object(
        "subject", problem.subject(),
        "description", problem.description(),
        "automaticAction", problem.automaticAction(),
        "operatorAction", problem.operatorAction());
  }

  private void print(HealthReport report) {
    printLine("status: " + report.status());
    printLine("missing replicas: " + report.missingReplicas());
    printLine("inconsistent replicas: " + report.inconsistent());
    report.warnings().forEach(warning -> printLine("warning: " + warning));
    report.activities().forEach(this::printLine);
    for (HealthReport.Problem problem : report.problems()) {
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
