package io.skerry.cli.history;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.FileVersions;
import io.skerry.client.VersionStatus;
import io.skerry.transfer.VersionDiff;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Compares two versions of a file.
@Command(
    name = "diff",
    header = "Show the changes between two versions as a unified diff.",
    description = {
      "Binary files and files over 4 MiB that differ get a single line.",
      "The exit code is 0 whether or not the versions differ."
    },
    footer = {
      "  skerry version diff /demo/notes.txt 17-2",
      "  skerry version diff /demo/notes.txt 17-2 17-5"
    })
public final class VersionDiffCommand extends VersionSubcommand {
  @Parameters(index = "1", paramLabel = "ID", description = "An ID from: skerry version list.")
  private String id = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "ID",
      description = "The version to compare it with (default: the current content).")
  private Optional<String> other = Optional.empty();

  @Override
  void run(FileVersions versions, String path) throws IOException {
    String to = other.isPresent() ? other.get() : currentId(versions, path);
    if (!terminal().isTty(Terminal.Stream.OUT)) {
      VersionDiff.write(versions, path, id, to, terminal().out());
      return;
    }
    ByteArrayOutputStream diff = new ByteArrayOutputStream();
    VersionDiff.write(versions, path, id, to, diff);
    diff.toString(StandardCharsets.UTF_8)
        .replace(path, terminal().sanitize(path))
        .lines()
        .forEach(line -> terminal().fields(line.split("\t", -1)));
  }

  private static String currentId(FileVersions versions, String path) throws IOException {
    VersionStatus newest = versions.list(path).getFirst();
    if (!newest.current()) {
      throw CommandException.of(
          path + ": the file is deleted; specify a second ID, such as " + newest.id());
    }
    return newest.id();
  }
}
