package io.skerry.cli.dev;

import io.skerry.cli.shell.Terminal;
import io.skerry.localcluster.LocalLayout;
import io.skerry.localcluster.PidFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The folder in which `warm` runs its cluster. It goes with its servers, which are detached: when
/// it is closed, when this process is told to end, or, after SIGKILL, at the next `warm`.
final class AotTrainingDirectory implements AutoCloseable {
  private static final String PREFIX = "warming-";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Path path;
  private final Thread user = Thread.currentThread();

  /// Children of a shell that has become this process by `exec`.
  private final List<ProcessHandle> inherited = ProcessHandle.current().children().toList();

  private volatile boolean closed;

  private AotTrainingDirectory(Path path) {
    this.path = path;
  }

  /// A new one, which the calling thread uses and closes.
  static AotTrainingDirectory in(Path libraries) throws IOException {
    AotTrainingDirectory dir =
        new AotTrainingDirectory(Files.createTempDirectory(libraries, PREFIX));
    PidFile.in(dir.path).write(ProcessHandle.current().pid());
    Runtime.getRuntime().addShutdownHook(new Thread(dir::abort, "end-warming"));
    return dir;
  }

  /// Clears those whose `warm` lives no more.
  static void clearAbandoned(Path libraries, Terminal terminal) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(libraries, PREFIX + '*')) {
      for (Path path : all) {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !PidFile.in(path).alive()) {
          try {
            new AotTrainingDirectory(path).close();
          } catch (IOException e) {
            terminal.error(path + ": was left by an earlier run and cannot be removed: " + e);
          }
        }
      }
    }
  }

  Path path() {
    return path;
  }

  LocalLayout layout() {
    return new LocalLayout(path.resolve("cluster"));
  }

  /// Makes its user fail and close it: until he has, he may start further processes.
  private void abort() {
    long begin = System.nanoTime();
    for (boolean waiting = !closed; waiting; waiting = patient(begin) && !closed) {
      user.interrupt();
      ProcessHandle.current()
          .children()
          .filter(child -> !inherited.contains(child))
          .flatMap(child -> Stream.concat(child.descendants(), Stream.of(child)))
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  /// Kills the servers that still run and deletes everything.
  @Override
  public void close() throws IOException {
    try {
      List<PidFile> servers = servers();
      for (PidFile server : servers) {
        server.pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
      }
      long begin = System.nanoTime();
      while (servers.stream().anyMatch(PidFile::alive)) {
        if (!patient(begin)) {
          throw new IOException("servers in " + path + " do not end");
        }
      }
      LocalLayout.delete(path);
    } finally {
      closed = true;
    }
  }

  /// By their folders: the cluster's description may be missing.
  private List<PidFile> servers() throws IOException {
    if (!Files.isDirectory(layout().nodes())) {
      return List.of();
    }
    try (Stream<Path> nodes = Files.list(layout().nodes())) {
      return nodes.map(PidFile::in).toList();
    }
  }

  /// Pauses, and answers whether to wait on; an interrupt does not end that.
  private static boolean patient(long beginNanos) {
    LockSupport.parkNanos(PAUSE.toNanos());
    return System.nanoTime() - beginNanos < TIMEOUT.toNanos();
  }
}
