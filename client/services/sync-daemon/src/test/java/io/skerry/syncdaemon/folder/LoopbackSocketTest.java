package io.skerry.syncdaemon.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TrustStore;
import io.skerry.proto.types.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plays another local user, who can reach the port but cannot read the record.
class LoopbackSocketTest {
  private static final String WRONG = "0".repeat(32);

  private final LoopbackSocket socket;
  private final Path record;
  private final List<SocketChannel> accepted = new CopyOnWriteArrayList<>();
  private final Thread server = new Thread(this::serve);

  LoopbackSocketTest(@TempDir Path home) throws IOException {
    var user = new ProcessEnvironment(Map.of(), home, home);
    socket = new LoopbackSocket(home, user);
    record =
        TrustStore.of(user)
            .directory()
            .resolve("control-" + Sha256.hex(home.toRealPath().toString()));
  }

  private void serve() {
    assertThrows(IOException.class, () -> socket.accept(accepted::add));
  }

  /// Returns the port and the two secrets.
  private String[] start() throws IOException {
    server.start();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> Files.exists(record));
    return Files.readString(record).split(" ", -1);
  }

  @AfterEach
  void stop() throws Exception {
    server.interrupt();
    server.join();
    for (SocketChannel connection : accepted) {
      connection.close();
    }
    assertFalse(Files.exists(record));
  }

  @Test
  void clientWithoutTheSecretGetsNothing() throws IOException {
    try (var client = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(start()[0]))) {
      client.getOutputStream().write(HexFormat.of().parseHex(WRONG));
      assertEquals(-1, client.getInputStream().read());
    }
    assertEquals(List.of(), accepted);
    socket.connect().orElseThrow().close();
  }

  @Test
  void serverWithoutTheSecretIsNotUsed() throws IOException {
    String[] fields = start();
    Files.writeString(record, fields[0] + " " + fields[1] + " " + WRONG);
    assertEquals(Optional.empty(), socket.connect());
  }
}
