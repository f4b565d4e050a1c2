package io.skerry.cli.transfer;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Copies local files into a cluster.
@Command(
    name = "put",
    header = "Upload files and directories.",
    description = {
      "Preserves modes, modification times and symbolic links. As with cp, sources are copied into"
          + " TARGET if it is a directory; otherwise TARGET is the new name.",
      "Clears the setuid and setgid bits of files. With -f, an existing symbolic link is replaced,"
          + " not followed.",
      "If SOURCE is -, reads standard input and writes it to the file TARGET.",
    },
    footer = {
      "  skerry put report.pdf /demo",
      "  skerry put -r photos /demo                 becomes /demo/photos",
      "  skerry put -r -f --parallel 8 site /demo/www",
      "  pg_dump shop | skerry put - /demo/shop.sql"
    })
public final class PutCommand extends Subcommand {
  @Mixin private final TransferOptions options = new TransferOptions();

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      hideParamSyntax = true,
      arity = "2..*",
      description = "Local paths, followed by a destination in the cluster.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws IOException {
    RemotePath target = RemotePath.parse(paths.getLast());
    List<String> sources = paths.subList(0, paths.size() - 1);
    try (Skerry skerry = new Connections(context()).open(List.of(target))) {
      FileSystem files = skerry.files();
      Optional<FileStatus> into = OverwritePolicy.targetDirectory(files, target, sources.size());
      TransferJob job = new TransferJob(context(), options, "stored");
      Upload upload = new Upload(job, files);
      for (String source : sources) {
        job.runSource(() -> put(upload, source, target, into));
      }
      int exitCode = job.finish();
      job.printSummary(skerry.statistics());
      return exitCode;
    }
  }

  /// Uploads one source argument.
  ///
  /// @param directory the status of the target, if it is an existing directory
  private void put(
      Upload upload, String argument, RemotePath target, Optional<FileStatus> directory)
      throws IOException {
    boolean into = directory.isPresent();
    Target destination = Target.ofArgument(target);
    if (argument.equals("-")) {
      if (into) {
        throw CommandException.of(
            target + ": Is a directory; specify a file name to upload standard input");
      }
      upload.stream(System.in, destination);
      return;
    }
    Path source = context().localPath(argument);
    if (!Files.exists(source, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandException.of(argument + ": No such file or directory");
    }
    boolean contentOnly = argument.equals(".") || argument.endsWith("/.");
    if (contentOnly && into) {
      if (!options.recursive()) {
        throw CommandException.of(argument + ": is a directory (use -r)");
      }
      upload.copyEntries(source, destination, directory.orElseThrow());
      return;
    }
    if (!into && target.trailingSlash() && !Files.isDirectory(source)) {
      throw CommandException.of(target + "/: No such file or directory");
    }
    String name =
        LocalEntry.name(source)
            .orElseThrow(() -> CommandException.of(argument + ": file name is not valid UTF-8"));
    if (into && name.isEmpty()) {
      throw CommandException.of(argument + ": has no file name; specify a new name as the target");
    }
    // A trailing slash dereferences a symbolic link.
    boolean followLink = contentOnly || argument.endsWith("/");
    upload.copy(followLink ? source.toRealPath() : source, destination.orEntry(directory, name));
  }
}
