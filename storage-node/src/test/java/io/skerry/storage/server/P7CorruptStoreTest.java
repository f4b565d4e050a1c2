package io.skerry.storage.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.Capability;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import io.skerry.storage.testing.TestNodeDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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

/// P7: a node reports corruption that it cannot repair itself.
final class P7CorruptStoreTest {
  private static final int BLOCK = 64 * 1024;
  private static final int PG = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final TestChunk SMALL = TestChunk.random(1, 10, BLOCK);
  private static final TestChunk LARGE = TestChunk.random(2, 20 * BLOCK, BLOCK);

  @TempDir private Path directory;
  private FakeMembershipService metadata;
  private TestNodeDirectory dir;
  private TestChunkClient alice;

  @BeforeEach
  void start() throws Exception {
    TestCa ca = new TestCa("skerry-test");
    metadata = new FakeMembershipService(ca);
    dir = TestNodeDirectory.create(directory, ca, "s1", List.of(metadata.address()));
    alice = new TestChunkClient(dir, ca.issue(Role.USER, "alice"));
  }

  @AfterEach
  void stop() {
    alice.close();
    metadata.close();
  }

  /// Also P6: the node keeps serving, because any of its other chunks may be the last good replica.
  @Test
  void corruptChunkIndexIsReportedAndIntactChunksAreServed() throws Exception {
    int chunks = 400; // enough rows for several SST blocks
    withStore(
        store -> IntStream.range(1, chunks).parallel().forEach(i -> SMALL.storeIn(store, key(i))));
    withStore(store -> SMALL.storeIn(store, key(chunks)));
    flipInFirstBlockOfIndex();
    try (StorageServer server = startNode()) {
      await()
          .atMost(TIMEOUT)
          .until(() -> !metadata.heartbeats().getLast().getCorruption().isEmpty());
      String corruption = metadata.heartbeats().getLast().getCorruption();
      assertTrue(corruption.startsWith(directory.resolve("data") + ": "), corruption);
      assertTrue(health(server).body().contains("\"status\":\"degraded\""));
      assertThrows(StatusRuntimeException.class, () -> read(1));
      read(chunks - 1);
    }
  }

  @Test
  void healthReturns503AfterStoreFailure() throws Exception {
    try (StorageServer server = startNode()) {
      assertEquals(200, health(server).statusCode());
      Files.delete(directory.resolve("data/open"));
      assertThrows(StatusRuntimeException.class, () -> write(1));
      HttpResponse<String> health = health(server);
      assertEquals(503, health.statusCode());
      assertTrue(health.body().contains("\"status\":\"failed\""), health.body());
    }
  }

  private static ChunkKey key(int counter) {
    return new ChunkKey(
        PG, ChunkId.of(FakeMembershipService.INCARNATION, FakeMembershipService.GROUP, counter));
  }

  private void withStore(Consumer<ChunkStore> action) throws Exception {
    try (DataDirectory data =
        DataDirectory.open(
            directory.resolve("data"),
            "skerry-test",
            "s1",
            Clock.systemUTC(),
            StoreResources.SMALL)) {
      action.accept(data.store());
    }
  }

  private void flipInFirstBlockOfIndex() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data/chunks"))) {
      Path table =
          files
              .filter(file -> file.toString().endsWith(".sst") && isIndex(file))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[100] ^= 1;
      Files.write(table, bytes);
    }
  }

  /// A table's properties name its column family.
  private static boolean isIndex(Path table) {
    try {
      return Files.readString(table, StandardCharsets.ISO_8859_1).contains("chunks");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private StorageServer startNode() throws Exception {
    StorageServer server = StorageServer.start(dir.config());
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
    long expiresAt = System.currentTimeMillis() + 60_000;
    return FakeMembershipService.sign(
        new Capability(
            key(counter).chunk(),
            PG,
            1,
            operation,
            "user/alice",
            metadata.nodeId("s1"),
            expiresAt,
            ByteString.EMPTY,
            Capability.Terms.NONE));
  }

  private static HttpResponse<String> health(StorageServer server) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + server.statusPort() + "/health");
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
