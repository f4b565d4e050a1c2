package io.skerry.cli.sync;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.Terminal;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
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
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// A Unix domain socket through which the process that has locked a folder executes the commands of
/// other processes. It is in the state directory, which only the folder's owner can enter.
final class ControlChannel implements AutoCloseable {
  private static final String NAME = "control";
  private static final int MAX_ADDRESS_BYTES = 100;

  /// Executes a request and returns its exit code.
  interface Handler {
    int execute(FolderRequest request, Terminal terminal) throws IOException;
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
  /// @param notices receives a failure, for example on a file system without sockets
  static ControlChannel listen(Path folder, Handler handler, Consumer<String> notices) {
    ControlChannel channel = new ControlChannel();
    channel.threads.execute(
        () -> {
          try {
            channel.accept(folder, handler);
          } catch (IOException | RejectedExecutionException e) {
            if (!channel.threads.isShutdown()) {
              notices.accept(
                  "other commands cannot reach this sync while it runs: " + e.getMessage());
            }
          }
        });
    return channel;
  }

  private void accept(Path folder, Handler handler) throws IOException {
    Path socket = folder.resolve(TreePath.STATE_DIRECTORY).resolve(NAME);
    Files.deleteIfExists(socket);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      withAddress(folder, server::bind);
      while (true) {
        SocketChannel connection = server.accept();
        threads.execute(() -> serve(connection, handler));
      }
    } finally {
      Files.deleteIfExists(socket);
    }
  }

  /// An address is limited to about 108 bytes, so a deep folder is reached through a link.
  private static <T> T withAddress(Path folder, SocketOpener<T> opener) throws IOException {
    Path directory = folder.resolve(TreePath.STATE_DIRECTORY);
    if (directory.resolve(NAME).toString().getBytes(StandardCharsets.UTF_8).length
        <= MAX_ADDRESS_BYTES) {
      return opener.open(UnixDomainSocketAddress.of(directory.resolve(NAME)));
    }
    Path temporary = Files.createTempDirectory("sk");
    Path link = temporary.resolve("d");
    try {
      return opener.open(
          UnixDomainSocketAddress.of(Files.createSymbolicLink(link, directory).resolve(NAME)));
    } finally {
      Files.deleteIfExists(link);
      Files.delete(temporary);
    }
  }

  private static void serve(SocketChannel connection, Handler handler) {
    try (connection) {
      DataInputStream in = new DataInputStream(Channels.newInputStream(connection));
      Set<Terminal.Stream> ttys = in.readBoolean() ? Set.of(Terminal.Stream.OUT) : Set.of();
      FolderRequest request = FolderRequest.read(in);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Terminal terminal = new Terminal(out, err, ttys);
      int exitCode;
      try {
        exitCode = handler.execute(request, terminal);
      } catch (CancellationException e) {
        return; // the sender reports that the sync has stopped
      } catch (IOException | RuntimeException e) {
        terminal.error(FailureReason.describe(e));
        exitCode = FailureReason.exitCode(e);
      }
      terminal.flush();
      DataOutputStream response = new DataOutputStream(Channels.newOutputStream(connection));
      for (ByteArrayOutputStream text : List.of(err, out)) {
        response.writeInt(text.size());
        text.writeTo(response);
      }
      response.writeInt(exitCode);
    } catch (IOException | IllegalArgumentException e) {
      // The sender has exited, or is not a Skerry command.
    }
  }

  /// Has the running sync execute a request after its current pass, and prints the output.
  ///
  /// @return the exit code, or empty if no process is listening
  static OptionalInt send(Path folder, FolderRequest request, Terminal terminal)
      throws IOException {
    SocketChannel connection;
    try {
      connection = withAddress(folder, SocketChannel::open);
    } catch (SocketException e) {
      return OptionalInt.empty();
    }
    try (connection) {
      DataOutputStream out = new DataOutputStream(Channels.newOutputStream(connection));
      out.writeBoolean(terminal.isTty(Terminal.Stream.OUT));
      request.write(out);
      DataInputStream response = new DataInputStream(Channels.newInputStream(connection));
      readText(response).lines().forEach(terminal::note);
      terminal.out().print(readText(response));
      return OptionalInt.of(response.readInt());
    } catch (IOException e) {
      throw new IOException("the running sync of " + folder + " has stopped; try again", e);
    }
  }

  private static String readText(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
  }

  /// Interrupts the requests in progress and waits for them to end.
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
