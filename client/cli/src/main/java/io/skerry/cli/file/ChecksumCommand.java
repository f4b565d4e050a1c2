package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.OrderedPrefetcher;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Json;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the SHA-256 digests of files.
@Command(
    name = "checksum",
    header = "Print SHA-256 digests, in the format of sha256sum.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry checksum /demo/backup.tar", "  skerry checksum -r /demo/photos"})
public final class ChecksumCommand implements Callable<Integer> {
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final int FILES_AT_ONCE = 16;

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Checksum all files in directories recursively.")
  private boolean recursive;

  @Option(names = "--json", description = "Print a JSON array of {path, sha256}.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files to checksum, or directories with -r.")
  private List<String> paths = List.of();

  private final CommandContext shell;
  private final ForEachPath each;
  private final List<Map<String, Object>> found = new ArrayList<>();

  public ChecksumCommand(CommandContext shell) {
    this.shell = shell;
    this.each = new ForEachPath(shell);
  }

  @Override
  public Integer call() {
    int exitCode = each.run(paths, this::path);
    if (json) {
      shell.terminal().line(Json.text(found));
    }
    return exitCode;
  }

  private void path(FileSystem files, RemotePath path) throws IOException {
    if (recursive) {
      FileStatus start = files.stat(path.path());
      if (start.isDirectory()) {
        tree(files, start);
        return;
      }
    }
    tell(path.path(), digest(files, path.path()));
  }

  private void tree(FileSystem files, FileStatus start) throws IOException {
    try (OrderedPrefetcher digests = new OrderedPrefetcher(FILES_AT_ONCE)) {
      TreeVisitor.Visitor add =
          (entry, depth) -> {
            if (entry.isRegular()) {
              digests.add(each.inTurn(() -> read(files, entry.path())));
            }
          };
      new TreeVisitor(each, Integer.MAX_VALUE, add).read(files, start);
    }
  }

  private OrderedPrefetcher.Use read(FileSystem files, String path) throws IOException {
    String digest = digest(files, path);
    return () -> tell(path, digest);
  }

  private void tell(String path, String digest) {
    if (json) {
      found.add(Json.object("path", path, "sha256", digest));
    } else {
      shell.terminal().line(digest + "  " + path);
    }
  }

  private static String digest(FileSystem files, String path) throws IOException {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("SHA-256 is not available in this JVM", e);
    }
    byte[] buffer = new byte[BUFFER_BYTES];
    try (FileReader reader = files.open(path);
        InputStream stream = reader.stream()) {
      for (int n = stream.read(buffer); n >= 0; n = stream.read(buffer)) {
        digest.update(buffer, 0, n);
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
