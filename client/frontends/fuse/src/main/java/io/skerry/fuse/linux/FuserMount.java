package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Mounts as an unprivileged user through the `fusermount3` helper. The helper opens `/dev/fuse`
/// and passes the descriptor back over the socket named by `_FUSE_COMMFD`.
final class FuserMount {
  private static final String NAME = "fusermount3";
  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;
  private static final int SOL_SOCKET = 1;
  private static final int SCM_RIGHTS = 1;
  private static final int MSG_CMSG_CLOEXEC = 0x40000000;

  private static final MethodHandle SOCKETPAIR =
      Libc.function("socketpair", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS);
  private static final MethodHandle SPAWN =
      Libc.function("posix_spawn", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS);
  private static final MethodHandle WAITPID =
      Libc.function("waitpid", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle RECVMSG =
      Libc.function("recvmsg", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);

  private FuserMount() {}

  static Descriptor mount(String options, Path dir) throws IOException {
    Path program =
        findExecutable()
            .orElseThrow(() ->
                new IOException(
                    NAME + " is not installed; install the fuse3 package or mount as root"));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pair = arena.allocate(JAVA_INT, 2);
      Libc.call(
          "cannot create a socket pair",
          (state, _) -> (int) SOCKETPAIR.invokeExact(state, AF_UNIX, SOCK_STREAM, 0, pair));
      int pid;
      // Close the child's end in this process; otherwise its exit would not produce EOF.
      try (Descriptor childSocket = new Descriptor(pair.getAtIndex(JAVA_INT, 1))) {
        List<String> command = List.of(program.toString(), "-o", options, "--", dir.toString());
        pid = spawn(arena, command, childSocket.fd());
      }
      try (Descriptor parentSocket = new Descriptor(pair.getAtIndex(JAVA_INT, 0))) {
        Optional<Descriptor> passed = receiveDescriptor(arena, parentSocket.fd());
        MemorySegment status = arena.allocate(JAVA_INT);
        Libc.call(NAME, (state, _) -> (int) WAITPID.invokeExact(state, pid, status, 0));
        return passed.orElseThrow(
            () -> new IOException(dir + ": " + NAME + " failed (see its message above)"));
      }
    }
  }

  private static Optional<Path> findExecutable() {
    return Stream.of("/usr/bin", "/bin", "/usr/local/bin")
        .map(directory -> Path.of(directory, NAME))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Uses `posix_spawn` because `ProcessBuilder` would close the socket that the child must
  /// inherit.
  private static int spawn(Arena arena, List<String> command, int socket) throws IOException {
    MemorySegment pid = arena.allocate(JAVA_INT);
    MemorySegment program = arena.allocateFrom(command.getFirst());
    MemorySegment argv = strings(arena, command);
    MemorySegment environment =
        strings(arena, List.of("_FUSE_COMMFD=" + socket, "PATH=/usr/sbin:/usr/bin:/sbin:/bin"));
    int error;
    try {
      MemorySegment none = MemorySegment.NULL;
      error =
          (int)
              SPAWN.invokeExact(
                  Libc.allocateCallState(arena), pid, program, none, none, argv, environment);
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
    if (error != 0) {
      throw Libc.toException(command.getFirst(), error);
    }
    return pid.get(JAVA_INT, 0);
  }

  /// Allocates a null-terminated array of C strings.
  private static MemorySegment strings(Arena arena, List<String> texts) {
    MemorySegment array = arena.allocate(ADDRESS, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.setAtIndex(ADDRESS, i, arena.allocateFrom(texts.get(i)));
    }
    return array;
  }

  /// Receives the descriptor, or returns empty if the helper exited without sending one. Assumes
  /// the 64-bit layouts of `msghdr` and `cmsghdr`.
  private static Optional<Descriptor> receiveDescriptor(Arena arena, int socket)
      throws IOException {
    MemorySegment data = arena.allocate(1);
    MemorySegment iovec = arena.allocate(16, 8);
    iovec.set(ADDRESS, 0, data);
    iovec.set(JAVA_LONG, 8, 1);
    MemorySegment control = arena.allocate(24, 8);
    MemorySegment message = arena.allocate(56, 8);
    message.set(ADDRESS, 16, iovec);
    message.set(JAVA_LONG, 24, 1);
    message.set(ADDRESS, 32, control);
    message.set(JAVA_LONG, 40, control.byteSize());
    MemorySegment state = Libc.allocateCallState(arena);
    long length = -1;
    while (length < 0) {
      try {
        length = (long) RECVMSG.invokeExact(state, socket, message, MSG_CMSG_CLOEXEC);
      } catch (Throwable e) {
        throw Libc.unexpected(e);
      }
      if (length < 0 && Libc.errno(state) != Libc.EINTR) {
        throw Libc.toException(NAME, Libc.errno(state));
      }
    }
    boolean passed =
        length > 0
            && message.get(JAVA_LONG, 40) >= 20
            && control.get(JAVA_INT, 8) == SOL_SOCKET
            && control.get(JAVA_INT, 12) == SCM_RIGHTS;
    return passed ? Optional.of(new Descriptor(control.get(JAVA_INT, 16))) : Optional.empty();
  }
}
