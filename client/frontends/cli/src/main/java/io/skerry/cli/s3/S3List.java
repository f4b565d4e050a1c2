package io.skerry.cli.s3;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.Skerry;
import io.skerry.client.s3.Gateway;
import io.skerry.s3.BucketExports;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists buckets.
@Command(
    name = "list",
    header = "List all buckets and their directories.",
    footer = {"  skerry s3 list"})
final class S3List extends Subcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    try (Skerry skerry = new Connections(context()).open()) {
      List<Gateway.Entry> buckets = new BucketExports(skerry).list();
      if (json) {
        terminal().json(buckets);
      } else if (buckets.isEmpty()) {
        terminal().note("no buckets");
      } else {
        Table table = new Table("BUCKET", "DIRECTORY", "CREATED BY");
        buckets.forEach(it ->
            table.row(it.name(), it.directory() + (it.dangling() ? " (gone)" : ""), it.owner()));
        table.print(terminal());
      }
      return ExitCode.DONE;
    }
  }
}
