package io.skerry.cli.transfer;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Copies files within a cluster.
@Command(
    name = "cp",
    header = "Copy files and directories within the cluster.",
    footer = {
      "  skerry cp /demo/a.txt /demo/b.txt",
      "  skerry cp -r -p /demo/photos /backup",
      "  skerry cp -r --reflink /demo/photos /demo/photos-before",
      "  skerry put FILE /demo      use put and get for local files"
    })
public final class CopyCommand extends Subcommand {
  @Mixin private final TransferOptions options = new TransferOptions();

  @Option(
      names = {"-p", "--preserve"},
      description = "Preserve modification times.")
  private boolean preserve;

  @Option(
      names = "--reflink",
      description =
          "Create copy-on-write clones instead of copying data. Works within a namespace.")
  private boolean reflink;

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "2..*",
      description = "Paths to copy, followed by the destination.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    List<RemotePath> all = new ArrayList<>(paths.stream().map(RemotePath::parse).toList());
    RemotePath target = all.removeLast();
    List<RemotePath> sources = List.copyOf(all);
    all.add(target);
    try (Skerry skerry = new Connections(context()).open(all)) {
      FileSystem files = skerry.files();
      Optional<FileStatus> into = OverwritePolicy.targetDirectory(files, target, sources.size());
      TransferJob job = new TransferJob(context(), options, "copied");
      RemoteCopy copy = new RemoteCopy(job, files, preserve, reflink);
      for (RemotePath source : sources) {
        Target destination = Target.ofArgument(target).orEntry(into, source.name());
        job.runSource(() -> copy(copy, files, source, destination));
      }
      int exitCode = job.finish();
      if (options.json() || options.statistics() || terminal().isInteractive()) {
        job.printSummary(skerry.statistics());
      }
      return exitCode;
    }
  }

  private static void copy(RemoteCopy copy, FileSystem files, RemotePath source, Target destination)
      throws IOException {
    if (destination.toString().equals(source.path())) {
      throw CommandException.of(source + " and " + destination + " are the same file");
    }
    if (destination.toString().startsWith(source.path() + '/')) {
      throw CommandException.of(source + ": cannot be copied into itself");
    }
    copy.copy(Source.ofArgument(files.stat(source.path())), destination);
  }
}
