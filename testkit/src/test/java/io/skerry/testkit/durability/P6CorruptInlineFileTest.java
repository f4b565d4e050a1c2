package io.skerry.testkit.durability;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreView;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An inline file is readable as long as one metadata server has a good copy.
class P6CorruptInlineFileTest {
  private static final List<String> SERVERS = List.of("m1", "m2", "m3");

  /// File i is intact only on server i, so a change of leader cannot help. The last file is intact
  /// nowhere.
  @Test
  void readsFromTheServerThatHasAGoodCopy(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(ClusterSpec.standard(), directory)) {
      try (Skerry alice = cluster.connect("alice")) {
        for (int i = 0; i <= SERVERS.size(); i++) {
          Contents.write(alice.files(), "/demo/f" + i, content(i));
        }
      }
      for (int i = 0; i < SERVERS.size(); i++) {
        String server = SERVERS.get(i);
        int intact = i;
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> corruptAllBut(intact, cluster, server));
      }
      try (Skerry alice = cluster.connect("alice");
          Skerry admin = cluster.connect("admin")) {
        for (int i = 0; i < SERVERS.size(); i++) {
          assertArrayEquals(content(i), Contents.read(alice.files(), "/demo/f" + i));
        }
        var lost =
            assertThrows(SkerryException.class, () -> Contents.read(alice.files(), "/demo/f3"));
        assertTrue(lost.toString().contains("corrupt on every metadata server"), lost::toString);
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> admin.cluster().health().toString().contains("corrupt metadata on disk"));
      }
    }
  }

  private static byte[] content(int file) {
    return Contents.of(file, 3_000 + file);
  }

  /// Restarts a server with flipped bits. Returns false if it had not applied all files yet.
  private static boolean corruptAllBut(int intact, LocalCluster cluster, String server)
      throws IOException {
    cluster.stop(server);
    try {
      Path state = cluster.server(server).directory().resolve("data/group-1/state");
      List<InlineBytes> rows;
      try (MetadataStore store = MetadataStore.open(state, MetadataStore.identity(state));
          StoreView view = store.view()) {
        rows =
            view.scanAll(RowRange.<InlineBytes>all(Table.INLINE_BYTES)).stream()
                .filter(row -> row.encrypted().length > 3_000)
                .sorted((a, b) -> a.encrypted().length - b.encrypted().length)
                .toList();
      }
      if (rows.size() <= SERVERS.size()) {
        return false;
      }
      for (int i = 0; i < rows.size(); i++) {
        if (i != intact) {
          flipBit(state, rows.get(i).encrypted());
        }
      }
      return true;
    } finally {
      cluster.restart(server);
    }
  }

  private static void flipBit(Path state, byte[] ciphertext) throws IOException {
    int flipped = 0;
    try (Stream<Path> files = Files.walk(state)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".blob")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int offset = new String(bytes, ISO_8859_1).indexOf(new String(ciphertext, ISO_8859_1));
        if (offset >= 0) {
          bytes[offset] ^= 1;
          Files.write(file, bytes);
          flipped++;
        }
      }
    }
    assertTrue(flipped > 0, "the ciphertext is in no blob file");
  }
}
