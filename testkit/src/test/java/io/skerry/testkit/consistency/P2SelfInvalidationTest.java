package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P2 for clients that invalidate their cache for their own changes instead of receiving a recall
/// (ADR 0012).
@ExtendWith(SharedCluster.class)
class P2SelfInvalidationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final AtomicInteger counter = new AtomicInteger();
  private final Skerry one;
  private final Skerry other;

  P2SelfInvalidationTest(LocalCluster cluster) {
    one = Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(8 << 20));
    other = Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(8 << 20));
  }

  @AfterEach
  void close() {
    one.close();
    other.close();
  }

  private static boolean exists(Skerry client, String path) throws SkerryException {
    try {
      return CachedFiles.of(client.files()).lookup(path).status().links() > 0;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  private static void create(Skerry client, String path) throws SkerryException {
    client.files().create(path, CreateOptions.defaults()).close();
  }

  /// Creates files as a mount does, until a creation causes neither a cache miss nor a recall.
  private void awaitFullyCached(String directory) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          var before = one.metadataCache();
          String path = directory + "/" + counter.incrementAndGet();
          assertFalse(exists(one, path));
          create(one, path);
          assertFalse(exists(one, path + "-not"));
          var after = one.metadataCache();
          assertTrue(exists(one, path));
          return after.misses() == before.misses() && after.recalls() == before.recalls();
        });
  }

  @Test
  void fullyCachedDirectoryShowsEveryNewEntry() throws SkerryException {
    String directory = "/demo/own-names";
    one.files().createDirectory(directory, 0755);
    one.files().createSymbolicLink(directory + "/link", "behind");

    awaitFullyCached(directory);
    create(other, directory + "/foreign");
    assertTrue(exists(one, directory + "/foreign"));

    awaitFullyCached(directory);
    one.files().rename(directory + "/foreign", directory + "/renamed", false);
    assertTrue(exists(one, directory + "/renamed"));
    assertFalse(exists(one, directory + "/foreign"));

    awaitFullyCached(directory);
    one.files().create(directory + "/link", CreateOptions.defaults().overwriting()).close();
    assertTrue(exists(one, directory + "/behind"), "the link target must be invalidated too");
  }

  @Test
  void deleteReturnsDelegationWithoutRecall() throws SkerryException {
    one.files().createDirectory("/demo/own-removals", 0755);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          String path = "/demo/own-removals/" + counter.incrementAndGet();
          create(one, path);
          await()
              .atMost(TIMEOUT)
              .until(() ->
                  CachedFiles.of(one.files()).lookup(path).untilNanos() - System.nanoTime() > 0);
          long recalls = one.metadataCache().recalls();
          one.files().delete(path);
          assertFalse(exists(one, path));
          return one.metadataCache().recalls() == recalls;
        });
  }

  /// Covers the access patterns of Hadoop and java.nio.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renameOfFollowedOrOpenedFileNeedsNoRecall(boolean opened) throws SkerryException {
    String directory = "/demo/own-followed-" + opened;
    one.files().createDirectory(directory, 0755);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          String path = directory + "/" + counter.incrementAndGet();
          create(one, path);
          await().atMost(TIMEOUT).until(() -> hitsCache(path, opened));
          long recalls = one.metadataCache().recalls();
          one.files().rename(path, path + "-moved", false);
          assertThrows(SkerryException.class, () -> hitsCache(path, opened));
          return one.metadataCache().recalls() == recalls;
        });
  }

  private boolean hitsCache(String path, boolean opened) throws IOException {
    long hits = one.metadataCache().hits();
    if (opened) {
      one.files().open(path).close();
    } else {
      one.files().stat(path, LinkPolicy.FOLLOW);
    }
    return one.metadataCache().hits() > hits;
  }

  @Test
  void concurrentCreatesFromTwoClientsAreVisible() throws Exception {
    String directory = "/demo/own-threads";
    one.files().createDirectory(directory, 0755);
    one.files().createDirectory(directory + "-beside", 0755);
    awaitFullyCached(directory);
    List<Callable<Void>> tasks = new ArrayList<>();
    for (int thread = 0; thread < 6; thread++) {
      Skerry client = thread == 0 ? other : one;
      // Write rarely from the other client, so that the directory is fully cached in between.
      int every = thread == 0 ? 25 : 1;
      tasks.add(() -> {
        for (int i = 1; i <= 100; i++) {
          String path = directory + "/" + counter.incrementAndGet();
          boolean created = i % every == 0;
          assertFalse(exists(client, path));
          create(client, created ? path : directory + "-beside/" + i);
          assertEquals(created, exists(one, path), path);
        }
        return null;
      });
    }
    try (var threads = Executors.newCachedThreadPool()) {
      for (Future<Void> done : threads.invokeAll(tasks)) {
        done.get();
      }
    }
  }

  @Test
  void abortedEditorKeepsNewFileThatOthersHaveOpen() throws SkerryException {
    FileEditor first = one.files().edit("/demo/own-editor", CreateOptions.defaults().updating());
    try (FileEditor second =
        other.files().edit("/demo/own-editor", CreateOptions.defaults().updating())) {
      first.abort();
      second.write(0, new byte[3], 0, 3);
    }
    assertEquals(3, one.files().stat("/demo/own-editor").size());
  }
}
