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

/// P2 for clients that are not asked back for their own changes (ADR 0012).
@ExtendWith(SharedCluster.class)
class P2OwnChangesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final AtomicInteger numbers = new AtomicInteger();
  private final Skerry one;
  private final Skerry other;

  P2OwnChangesTest(LocalCluster cluster) {
    one = Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(8 << 20));
    other = Skerry.connect(cluster.config("alice", "a").withMetadataCacheBytes(8 << 20));
  }

  @AfterEach
  void close() {
    one.close();
    other.close();
  }

  private static boolean found(Skerry client, String path) throws SkerryException {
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

  /// Makes names as a mount does, until one of them has cost neither a question nor a recall.
  private void awaitKnown(String directory) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              var before = one.metadataCache();
              String path = directory + "/" + numbers.incrementAndGet();
              assertFalse(found(one, path));
              create(one, path);
              assertFalse(found(one, path + "-not"));
              var after = one.metadataCache();
              assertTrue(found(one, path));
              return after.misses() == before.misses() && after.recalls() == before.recalls();
            });
  }

  @Test
  void whoKnowsAllNamesSeesEveryNewOneHoweverItComes() throws SkerryException {
    String directory = "/demo/own-names";
    one.files().createDirectory(directory, 0755);
    one.files().createSymbolicLink(directory + "/link", "behind");

    awaitKnown(directory);
    create(other, directory + "/foreign");
    assertTrue(found(one, directory + "/foreign"));

    awaitKnown(directory);
    one.files().rename(directory + "/foreign", directory + "/renamed", false);
    assertTrue(found(one, directory + "/renamed"));
    assertFalse(found(one, directory + "/foreign"));

    awaitKnown(directory);
    one.files().create(directory + "/link", CreateOptions.defaults().overwriting()).close();
    assertTrue(found(one, directory + "/behind"), "it has foreseen another name");
  }

  @Test
  void whatIsRemovedIsGivenBackWithTheRequest() throws SkerryException {
    one.files().createDirectory("/demo/own-removals", 0755);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              String path = "/demo/own-removals/" + numbers.incrementAndGet();
              create(one, path);
              await()
                  .atMost(TIMEOUT)
                  .until(
                      () ->
                          CachedFiles.of(one.files()).lookup(path).untilNanos() - System.nanoTime()
                              > 0);
              long recalls = one.metadataCache().recalls();
              one.files().delete(path);
              assertFalse(found(one, path));
              return one.metadataCache().recalls() == recalls;
            });
  }

  /// As Hadoop and java.nio look at files.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soIsWhatWasFollowedOrOpened(boolean opened) throws SkerryException {
    String directory = "/demo/own-followed-" + opened;
    one.files().createDirectory(directory, 0755);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              String path = directory + "/" + numbers.incrementAndGet();
              create(one, path);
              await().atMost(TIMEOUT).until(() -> fromMemory(path, opened));
              long recalls = one.metadataCache().recalls();
              one.files().rename(path, path + "-moved", false);
              assertThrows(SkerryException.class, () -> fromMemory(path, opened));
              return one.metadataCache().recalls() == recalls;
            });
  }

  private boolean fromMemory(String path, boolean opened) throws IOException {
    long hits = one.metadataCache().hits();
    if (opened) {
      one.files().open(path).close();
    } else {
      one.files().stat(path, LinkPolicy.FOLLOW);
    }
    return one.metadataCache().hits() > hits;
  }

  @Test
  void threadsOfTwoClientsFindAllThatAnyHasMade() throws Exception {
    String directory = "/demo/own-threads";
    one.files().createDirectory(directory, 0755);
    one.files().createDirectory(directory + "-beside", 0755);
    awaitKnown(directory);
    List<Callable<Void>> makers = new ArrayList<>();
    for (int thread = 0; thread < 6; thread++) {
      Skerry maker = thread == 0 ? other : one;
      int every = thread == 0 ? 25 : 1; // seldom, so that the names are known in between
      makers.add(
          () -> {
            for (int i = 1; i <= 100; i++) {
              String path = directory + "/" + numbers.incrementAndGet();
              boolean made = i % every == 0;
              assertFalse(found(maker, path));
              create(maker, made ? path : directory + "-beside/" + i);
              assertEquals(made, found(one, path), path);
            }
            return null;
          });
    }
    try (var threads = Executors.newCachedThreadPool()) {
      for (Future<Void> done : threads.invokeAll(makers)) {
        done.get();
      }
    }
  }

  @Test
  void anEditorThatGivesUpLeavesItsNewFileToOthers() throws SkerryException {
    FileEditor first = one.files().edit("/demo/own-editor", CreateOptions.defaults().updating());
    try (FileEditor second =
        other.files().edit("/demo/own-editor", CreateOptions.defaults().updating())) {
      first.abort();
      second.write(0, new byte[3], 0, 3);
    }
    assertEquals(3, one.files().stat("/demo/own-editor").size());
  }
}
