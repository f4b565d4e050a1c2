package io.skerry.cli.admin;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.AuditPage;
import io.skerry.client.admin.AuditQuery;
import io.skerry.client.admin.AuditRecord;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.Labeled;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Searches the audit log.
@Command(
    name = "audit",
    header = "Search the audit log, newest first.",
    description =
        "Searches all metadata servers, and warns if records are missing because a server did not"
            + " respond or has deleted them. Requires an administrator.",
    footer = {
      "  skerry --as admin audit --user carol --since 7d",
      "  skerry --as admin audit SetShare /team/plans",
      "  skerry --as admin audit --result denied --until 2026-01-31 --json"
    })
public final class AuditCommand extends Subcommand {
  private static final int MAX_LIMIT = 100_000;

  @Parameters(paramLabel = "WORD", description = "Text that the records must contain, in any case.")
  private List<String> words = List.of();

  @Option(names = "--user", paramLabel = "NAME", description = "Only the requests of this user.")
  private String user = "";

  @Option(names = "--result", paramLabel = "RESULT", description = "done, denied or failed.")
  private Optional<String> result = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Start of the period: a date, a time, or an age such as 12h.")
  private Optional<String> since = Optional.empty();

  @Option(names = "--until", paramLabel = "TIME", description = "End of the period, exclusive.")
  private Optional<String> until = Optional.empty();

  @Option(names = "--limit", paramLabel = "N", description = "Number of records (default: 100).")
  private int limit = 100;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw CommandException.usage("--limit must be between 1 and " + MAX_LIMIT);
    }
    AuditQuery query =
        new AuditQuery(
            user,
            String.join(" ", words),
            result.map(AuditCommand::outcome),
            since.map(Quantity::parseTimeOrAge),
            until.map(Quantity::parseTimeOrAge));
    return AdminRunner.run(context(), cluster -> print(cluster.searchAudit(query, limit)));
  }

  private static AuditOutcome outcome(String text) {
    return Labeled.parse(AuditOutcome.class, text)
        .orElseThrow(() -> CommandException.usage("--result must be done, denied or failed"));
  }

  private void print(AuditPage page) throws IOException {
    if (json) {
      terminal().json(page);
    } else if (page.records().isEmpty()) {
      terminal().note("no matching records");
    } else {
      // Callers choose parts of the action, so it comes last, where it cannot pass for a column.
      Table table = new Table("TIME", "PRINCIPAL", "ADDRESS", "RESULT", "ACTION");
      for (AuditRecord it : page.records()) {
        table.row(
            it.time().truncatedTo(ChronoUnit.SECONDS),
            it.principal(),
            it.address(),
            it.outcome(),
            it.action()
                + (it.result().equals(it.outcome().label()) ? "" : " (" + it.result() + ')'));
      }
      table.print(terminal());
      page.next().ifPresent(next -> terminal().note("for older records, use: --until " + next));
    }
    page.gaps().forEach(gap -> terminal().error("warning: " + gap.description()));
  }
}
