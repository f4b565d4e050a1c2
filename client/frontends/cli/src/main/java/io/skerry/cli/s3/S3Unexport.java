package io.skerry.cli.s3;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.s3.Gateway;
import io.skerry.s3.BucketExports;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Removes an export.
@Command(
    name = "unexport",
    header = "Remove an exported bucket and keep its files.",
    description =
        "Only the user who exported it, or an administrator, can remove it. The name stays with"
            + " that user.",
    footer = {"  skerry s3 unexport team"})
final class S3Unexport extends Subcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "BUCKET", description = "The bucket's name.")
  private String bucket = "";

  @Override
  public Integer call() throws IOException {
    try (Skerry skerry = new Connections(context()).open()) {
      Gateway.Entry entry = new BucketExports(skerry).unexport(bucket);
      if (json) {
        terminal().json(entry);
      } else {
        printLine("removed s3://" + entry.name() + "; its files remain in " + entry.directory());
      }
      return ExitCode.DONE;
    }
  }
}
