package io.skerry.cli.transfer;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Copies local files into a cluster.
@Command(
    name = "put",
    header = "Store local files and directories.",
    description = {
      "Names, modes, times and symbolic links are kept. TARGET follows the rules of cp: into it"
          + " when it is a directory, else as it.",
      "Files lose set-id bits. With -f a symbolic link that has the name is replaced, not"
          + " followed.",
      "SOURCE - is standard input; then TARGET names the file.",
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry put report.pdf /demo",
      "  skerry put -r photos /demo                 becomes /demo/photos",
      "  skerry put -r -f --parallel 8 site /demo/www",
      "  pg_dump shop | skerry put - /demo/shop.sql"
    })
public final class PutCommand implements Callable<Integer> {
  @Mixin private final TransferOptions options = new TransferOptions();

  @Parameters(
      paramLabel = "SOURCE... TARGET",
      arity = "2..*",
      description = "Local files, then a path in the cluster.")
  private List<String> paths = List.of();

  private final CommandContext shell;

  public PutCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    RemotePath target = RemotePath.parse(paths.getLast());
    List<String> sources = paths.subList(0, paths.size() - 1);
    try (Skerry skerry = new Connections(shell).open(List.of(target))) {
      FileSystem files = skerry.files();
      Optional<FileStatus> into = OverwritePolicy.into(files, target, sources.size());
      TransferJob job = new TransferJob(shell, options, "stored");
      Upload upload = new Upload(job, files);
      for (String source : sources) {
        job.source(() -> put(upload, source, target, into));
      }
      int exitCode = job.finish();
      job.summary(skerry.statistics());
      return exitCode;
    }
  }

  /// @param directory what the target is, if sources go into it
  private void put(Upload upload, String typed, RemotePath target, Optional<FileStatus> directory)
      throws IOException {
    boolean into = directory.isPresent();
    Target named = Target.named(target);
    if (typed.equals("-")) {
      if (into) {
        throw CommandException.of(
            target + ": Is a directory; standard input needs the name of a file");
      }
      upload.stream(System.in, named);
      return;
    }
    Path source = shell.local(typed);
    if (!Files.exists(source, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandException.of(typed + ": No such file or directory");
    }
    boolean contentOnly = typed.equals(".") || typed.endsWith("/.");
    if (contentOnly && into) {
      if (!options.recursive()) {
        throw CommandException.of(typed + ": is a directory (use -r)");
      }
      upload.content(source, named, directory.orElseThrow());
      return;
    }
    if (!into && target.directoryMeant() && !Files.isDirectory(source)) {
      throw CommandException.of(target + "/: No such file or directory");
    }
    String name =
        LocalEntry.name(source)
            .orElseThrow(() -> CommandException.of(typed + ": the name is not valid UTF-8"));
    if (into && name.isEmpty()) {
      throw CommandException.of(typed + ": has no name to store it under; name the target");
    }
    // With a slash at its end, a link means the directory that it leads to.
    boolean through = contentOnly || typed.endsWith("/");
    upload.copy(through ? source.toRealPath() : source, named.orEntry(directory, name));
  }
}
