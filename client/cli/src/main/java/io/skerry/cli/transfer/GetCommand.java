package io.skerry.cli.transfer;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Downloads files from a cluster.
@Command(
    name = "get",
    header = "Download files and directories.",
    description = {
      "Preserves modes, modification times and symbolic links. Files appear only when complete.",
      "Clears the setuid and setgid bits of files, and does not follow links below TARGET."
    },
    footer = {
      "  skerry get /demo/report.pdf                 into the current directory",
      "  skerry get -r /demo/photos /tmp",
      "  skerry get -r --site b --stats /demo/photos copy"
    })
public final class GetCommand extends Subcommand {
  @Mixin private final TransferOptions options = new TransferOptions();

  @Parameters(
      paramLabel = "SOURCE... [TARGET]",
      arity = "1..*",
      description =
          "Cluster paths, followed by a local destination (default: the current directory).")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    boolean hasTarget = paths.size() > 1;
    String targetArgument = hasTarget ? paths.getLast() : ".";
    List<RemotePath> sources =
        paths.subList(0, hasTarget ? paths.size() - 1 : 1).stream().map(RemotePath::parse).toList();
    Path target = context().localPath(targetArgument);
    boolean into = Files.isDirectory(target);
    if (!into && (sources.size() > 1 || targetArgument.endsWith("/"))) {
      throw CommandException.of(targetArgument + ": Not a directory");
    }
    Path parent = target.getParent();
    if (!into && (parent == null || !Files.isDirectory(parent))) {
      throw CommandException.of(targetArgument + ": No such file or directory");
    }
    try (Skerry skerry = new Connections(context()).open(sources)) {
      FileSystem files = skerry.files();
      TransferJob job = new TransferJob(context(), options, "fetched");
      Download download = new Download(job, files);
      for (RemotePath source : sources) {
        job.runSource(
            () -> get(download, files, source, into ? target.resolve(source.name()) : target));
      }
      int exitCode = job.finish();
      job.printSummary(skerry.statistics());
      return exitCode;
    }
  }

  private static void get(Download download, FileSystem files, RemotePath source, Path target)
      throws IOException {
    if (source.isRoot()) {
      throw CommandException.of("/: specify a namespace, for example /demo");
    }
    download.copy(Source.ofArgument(files.stat(source.path())), target);
  }
}
