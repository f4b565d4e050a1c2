package io.skerry.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The directory tree that the quickstart uploads: the documentation in a source tree, or else the
/// distribution's CLI libraries.
final class SampleTree {

  private final Path root;
  private final SortedMap<String, String> digests;

  SampleTree(Path root) throws IOException {
    this.root = root;
    this.digests = digests(root);
  }

  static SampleTree choose(CommandContext context) throws IOException {
    Path distribution = context.distributionOrFail();
    Path sources = distribution.resolve("../../..").normalize();
    boolean built = Files.exists(sources.resolve("deploy/pom.xml"));
    return new SampleTree(
        built ? sources.resolve("docs") : distribution.resolve("lib").resolve("cli"));
  }

  Path root() {
    return root;
  }

  int fileCount() {
    return digests.size();
  }

  Path anyFile() {
    return root.resolve(digests.firstKey());
  }

  /// Returns a single digest of all file names and data.
  String digest() {
    MessageDigest all = Sha256.newDigest();
    digests.forEach((name, digest) -> all.update((name + '\0' + digest + '\n').getBytes(UTF_8)));
    return HexFormat.of().formatHex(all.digest());
  }

  /// Returns whether any file or directory is not world-readable.
  boolean hasNonWorldReadableEntries() throws IOException {
    for (Path path : listRecursively(root)) {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
      if (!permissions.contains(PosixFilePermission.OTHERS_READ)
          || (Files.isDirectory(path)
              && !permissions.contains(PosixFilePermission.OTHERS_EXECUTE))) {
        return true;
      }
    }
    return false;
  }

  /// Returns one message per file that differs in `copy`.
  List<String> differences(Path copy) throws IOException {
    SortedMap<String, String> other = digests(copy);
    List<String> differences = new ArrayList<>();
    for (Map.Entry<String, String> file : digests.entrySet()) {
      String found = other.remove(file.getKey());
      if (found == null) {
        differences.add(file.getKey() + ": missing");
      } else if (!found.equals(file.getValue())) {
        differences.add(file.getKey() + ": data differs");
      }
    }
    other.keySet().forEach(name -> differences.add(name + ": not in the original"));
    return differences;
  }

  private static SortedMap<String, String> digests(Path root) throws IOException {
    SortedMap<String, String> digests = new TreeMap<>();
    for (Path path : listRecursively(root)) {
      if (Files.isRegularFile(path)) {
        digests.put(root.relativize(path).toString(), digest(path));
      }
    }
    if (digests.isEmpty()) {
      throw CommandException.of(root + ": contains no files");
    }
    return digests;
  }

  /// Lists `directory` and all directories and regular files below it.
  private static List<Path> listRecursively(Path directory) throws IOException {
    List<Path> paths = new ArrayList<>(List.of(directory));
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          paths.addAll(listRecursively(entry));
        } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
          paths.add(entry);
        }
      }
    }
    return paths;
  }

  private static String digest(Path file) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    byte[] buffer = new byte[64 * 1024];
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        digest.update(buffer, 0, n);
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  /// Deletes a local tree if it exists.
  static void delete(Path tree) throws IOException {
    if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Files.walkFileTree(
        tree,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
