package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the targets of symbolic links.
@Command(
    name = "readlink",
    header = "Print the target of a symbolic link.",
    footer = "  skerry readlink /demo/latest.pdf")
public final class ReadLinkCommand extends PathCommand {

  private record Result(String path, String target) {}

  @Option(names = "--json", description = "Print a JSON array of {path, target}.")
  private boolean json;

  @Parameters(paramLabel = "LINK", arity = "1..*", description = "Symbolic links.")
  private List<String> paths = List.of();

  private final List<Result> results = new ArrayList<>();

  @Override
  public Integer call() {
    int exitCode = forEachPath(paths, this::print);
    if (json) {
      terminal().json(results);
    }
    return exitCode;
  }

  private void print(FileSystem files, RemotePath path) throws IOException {
    String target =
        files
            .stat(path.path())
            .linkTarget()
            .orElseThrow(() -> CommandException.of(path + ": not a symbolic link"));
    if (json) {
      results.add(new Result(path.path(), target));
    } else {
      printLine(target);
    }
  }
}
