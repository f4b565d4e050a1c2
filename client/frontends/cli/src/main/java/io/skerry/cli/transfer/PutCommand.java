package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Copies local files into a cluster.
@Command(
    name = "put",
    header = "Upload files and directories.",
    description = {
      TransferCommand.FIDELITY,
      TransferCommand.ACCOUNTS,
      TransferCommand.TARGET_RULE,
      "SOURCE may be a pipe, a device, or - for standard input."
    },
    footer = {
      "  skerry put report.pdf /demo",
      "  skerry put -r photos /demo                 becomes /demo/photos",
      "  skerry put -r --resume --exclude '*.tmp' photos /demo",
      "  skerry put --if-version 1042-7 plan.md /demo/plan.md",
      "  pg_dump shop | skerry put - /demo/shop.sql"
    })
public final class PutCommand extends TransferCommand {

  @Option(
      names = "--if-version",
      paramLabel = "ID",
      description =
          "Replace the data of one existing file only if its version is still ID (see stat), and"
              + " print the new ID. The file keeps its owner, permissions and hard links.")
  private Optional<String> ifVersion = Optional.empty();

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "1..*",
      description = "Local paths, followed by a destination in the cluster.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    if (ifVersion.isPresent()) {
      if (paths.size() > (options.targetDirectory.isPresent() ? 1 : 2)) {
        throw CommandException.usage("--if-version takes a single SOURCE");
      }
      options.setIfVersion(ifVersion.get());
    }
    return transfer(Direction.UP, paths, /* clone= */ false);
  }
}
