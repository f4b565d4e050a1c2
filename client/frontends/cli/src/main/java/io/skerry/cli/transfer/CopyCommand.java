package io.skerry.cli.transfer;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Copies files within a cluster.
@Command(
    name = "cp",
    header = "Copy files and directories within the cluster.",
    description = {
      TransferCommand.FIDELITY,
      TransferCommand.TARGET_RULE,
      "Use put and get for local files."
    },
    footer = {
      "  skerry cp /demo/a.txt /demo/b.txt",
      "  skerry cp -r /demo/photos /backup",
      "  skerry cp -r --reflink /demo/photos /demo/photos-before"
    })
public final class CopyCommand extends TransferCommand {
  @Option(
      names = "--reflink",
      description =
          "Create copy-on-write clones instead of copying data. Works within a namespace.")
  private boolean reflink;

  @Option(
      names = "--trust-repositories",
      description =
          "Also copy Git and Mercurial hooks and settings that other users wrote. The copies"
              + " count as your own, and can run commands as you.")
  private boolean trustRepositories;

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "1..*",
      description = "Cluster paths or quoted patterns, followed by the destination.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    options.trustRepositories = trustRepositories;
    return transfer(Direction.WITHIN, paths, reflink);
  }
}
