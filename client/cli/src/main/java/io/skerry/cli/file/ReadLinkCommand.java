package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the targets of symbolic links.
@Command(
    name = "readlink",
    header = "Print the target of a symbolic link.",
    footerHeading = "%nExamples:%n",
    footer = "  skerry readlink /demo/latest.pdf")
public final class ReadLinkCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print a JSON array of {path, target}.")
  private boolean json;

  @Parameters(paramLabel = "LINK", arity = "1..*", description = "Symbolic links.")
  private List<String> paths = List.of();

  private final CommandContext context;
  private final List<Map<String, Object>> results = new ArrayList<>();

  public ReadLinkCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    int exitCode = ForEachPath.run(context, paths, this::print);
    if (json) {
      context.terminal().line(Json.text(results));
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
      results.add(Json.object("path", path.path(), "target", target));
    } else {
      context.terminal().line(target);
    }
  }
}
