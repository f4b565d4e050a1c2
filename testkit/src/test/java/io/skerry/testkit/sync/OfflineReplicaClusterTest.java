package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.replica.NotSyncedException;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.sync.replica.ReplicaChange;
import io.skerry.sync.replica.ReplicaListener;
import io.skerry.sync.replica.ReplicaOptions;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("e2e")
@ExtendWith(SharedCluster.class)
class OfflineReplicaClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String root = "/demo/replica-" + UUID.randomUUID();
  private final byte[] key = OfflineReplica.generateKey();
  private final Path temp;
  private final Skerry alice;
  private final Skerry offline;

  OfflineReplicaClusterTest(LocalCluster cluster, @TempDir Path temp) {
    this.temp = temp;
    alice = cluster.connect("alice");
    offline = Skerry.connect(cluster.config("alice", "a").withServers(List.of("127.0.0.1:1")));
  }

  @AfterEach
  void close() {
    alice.close();
    offline.close();
  }

  private OfflineReplica open(String name, Skerry client) throws IOException {
    return OfflineReplica.open(temp.resolve(name), client, root, key);
  }

  private byte[] remote(String path) throws IOException {
    try (var in = alice.files().open(root + "/" + path)) {
      return in.stream().readAllBytes();
    }
  }

  @Test
  void offlineWritesTravelAfterARestartAndTheRootIsCreatedOnlyOnce() throws Exception {
    byte[] large = new byte[5 << 20];
    new Random(1).nextBytes(large);
    try (var replica = open("a", offline)) {
      replica.write("dir/large", large);
    }
    try (var first = open("a", alice);
        var second = open("b", alice)) {
      first.awaitSynced(TIMEOUT);
      assertArrayEquals(large, remote("dir/large"));
      second.awaitSynced(TIMEOUT);
      assertArrayEquals(large, second.read("dir/large"));
      large[3_000_000]++;
      second.write("dir/large", large);
      second.awaitSynced(TIMEOUT);
      first.awaitSynced(TIMEOUT);
    }
    alice.files().deleteTree(root);
    try (var replica = open("a", alice)) {
      await().atMost(TIMEOUT).until(() -> replica.status().state() == SyncStatus.State.FAILED);
      assertFalse(alice.files().exists(root));
      assertArrayEquals(large, replica.read("dir/large"));
      alice.files().createDirectory(root, 0700);
      await().atMost(TIMEOUT).until(() -> replica.status().message().contains("was replaced"));
      assertFalse(alice.files().exists(root + "/dir"));
      replica.reset();
      assertArrayEquals(large, remote("dir/large"));
    }
  }

  @Test
  void theListenerReceivesChangesAndConflicts() throws Exception {
    BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    BlockingQueue<Conflict> conflicts = new LinkedBlockingQueue<>();
    var options =
        ReplicaOptions.defaults()
            .withListener(
                new ReplicaListener() {
                  @Override
                  public void changed(OfflineReplica replica, ReplicaChange change) {
                    changes.add(change.path());
                  }

                  @Override
                  public void conflict(OfflineReplica replica, Conflict conflict) {
                    conflicts.add(conflict);
                  }
                });
    try (var late = open("a", offline);
        var early = open("b", alice)) {
      late.write("file", new byte[] {1});
      early.write("file", new byte[] {2});
      early.awaitSynced(TIMEOUT);
    }
    try (var replica = OfflineReplica.open(temp.resolve("a"), alice, root, key, options)) {
      Conflict conflict = Objects.requireNonNull(conflicts.poll(60, TimeUnit.SECONDS));
      replica.awaitSynced(TIMEOUT);
      assertArrayEquals(new byte[] {2}, replica.read("file"));
      assertArrayEquals(new byte[] {1}, remote(conflict.copy().orElseThrow()));
      assertTrue(replica.resolve(conflict, Conflict.Choice.LOCAL));
      assertFalse(replica.resolve(conflict, Conflict.Choice.LOCAL));
      replica.awaitSynced(TIMEOUT);
      assertArrayEquals(new byte[] {1}, remote("file"));
      assertEquals(List.of(), replica.conflicts());
      alice.files().create(root + "/pushed", CreateOptions.defaults()).close();
      await().atMost(TIMEOUT).until(() -> changes.contains("pushed"));
    }
  }

  @Test
  void aRefusedWriteIsReportedAndStaysLocal(LocalCluster cluster) throws Exception {
    alice.files().createDirectory(root, 0755);
    try (Skerry bob = cluster.connect("bob");
        var replica = open("a", bob)) {
      replica.write("file", new byte[] {1});
      var refused = assertThrows(NotSyncedException.class, () -> replica.awaitSynced(TIMEOUT));
      assertEquals(List.of("file"), refused.problems().stream().map(Problem::path).toList());
      assertArrayEquals(new byte[] {1}, replica.read("file"));
      alice.files().setMode(root, 0777);
      replica.awaitSynced(TIMEOUT);
      assertArrayEquals(new byte[] {1}, remote("file"));
    }
  }
}
