package io.skerry.cli.dev;

import io.skerry.cli.shell.Terminal;
import io.skerry.provision.PidFile;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The temporary directory of the cluster that `skerry warm` runs. Its detached servers are killed
/// and the directory is deleted on close, on JVM shutdown or, after SIGKILL, by the next run.
final class AotTrainingDirectory implements AutoCloseable {
  private static final String PREFIX = "warming-";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Path path;
  private final Thread owner = Thread.currentThread();

  /// Child processes inherited from the shell through `exec`, which must not be killed.
  private final List<ProcessHandle> inherited = ProcessHandle.current().children().toList();

  private volatile boolean closed;

  private AotTrainingDirectory(Path path) {
    this.path = path;
  }

  /// Creates a directory. The calling thread owns it and must close it.
  static AotTrainingDirectory create(Path libraries) throws IOException {
    AotTrainingDirectory dir =
        new AotTrainingDirectory(Files.createTempDirectory(libraries, PREFIX));
    PidFile.in(dir.path).write(ProcessHandle.current().pid());
    Runtime.getRuntime().addShutdownHook(new Thread(dir::abort, "aot-training-shutdown"));
    return dir;
  }

  /// Removes directories left by `warm` processes that are no longer running.
  static void clearAbandoned(Path libraries, Terminal terminal) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(libraries, PREFIX + '*')) {
      for (Path path : all) {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !PidFile.in(path).isAlive()) {
          try {
            new AotTrainingDirectory(path).close();
          } catch (IOException e) {
            terminal.error(path + ": cannot remove directory left by an earlier run: " + e);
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

  /// Interrupts the owner and kills child processes until the owner closes the directory. Repeats
  /// because the owner may still start new processes.
  private void abort() {
    long begin = System.nanoTime();
    for (boolean waiting = !closed; waiting; waiting = sleepWithinTimeout(begin) && !closed) {
      owner.interrupt();
      ProcessHandle.current()
          .children()
          .filter(child -> !inherited.contains(child))
          .flatMap(child -> Stream.concat(child.descendants(), Stream.of(child)))
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  /// Kills any remaining servers and deletes the directory.
  @Override
  public void close() throws IOException {
    try {
      List<PidFile> servers = servers();
      for (PidFile server : servers) {
        server.pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
      }
      long begin = System.nanoTime();
      while (servers.stream().anyMatch(PidFile::isAlive)) {
        if (!sleepWithinTimeout(begin)) {
          throw new IOException("servers in " + path + " did not exit");
        }
      }
      LocalLayout.delete(path);
    } finally {
      closed = true;
    }
  }

  /// Finds servers by directory, because the cluster file may not exist yet.
  private List<PidFile> servers() throws IOException {
    if (!Files.isDirectory(layout().nodes())) {
      return List.of();
    }
    try (Stream<Path> nodes = Files.list(layout().nodes())) {
      return nodes.map(PidFile::in).toList();
    }
  }

  /// Sleeps for one poll interval and returns false once the timeout has expired. Ignores
  /// interrupts.
  private static boolean sleepWithinTimeout(long beginNanos) {
    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    return System.nanoTime() - beginNanos < TIMEOUT.toNanos();
  }
}
