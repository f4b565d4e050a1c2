package io.skerry.cli.file;

import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.FileReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Writes files to standard output.
@Command(
    name = "cat",
    header = "Write files to standard output.",
    footer = {"  skerry cat /demo/notes.txt", "  skerry cat '/demo/part-*' | gzip > all.gz"})
public final class CatCommand extends PathCommand {
  private static final int BUFFER_BYTES = 256 * 1024;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files to print.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    return forEachPath(paths, (files, path) -> writeAndClose(files.open(path.path()), terminal()));
  }

  public static void writeAndClose(FileReader reader, Terminal terminal) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (reader;
        InputStream stream = reader.stream()) {
      for (int n = stream.read(buffer); n >= 0; n = stream.read(buffer)) {
        terminal.out().write(buffer, 0, n);
        if (terminal.hasOutputError()) {
          return;
        }
      }
    }
  }
}
