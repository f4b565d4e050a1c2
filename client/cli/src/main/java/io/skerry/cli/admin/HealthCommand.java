package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the cluster's health report.
@Command(
    name = "health",
    header = "Show cluster health; exit with 1 if the status is failed.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry health", "  skerry health --json"})
public final class HealthCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private final CommandContext context;

  public HealthCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    HealthReport report;
    try (Skerry skerry = new Connections(context).open()) {
      report = skerry.cluster().health();
    }
    if (json) {
      context.terminal().line(Json.text(json(report)));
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
    Terminal terminal = context.terminal();
    terminal.line("status: " + report.status());
    terminal.line("missing replicas: " + report.missingReplicas());
    terminal.line("inconsistent replicas: " + report.inconsistent());
    report.warnings().forEach(warning -> terminal.line("warning: " + warning));
    report.activities().forEach(terminal::line);
    for (HealthReport.Problem problem : report.problems()) {
      terminal.line("");
      terminal.line(problem.subject() + ": " + problem.description());
      printAction("automatic action", problem.automaticAction());
      printAction("operator action", problem.operatorAction());
    }
  }

  private void printAction(String label, String action) {
    if (!action.isEmpty()) {
      context.terminal().line("  " + label + ": " + action);
    }
  }
}
