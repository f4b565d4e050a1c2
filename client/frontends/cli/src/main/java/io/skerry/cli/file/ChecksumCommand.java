package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.parallel.OrderedPrefetcher;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TreeVisitor;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the SHA-256 digests of files.
@Command(
    name = "checksum",
    header = "Print SHA-256 digests, in the format of sha256sum.",
    footer = {"  skerry checksum /demo/backup.tar", "  skerry checksum -r /demo/photos"})
public final class ChecksumCommand extends PathCommand {
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final int MAX_CONCURRENT_FILES = 16;

  private record Checksum(String path, String sha256) {}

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

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, this::checksumPath));
  }

  private void checksumPath(FileSystem files, RemotePath path) throws IOException {
    if (recursive) {
      FileStatus start = Operands.referent(files, path);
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
              digests.add(reportingInOrder(() -> read(files, entry)));
            }
          };
      new TreeVisitor(this, Integer.MAX_VALUE, add).walk(files, start);
    }
  }

  private OrderedPrefetcher.Continuation read(FileSystem files, FileStatus file)
      throws IOException {
    String path = file.path();
    try {
      String digest = digest(files, PinnedPath.of(file));
      return () -> report(path, digest);
    } catch (SkerryException e) {
      // If the metadata service responds, only this file's data is unreadable.
      var _ = files.usage(path, LinkPolicy.NO_FOLLOW);
      return () -> reportEntry(e);
    }
  }

  private void report(String path, String digest) {
    if (json) {
      printJson(new Checksum(path, digest));
    } else {
      printLine(digest + "  " + path);
    }
  }

  private static String digest(FileSystem files, String path) throws IOException {
    MessageDigest digest = Sha256.newDigest();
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
