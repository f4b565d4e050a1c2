package io.skerry.testkit.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P4: a cluster that starts twice from the same disk snapshots, which no server can detect, gives
/// new content its own chunk IDs and key stream (ADR 0037, ADR 0055).
class P4ReissuedChunkIdTest {
  private static final List<String> SERVERS = List.of("m1", "s1", "s2", "s3");
  private static final int STORED_BYTES = 300_000;

  /// The results of overwriting the file after one start from the snapshots.
  private record Run(OpenFileReply opened, ByteString keyStream) {}

  @Test
  void twoStartsFromOneSnapshotShareNoChunkId(@TempDir Path directory) throws IOException {
    try (LocalCluster cluster =
        LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"))) {
      try (Skerry alice = cluster.connect("alice")) {

        Contents.write(alice.files(), "/demo/stored", new byte[1]);
      }
      cluster.killAll();
      for (String name : SERVERS) {
        Directories.copy(data(cluster, name), directory.resolve(name));
      }
      Run first = run(cluster, 1);
      cluster.killAll();
      for (String name : SERVERS) {
        Files.move(data(cluster, name), directory.resolve(name + "-discarded"));
        Files.move(directory.resolve(name), data(cluster, name));
      }
      Run second = run(cluster, 2);
      assertEquals(first.opened().getKeysList(), second.opened().getKeysList());
      assertNotEquals(
          first.opened().getExtents(0).getChunk(), second.opened().getExtents(0).getChunk());
      assertNotEquals(first.keyStream(), second.keyStream());
    }
  }

  private static Run run(LocalCluster cluster, int seed) throws IOException {
    SERVERS.forEach(cluster::restart);
    cluster.awaitAllUp();
    try (Skerry alice = cluster.connect("alice")) {
      CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
      try (FileWriter writer = alice.files().create("/demo/stored", options)) {
        writer.write(Contents.of(seed, STORED_BYTES));
      }
    }
    RawBlockRead raw = RawBlockRead.open(cluster.config("alice", "a"), cluster, "stored");
    return new Run(raw.opened(), keyStream(raw.ciphertext(), seed));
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
