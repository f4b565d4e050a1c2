package io.skerry.cli.transfer;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Copies local files into a cluster.
@Command(
    name = "put",
    header = "Upload files and directories.",
    description = {
      TransferCommand.FIDELITY,
      TransferCommand.TARGET_RULE,
      "SOURCE may be a pipe, a device, or - for standard input."
    },
    footer = {
      "  skerry put report.pdf /demo",
      "  skerry put -r photos /demo                 becomes /demo/photos",
      "  skerry put -r --resume --exclude '*.tmp' photos /demo",
      "  pg_dump shop | skerry put - /demo/shop.sql"
    })
public final class PutCommand extends TransferCommand {

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "1..*",
      description = "Local paths, followed by a destination in the cluster.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    return transfer(Direction.UP, paths, /* clone= */ false);
  }
}
