package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.testing.ChunkCaller;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.NodeFolder;
import io.skerry.storage.testing.SealedChunk;
import io.skerry.storage.testing.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P7: a node tells of the damage that it cannot put right by itself.
final class P7DamagedStoreTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final SealedChunk SMALL = SealedChunk.random(1, 10, BLOCK);
  private static final SealedChunk LARGE = SealedChunk.random(2, 20 * BLOCK, BLOCK);

  @TempDir private Path directory;
  private MembershipDouble metadata;
  private NodeFolder dir;
  private ChunkCaller alice;

  @BeforeEach
  void start() throws Exception {
    TestAuthority authority = new TestAuthority("skerry-test");
    metadata = new MembershipDouble(authority);
    dir = NodeFolder.create(directory, authority, "s1", List.of(metadata.address()));
    alice = new ChunkCaller(dir, authority.issue(Role.USER, "alice"));
  }

  @AfterEach
  void stop() {
    alice.close();
    metadata.close();
  }

  /// P6, too: it goes on, since any of its other chunks may be the last good copy.
  @Test
  void damageInTheListOfChunksIsToldAndWhatCanBeReadIsServed() throws Exception {
    int chunks = 400; // their rows fill several blocks
    stored(
        store -> IntStream.range(1, chunks).parallel().forEach(i -> SMALL.storeIn(store, key(i))));
    stored(store -> SMALL.storeIn(store, key(chunks))); // opening has made tables of the log
    flipInFirstBlockOfLargestTable();
    try (StorageServer server = run()) {
      await().atMost(SOON).until(() -> !metadata.beats().getLast().getCorruption().isEmpty());
      String told = metadata.beats().getLast().getCorruption();
      assertTrue(told.startsWith(directory.resolve("data") + ": "), told);
      assertTrue(health(server).body().contains("\"status\":\"degraded\""));
      assertThrows(StatusRuntimeException.class, () -> read(1));
      read(chunks - 1);
    }
  }

  @Test
  void aDamagedChunkThatKeepsAnotherFromBeingStoredIsReportedAtOnce() throws Exception {
    stored(
        store -> {
          SMALL.storeIn(store, key(2));
          LARGE.storeIn(store, key(3));
        });
    try (StorageServer server = run()) {
      // Its next pass is weeks away then.
      await().atMost(SOON).until(() -> !health(server).body().contains("never"));
    }
    flipInFirstBlockOfLargestTable();
    try (var _ = run()) {
      assertThrows(StatusRuntimeException.class, () -> write(1));
      await().atMost(SOON).until(() -> reportedDamaged().equals(List.of(key(3).chunk())));
    }
  }

  @Test
  void healthOfANodeWhoseStoreHasFailedAnswers503() throws Exception {
    try (StorageServer server = run()) {
      assertEquals(200, health(server).statusCode());
      Files.delete(directory.resolve("data/ingest"));
      assertThrows(StatusRuntimeException.class, () -> write(1));
      HttpResponse<String> health = health(server);
      assertEquals(503, health.statusCode());
      assertTrue(health.body().contains("\"status\":\"failed\""), health.body());
    }
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(
        PG, ChunkId.of(MembershipDouble.INCARNATION, MembershipDouble.GROUP, counter));
  }

  private void stored(Consumer<ChunkStore> chunks) throws Exception {
    try (DataDirectory data =
        DataDirectory.open(directory.resolve("data"), "skerry-test", "s1", Clock.systemUTC())) {
      chunks.accept(data.store());
    }
  }

  private void flipInFirstBlockOfLargestTable() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data/chunks"))) {
      Path table =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[100] ^= 1;
      Files.write(table, bytes);
    }
  }

  private StorageServer run() throws Exception {
    StorageServer server = StorageServer.start(StorageConfig.read(dir.config()));
    server.awaitReady();
    return server;
  }

  private void write(int counter) {
    alice.write(capability(counter, ChunkOperation.WRITE), LARGE);
  }

  private void read(int counter) {
    alice.read(capability(counter, ChunkOperation.READ), 0, 0);
  }

  private PresentedCapability capability(int counter, ChunkOperation operation) {
    long until = System.currentTimeMillis() + 60_000;
    return MembershipDouble.sign(
        new Capability(
            key(counter).chunk(), PG, 1, operation, "user/alice", metadata.nodeId("s1"), until));
  }

  private List<ChunkId> reportedDamaged() {
    return metadata.reports().stream()
        .flatMap(report -> report.getCorruptList().stream())
        .map(copy -> ChunkMessages.chunk(copy.getChunk()))
        .distinct()
        .toList();
  }

  private static HttpResponse<String> health(StorageServer server) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + server.statusPort() + "/health");
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
