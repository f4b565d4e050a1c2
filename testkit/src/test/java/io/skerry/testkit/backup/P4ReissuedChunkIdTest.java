package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ContentCache;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.sync.internal.cluster.ClusterLayout;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// P4: a cluster that starts twice from the same disk snapshots issues the same chunk IDs under the
/// same file keys, which no server can detect (ADR 0037).
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class P4ReissuedChunkIdTest {
  private static final List<String> SERVERS = List.of("m1", "s1", "s2", "s3");
  private static final int STORED_BYTES = 300_000;

  /// The results of overwriting the file after one start from the snapshots.
  private record Run(OpenFileReply opened, ByteString keyStream, ByteString read, Layout layout) {}

  private Run first;
  private Run second;

  @BeforeAll
  void startTwiceFromSnapshots(@TempDir Path directory) throws IOException {
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"))) {
      try (Skerry alice = cluster.connect("alice")) {

        Contents.write(alice.files(), "/demo/stored", new byte[1]);
        Contents.writeToAll(alice.files(), "/demo/probe", Contents.of(0, STORED_BYTES));
      }
      cluster.killAll();
      for (String name : SERVERS) {
        Directories.copy(data(cluster, name), directory.resolve(name));
      }
      first = run(cluster, directory, 1);
      cluster.killAll();
      for (String name : SERVERS) {
        Files.move(data(cluster, name), directory.resolve(name + "-discarded"));
        Files.move(directory.resolve(name), data(cluster, name));
      }
      second = run(cluster, directory, 2);
    }
    assertEquals(first.opened().getExtents(0).getChunk(), second.opened().getExtents(0).getChunk());
    assertEquals(first.opened().getKeysList(), second.opened().getKeysList());
  }

  @Test
  void keyStreamsDiffer() {
    assertNotEquals(first.keyStream(), second.keyStream());
  }

  @Test
  void cachedBlocksOfTheEarlierChunkAreNotReturned() {
    assertArrayEquals(Contents.of(2, STORED_BYTES), second.read().toByteArray());
  }

  @Test
  void syncDoesNotMistakeTheChunksForEqual() {
    assertNotEquals(first.layout(), second.layout());
  }

  private static Run run(LocalCluster cluster, Path directory, int seed) throws IOException {
    SERVERS.forEach(cluster::restart);
    ClientConfig config = cluster.config("alice", "a");
    awaitAllReplicas(RawBlockRead.open(config, cluster, "probe"));
    ContentCache cache = new ContentCache(directory.resolve("cache"), 64 << 20);
    try (Skerry alice = Skerry.connect(config.withContentCache(cache))) {
      CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
      try (FileWriter writer = alice.files().create("/demo/stored", options)) {
        writer.write(Contents.of(seed, STORED_BYTES));
      }
      RawBlockRead raw = RawBlockRead.open(config, cluster, "stored");
      byte[] read = Contents.read(alice.files(), "/demo/stored");
      await().atMost(Duration.ofMinutes(1)).until(() -> isCached(alice));
      try (FileReader reader = alice.files().open("/demo/stored")) {
        return new Run(
            raw.opened(),
            keyStream(raw.ciphertext(), seed),
            ByteString.copyFrom(read),
            ClusterLayout.of(reader));
      }
    }
  }

  /// Prevents retries of uploads, which would consume further chunk IDs.
  private static void awaitAllReplicas(RawBlockRead probe) {
    for (MemberMac member : probe.opened().getGrants(0).getMembersList()) {
      OpenFileReply.Builder single = probe.opened().toBuilder();
      single.getGrantsBuilder(0).clearMembers().addMembers(member);
      new RawBlockRead(probe.config(), single.build()).awaitServed();
    }
  }

  private static boolean isCached(Skerry client) throws IOException {
    long before = client.contentCache().hitBytes();
    Contents.read(client.files(), "/demo/stored");
    return client.contentCache().hitBytes() - before >= STORED_BYTES;
  }

  private static Path data(LocalCluster cluster, String name) {
    return cluster.server(name).directory().resolve("data");
  }

  private static ByteString keyStream(ByteString ciphertext, int seed) {
    byte[] bytes = Contents.of(seed, 32);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] ^= ciphertext.byteAt(i);
    }
    return ByteString.copyFrom(bytes);
  }
}
