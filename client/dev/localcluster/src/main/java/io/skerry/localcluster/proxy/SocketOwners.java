package io.skerry.localcluster.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Identifies the process at the other end of a local TCP connection by matching socket inodes in
/// `/proc/net/tcp` and `/proc/PID/fd`. Needs neither root nor cooperation from the servers.
final class SocketOwners {
  private static final Path PROC = Path.of("/proc");
  private static final String ESTABLISHED = "01";
  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int INODE = 9;

  /// The process that opened a connection.
  ///
  /// @param node its node name, or empty if it is not a server of the cluster
  record Caller(Optional<String> node) {}

  private SocketOwners() {}

  /// Returns the process that connected from `callerPort` to `port`, or empty if the connection has
  /// closed.
  static Optional<Caller> of(int callerPort, int port, Map<String, Long> processes)
      throws IOException {
    Optional<String> inode = inode(callerPort, port);
    if (inode.isEmpty()) {
      return Optional.empty();
    }
    String socket = "socket:[" + inode.get() + ']';
    for (Map.Entry<String, Long> process : processes.entrySet()) {
      if (ownsSocket(process.getValue(), socket)) {
        return Optional.of(new Caller(Optional.of(process.getKey())));
      }
    }
    return Optional.of(new Caller(Optional.empty()));
  }

  private static Optional<String> inode(int callerPort, int port) throws IOException {
    String local = String.format(":%04X", callerPort);
    String remote = String.format(":%04X", port);
    for (String table : List.of("net/tcp", "net/tcp6")) {
      Path file = PROC.resolve(table);
      if (!Files.isReadable(file)) {
        continue;
      }
      List<String> candidates;
      try (Stream<String> lines = Files.lines(file)) {
        candidates = lines.filter(line -> line.contains(local)).toList();
      } catch (UncheckedIOException e) {
        throw new IOException(e);
      }
      for (String line : candidates) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields.length > INODE
            && fields[LOCAL].endsWith(local)
            && fields[REMOTE].endsWith(remote)
            && fields[STATE].equals(ESTABLISHED)) {
          return Optional.of(fields[INODE]);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean ownsSocket(long pid, String socket) {
    Path descriptors = PROC.resolve(Long.toString(pid)).resolve("fd");
    try (DirectoryStream<Path> open = Files.newDirectoryStream(descriptors)) {
      for (Path descriptor : open) {
        if (target(descriptor).equals(socket)) {
          return true;
        }
      }
    } catch (IOException e) {
      return false; // the process has exited
    }
    return false;
  }

  /// Returns the descriptor's link target, or an empty string if it has been closed.
  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return "";
    }
  }
}
