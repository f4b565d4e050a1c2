package io.skerry.cli.transfer;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Downloads files from a cluster.
@Command(
    name = "get",
    header = "Download files and directories.",
    description = {
      TransferCommand.FIDELITY,
      TransferCommand.ACCOUNTS
          + " Your umask then limits files that lose an entry or belong to another user.",
      TransferCommand.TARGET_RULE,
      "TARGET may be a pipe, a device, or - for standard output."
    },
    footer = {
      "  skerry get /demo/report.pdf                 into the current directory",
      "  skerry get '/demo/logs/*.gz' /tmp",
      "  skerry get -r --site b --stats /demo/photos copy"
    })
public final class GetCommand extends TransferCommand {
  @Option(
      names = "--trust-repositories",
      description =
          "Also download Git and Mercurial hooks and settings that other users may have written."
              + " They can run commands as you.")
  private boolean trustRepositories;

  @Parameters(
      paramLabel = "SOURCE... [TARGET]",
      hideParamSyntax = true,
      arity = "1..*",
      description =
          "Cluster paths or quoted patterns, followed by a local destination (default: the current"
              + " directory).")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    options.trustRepositories = trustRepositories;
    boolean hasTarget =
        paths.size() > 1 || options.targetDirectory.isPresent() || options.noTargetDirectory;
    return transfer(
        Direction.DOWN, hasTarget ? paths : List.of(paths.getFirst(), "."), /* clone= */ false);
  }
}
