package io.skerry.syncdaemon.folder;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;

/// A TCP socket on loopback, where a Unix domain socket is not available. Any user can connect to
/// the port, or listen on it after a crash, so each side presents a secret from a private record of
/// the folder's owner.
record LoopbackSocket(Path folder, ProcessEnvironment user) {
  private static final int SECRET_BYTES = 16;
  private static final int HANDSHAKE_TIMEOUT_MILLIS = 5_000;

  /// Passes on the authenticated connections until the thread is interrupted.
  void accept(Consumer<SocketChannel> connections) throws IOException {
    byte[] ofClient = secret();
    byte[] ofServer = secret();
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(address(0));
      HexFormat hex = HexFormat.of();
      int port = server.socket().getLocalPort();
      TrustStore.of(user)
          .write(record(), port + " " + hex.formatHex(ofClient) + " " + hex.formatHex(ofServer));
      while (true) {
        SocketChannel connection = server.accept();
        try {
          expect(connection, ofClient);
          connection.socket().getOutputStream().write(ofServer);
          connections.accept(connection);
        } catch (IOException e) {
          connection.close();
        }
      }
    } finally {
      TrustStore.of(user).delete(record());
    }
  }

  /// Returns an authenticated connection, or empty if no sync of the folder is listening.
  Optional<SocketChannel> connect() throws IOException {
    String text = TrustStore.of(user).read(record()).orElse("");
    if (!text.matches("[0-9]{1,5}( \\p{XDigit}{32}){2}")) {
      return Optional.empty();
    }
    String[] fields = text.split(" ", -1);
    SocketChannel connection = SocketChannel.open();
    try {
      connection.socket().connect(address(Integer.parseInt(fields[0])), HANDSHAKE_TIMEOUT_MILLIS);
      connection.socket().getOutputStream().write(HexFormat.of().parseHex(fields[1]));
      expect(connection, HexFormat.of().parseHex(fields[2]));
      return Optional.of(connection);
    } catch (IOException e) {
      connection.close();
      return Optional.empty();
    }
  }

  private static void expect(SocketChannel connection, byte[] secret) throws IOException {
    Socket socket = connection.socket();
    socket.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
    if (!MessageDigest.isEqual(secret, socket.getInputStream().readNBytes(SECRET_BYTES))) {
      throw new IOException("wrong secret");
    }
  }

  private String record() {
    return "control-" + Sha256.hex(ProtectedPaths.realPath(folder).toString());
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static byte[] secret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }
}
