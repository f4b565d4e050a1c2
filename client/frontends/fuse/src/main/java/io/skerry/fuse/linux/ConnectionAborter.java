package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// Aborts a FUSE connection through its `abort` file in `fusectl`, failing all pending requests.
/// Once opened, the file stays bound to that connection even if the connection number is reused.
final class ConnectionAborter implements AutoCloseable {
  private static final Path CONNECTIONS_DIR = Path.of("/sys/fs/fuse/connections");

  // System call numbers, identical on all architectures. glibc has had wrappers only since 2022.
  private static final long FSOPEN = 430;
  private static final long FSCONFIG = 431;
  private static final long FSMOUNT = 432;
  private static final long CLOSE_ON_EXEC = 1;
  private static final long FSCONFIG_CMD_CREATE = 6;

  private static final MethodHandle SYSCALL =
      Libc.variadic(
          "syscall", 1, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
          JAVA_LONG);

  private final Path file;
  private final Optional<Descriptor> privateMount;

  private ConnectionAborter(Path file, Optional<Descriptor> privateMount) {
    this.file = file;
    this.privateMount = privateMount;
  }

  /// @param connection minor device number of the mount
  /// @throws IOException if `fusectl` is not mounted (common in containers) and this process may
  ///   not mount it privately
  static ConnectionAborter of(String connection) throws IOException {
    if (Files.isDirectory(CONNECTIONS_DIR.resolve(connection))) {
      return new ConnectionAborter(
          CONNECTIONS_DIR.resolve(connection).resolve("abort"), Optional.empty());
    }
    Descriptor mount = mountDetached();
    return new ConnectionAborter(
        Path.of("/proc/self/fd/" + mount.fd(), connection, "abort"), Optional.of(mount));
  }

  /// Creates a detached `fusectl` mount, which disappears when its last descriptor is closed.
  private static Descriptor mountDetached() throws IOException {
    try (Arena arena = Arena.ofConfined();
        Descriptor fsContext =
            new Descriptor(
                syscall(FSOPEN, arena.allocateFrom("fusectl").address(), CLOSE_ON_EXEC))) {
      int _ = syscall(FSCONFIG, fsContext.fd(), FSCONFIG_CMD_CREATE);
      return new Descriptor(syscall(FSMOUNT, fsContext.fd(), CLOSE_ON_EXEC));
    }
  }

  private static int syscall(long syscallNumber, long first, long second) throws IOException {
    Libc.Call call =
        (state, _) -> (long) SYSCALL.invokeExact(state, syscallNumber, first, second, 0L, 0L, 0L);
    return (int) Libc.call("fusectl is not mounted on " + CONNECTIONS_DIR, call);
  }

  /// Returns the `abort` file; any write to it aborts the connection. Open it before closing this
  /// object.
  Path file() {
    return file;
  }

  void abort() throws IOException {
    Files.writeString(file, "1", StandardOpenOption.WRITE);
  }

  @Override
  public void close() {
    privateMount.ifPresent(Descriptor::close);
  }
}
