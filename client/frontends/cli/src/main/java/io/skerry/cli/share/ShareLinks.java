package io.skerry.cli.share;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.LinkStatus;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists share links.
@Command(
    name = "links",
    header = "List share links.",
    description = {
      "Administrators and owners of a namespace see all its links. Other users see their own, and",
      "those in directories that they can list."
    },
    footer = {"  skerry share links", "  skerry share links /data/team --json"})
public final class ShareLinks extends Subcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "List the links at, above and below this path (default: all).")
  private String path = "/";

  @Override
  public Integer call() throws IOException {
    RemotePath selected = RemotePath.parse(path);
    try (Skerry skerry = new Connections(context()).open(List.of(selected))) {
      List<LinkStatus> links =
          skerry.files().shares().links(Operands.resolve(skerry.files(), selected).path());
      if (json) {
        terminal().json(links);
      } else if (links.isEmpty()) {
        terminal().note("no links");
      } else {
        Table table = new Table("ID", "PATH", "USER", "EXPIRES", "PASSWORD", "NOTE");
        for (LinkStatus link : links) {
          table.row(
              link.id(),
              link.path(),
              link.user(),
              link.expires().truncatedTo(ChronoUnit.SECONDS),
              link.password() ? "yes" : "no",
              link.note());
        }
        table.print(terminal());
      }
      return ExitCode.DONE;
    }
  }
}
