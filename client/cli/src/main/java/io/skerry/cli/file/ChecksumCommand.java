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
  private static final int MAX_CONCURRENT_FILES = 16;

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Checksum all files in directories recursively.")
  private boolean recursive;

  @Option(names = "--json", description = "Print a JSON array of {path, sha256}.")
  private boolean json;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description = "Files to checksum, or directories with -r.")
  private List<String> paths = List.of();

  private final CommandContext context;
  private final ForEachPath pathRunner;
  private final List<Map<String, Object>> results = new ArrayList<>();

  public ChecksumCommand(CommandContext context) {
    this.context = context;
    this.pathRunner = new ForEachPath(context);
  }

  @Override
  public Integer call() {
    int exitCode = pathRunner.run(paths, this::checksumPath);
    if (json) {
      context.terminal().line(Json.text(results));
    }
    return exitCode;
  }

  private void checksumPath(FileSystem files, RemotePath path) throws IOException {
    if (recursive) {
      FileStatus start = files.stat(path.path());
      if (start.isDirectory()) {
        checksumTree(files, start);
        return;
      }
    }
    report(path.path(), digest(files, path.path()));
  }

  private void checksumTree(FileSystem files, FileStatus start) throws IOException {
    try (OrderedPrefetcher digests = new OrderedPrefetcher(MAX_CONCURRENT_FILES)) {
      TreeVisitor.Visitor add =
          (entry, depth) -> {
            if (entry.isRegular()) {
              digests.add(pathRunner.reportingInOrder(() -> read(files, entry.path())));
            }
          };
      new TreeVisitor(pathRunner, Integer.MAX_VALUE, add).walk(files, start);
    }
  }

  private OrderedPrefetcher.Continuation read(FileSystem files, String path) throws IOException {
    String digest = digest(files, path);
    return () -> report(path, digest);
  }

  private void report(String path, String digest) {
    if (json) {
      results.add(Json.object("path", path, "sha256", digest));
    } else {
      context.terminal().line(digest + "  " + path);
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
