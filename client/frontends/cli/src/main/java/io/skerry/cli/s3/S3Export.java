package io.skerry.cli.s3;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.s3.Gateway;
import io.skerry.s3.BucketExports;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Publishes a directory as a bucket.
@Command(
    name = "export",
    header = "Make an existing directory a bucket.",
    description =
        "Gives nobody new access: each S3 request has the permissions of its key's user. All users"
            + " can see the bucket's name and path. The bucket follows the directory when that is"
            + " moved.",
    footer = {"  skerry s3 export /data/team team"})
final class S3Export extends Subcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "PATH", description = "The directory.")
  private String path = "";

  @Parameters(
      index = "1",
      paramLabel = "BUCKET",
      description = "3 to 63 lowercase letters, digits, dots and hyphens; unique in the cluster.")
  private String bucket = "";

  @Override
  public Integer call() throws IOException {
    RemotePath directory = RemotePath.parse(path);
    try (Skerry skerry = new Connections(context()).open(List.of(directory))) {
      Gateway.Entry entry =
          new BucketExports(skerry)
              .export(Operands.single(skerry.files(), directory).path(), bucket);
      if (json) {
        terminal().json(entry);
      } else {
        printLine("exported " + entry.directory() + " as s3://" + entry.name());
      }
      return ExitCode.DONE;
    }
  }
}
