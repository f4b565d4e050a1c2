package io.skerry.cli.sync;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Terminal;
import io.skerry.sync.Problem;
import io.skerry.sync.Verification;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import io.skerry.syncdaemon.folder.SyncText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Compares both sides of a folder by hash.
@Command(
    name = "verify",
    header = "Compare both sides by hash.",
    description = {
      "",
      "Reads every file that the last run selected. Exits with 1 if the sides differ."
    },
    footer = {
      "  skerry sync verify notes",
      "  skerry sync verify photos /demo/photos      also if it was never synchronized"
    })
public final class SyncVerify extends FolderSubcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = DIRECTORY_HELP)
  private String directory = ".";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PATH",
      description = "Cluster directory to compare DIR with (default: that of the last run).")
  private Optional<String> path = Optional.empty();

  @Override
  public Integer call() throws IOException {

    if (path.isEmpty()) {
      FolderSettings settings = find(directory);
      return verify(settings, RemotePath.parse(settings.path()));
    }
    RemotePath remote = RemotePath.parse(path.get());
    Path folder = context().localPath(directory).toRealPath();
    Optional<FolderSettings> last = FolderSync.lastSettings(folder, context().processEnvironment());
    if (last.isPresent() && !last.get().path().equals(remote.path())) {
      throw CommandException.of(
          folder + " is synchronized with " + last.get().path() + ", not with " + remote);
    }

    FolderSettings settings =
        last.isPresent()
            ? last.get()
            : FolderOptions.downOnly().settings(context(), folder, remote);
    return verify(settings, remote);
  }

  private int verify(FolderSettings settings, RemotePath remote) throws IOException {
    return control(settings, remote, folder -> print(folder.verify(), terminal()));
  }

  private int print(Verification result, Terminal terminal) {
    List<Problem> differences = result.differences();
    if (json) {
      terminal.json(result);
    } else {
      differences.forEach(difference -> terminal.line(SyncText.describe(difference)));
      terminal.line(
          "compared %s (%s): %s"
              .formatted(
                  SyncText.count(result.files(), "file"),
                  Quantity.formatSize(result.bytes()),
                  SyncText.count(differences.size(), "difference")));
    }
    return differences.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
