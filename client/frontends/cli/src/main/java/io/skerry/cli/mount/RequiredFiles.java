package io.skerry.cli.mount;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.config.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The local files that a mount process opens while it serves requests. If the mount covered one,
/// the process could deadlock on its own request, or load code and keys that other users control.
final class RequiredFiles {
  private static final List<String> SYSTEM =
      List.of(
          "/bin/sh",
          "/dev/fuse",
          "/etc/hosts",
          "/etc/resolv.conf",
          "/lib",
          "/proc/self",
          "/sys/fs/fuse",
          "/usr/bin");

  private RequiredFiles() {}

  static List<Path> of(CommandContext context, ClientConfig config) {
    List<Path> paths = new ArrayList<>();
    config
        .identityFiles()
        .ifPresent(files -> paths.addAll(List.of(files.certificate(), files.key(), files.ca())));
    config.contentCache().ifPresent(cache -> paths.add(cache.directory()));
    paths.add(context.processEnvironment().cacheDirectory());
    context
        .distribution()
        .ifPresent(home ->
            Stream.of("bin", "lib/cli", "lib/native").map(home::resolve).forEach(paths::add));
    Path java = Path.of(System.getProperty("java.home"));
    Stream.of("bin", "conf", "lib").map(java::resolve).forEach(paths::add);
    paths.add(Path.of(System.getProperty("java.io.tmpdir")));
    SYSTEM.stream().map(Path::of).forEach(paths::add);
    return paths;
  }

  /// Refuses a mount point through which one of the paths resolves. The paths need not exist.
  static void checkNotHidden(Path mountPoint, List<Path> paths) throws IOException {
    for (Path path : paths) {
      if (passesThrough(path.toAbsolutePath(), mountPoint)) {
        throw CommandException.of(
            mountPoint
                + ": mounting here would hide "
                + path
                + ", which the mount process needs; choose another directory");
      }
    }
  }

  private static boolean passesThrough(Path path, Path dir) throws IOException {
    for (Path prefix = path; prefix != null; prefix = prefix.getParent()) {
      if (prefix.startsWith(dir) || (Files.exists(prefix) && prefix.toRealPath().startsWith(dir))) {
        return true;
      }
    }
    return false;
  }
}
