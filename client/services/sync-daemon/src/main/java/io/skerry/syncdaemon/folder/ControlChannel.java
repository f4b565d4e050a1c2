package io.skerry.syncdaemon.folder;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.spi.FailureText;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.proto.types.Sha256;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// A socket through which the process that has locked a folder executes the commands of other
/// processes. It is a Unix domain socket in the user's state directory, which nobody else can
/// enter. Windows, and file systems without sockets, use a [LoopbackSocket].
final class ControlChannel implements AutoCloseable {
  private static final int NAME_LENGTH = 24;
  private static final int MAX_ADDRESS_BYTES = 100;

  /// Executes a request.
  interface Handler {
    <T> T execute(FolderRequest<T> request) throws IOException;
  }

  /// Starts a response. The result follows DONE, and a message follows the others.
  private enum Status {
    DONE,
    INVALID_ARGUMENT,
    FAILED
  }

  private interface SocketOpener<T> {
    T open(UnixDomainSocketAddress address) throws IOException;
  }

  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(
          Thread.ofPlatform().daemon().name("sync-control").factory());

  private ControlChannel() {}

  /// Starts serving. The caller holds the folder's lock.
  ///
  /// @param notices receives a failure
  static ControlChannel listen(
      Path folder, ProcessEnvironment user, Handler handler, Consumer<String> notices) {
    ControlChannel channel = new ControlChannel();
    channel.threads.execute(() -> {
      try {
        channel.accept(folder, user, handler);
      } catch (IOException | RejectedExecutionException e) {
        if (!channel.threads.isShutdown()) {
          notices.accept("other commands cannot reach this sync while it runs: " + e.getMessage());
        }
      }
    });
    return channel;
  }

  private void accept(Path folder, ProcessEnvironment user, Handler handler) throws IOException {
    Consumer<SocketChannel> connections = it -> threads.execute(() -> serve(it, handler));
    if (user.system() != OperatingSystem.WINDOWS) {
      try {
        acceptAt(socket(folder, user), connections);
      } catch (IOException e) {
        if (threads.isShutdown()) {
          return;
        }
      }
    }
    new LoopbackSocket(folder, user).accept(connections);
  }

  /// The name derives from the folder's path, which unlike its ID no copy shares.
  static Path socket(Path folder, ProcessEnvironment user) {
    String name = Sha256.hex(ProtectedPaths.realPath(folder).toString()).substring(0, NAME_LENGTH);
    return user.stateDirectory().resolve("control").resolve(name);
  }

  private static void acceptAt(Path socket, Consumer<SocketChannel> connections)
      throws IOException {
    PrivateFiles.createDirectories(Objects.requireNonNull(socket.getParent()));
    Files.deleteIfExists(socket);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      withAddress(socket, server::bind);
      while (true) {
        connections.accept(server.accept());
      }
    } finally {
      Files.deleteIfExists(socket);
    }
  }

  /// An address is limited to 104 bytes on macOS and 108 on Linux, so a deep socket is reached
  /// through a link.
  private static <T> T withAddress(Path socket, SocketOpener<T> opener) throws IOException {
    if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_ADDRESS_BYTES) {
      return opener.open(UnixDomainSocketAddress.of(socket));
    }
    Path temporary = Files.createTempDirectory("sk");
    Path link = temporary.resolve("d");
    try {
      Files.createSymbolicLink(link, socket.getParent());
      return opener.open(UnixDomainSocketAddress.of(link.resolve(socket.getFileName())));
    } finally {
      Files.deleteIfExists(link);
      Files.delete(temporary);
    }
  }

  private static void serve(SocketChannel connection, Handler handler) {
    try (connection;
        var out =
            new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(connection)))) {
      respond(
          FolderRequest.read(new DataInputStream(Channels.newInputStream(connection))),
          handler,
          out);
    } catch (IOException | IllegalArgumentException e) {
      // The sender has exited, or is not a Skerry command.
    }
  }

  private static <T> void respond(FolderRequest<T> request, Handler handler, DataOutput out)
      throws IOException {
    T result;
    try {
      result = handler.execute(request);
    } catch (CancellationException e) {
      return; // the sender reports that the sync has stopped
    } catch (IllegalArgumentException e) {
      out.writeUTF(Status.INVALID_ARGUMENT.name());
      out.writeUTF(String.valueOf(e.getMessage()));
      return;
    } catch (IOException | RuntimeException e) {
      out.writeUTF(Status.FAILED.name());
      out.writeUTF(FailureText.describe(e));
      return;
    }
    out.writeUTF(Status.DONE.name());
    request.writeResult(result, out);
  }

  /// Has the running sync execute a request after its current pass.
  ///
  /// @return the result, or empty if no process is listening
  /// @throws IllegalArgumentException if the request threw it
  static <T> Optional<T> send(Path folder, ProcessEnvironment user, FolderRequest<T> request)
      throws IOException {
    Optional<SocketChannel> found = connect(folder, user);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Status status;
    String message;
    try (SocketChannel connection = found.get()) {
      request.write(new DataOutputStream(Channels.newOutputStream(connection)));
      connection.shutdownOutput(); // so that an incompatible build does not wait for more
      var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(connection)));
      status = Status.valueOf(in.readUTF());
      if (status == Status.DONE) {
        return Optional.of(request.readResult(in));
      }
      message = in.readUTF();
    } catch (IOException e) {
      throw new IOException(
          "the running sync of "
              + folder
              + " has stopped or is of another version; try again or restart it",
          e);
    }
    if (status == Status.INVALID_ARGUMENT) {
      throw new IllegalArgumentException(message);
    }
    throw new IOException(message);
  }

  private static Optional<SocketChannel> connect(Path folder, ProcessEnvironment user)
      throws IOException {
    if (user.system() != OperatingSystem.WINDOWS) {
      try {
        return Optional.of(withAddress(socket(folder, user), SocketChannel::open));
      } catch (SocketException e) {
        // No sync is running, or its file system has no sockets.
      }
    }
    return new LoopbackSocket(folder, user).connect();
  }

  /// Interrupts the requests in progress and waits for them to end.
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
