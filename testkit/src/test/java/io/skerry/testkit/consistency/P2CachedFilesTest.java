package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// P2 for entries that bob caches from listings and prefetched opens (ADR 0030) while alice
/// modifies them.
@ExtendWith(SharedCluster.class)
class P2CachedFilesTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "stays");

  private final Skerry alice;
  private final Skerry bob;
  private final FileSystem writer;
  private final String directory;

  P2CachedFilesTest(LocalCluster cluster) throws IOException {
    alice = cluster.connect("alice");
    bob = Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(8 << 20));
    writer = alice.files();
    directory = "/demo/kept-" + UUID.randomUUID();
    writer.createDirectory(directory, 0755);
    for (String name : NAMES) {
      writer.create(path(name), CreateOptions.defaults().withMode(0644)).close();
    }
  }

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private String path(String name) {
    return directory + "/" + name;
  }

  /// Retries a condition on cached state, because a lease can expire at any time on a busy machine.
  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private boolean isCached(String name) throws SkerryException {
    return CachedFiles.of(bob.files()).cachedStatus(path(name)).isPresent();
  }

  private boolean isCachedAfterListing(String name) throws SkerryException {
    return bob.files().list(directory).iterator().hasNext() && isCached(name);
  }

  /// Verifies that `change` invalidates both the cached entry and the prefetched open.
  private void assertInvalidates(String name, Executable change) throws Throwable {
    AtomicReference<CachedFiles.PrefetchedFile> opened = new AtomicReference<>();
    eventually(() -> {
      CachedFiles.PrefetchedFile prefetched =
          CachedFiles.of(bob.files())
              .prefetchFiles(List.of(path("none"), path(name)))
              .getLast()
              .orElseThrow();
      prefetched.reader().close();
      opened.set(prefetched);
      return isCachedAfterListing(name) && prefetched.current().getAsBoolean();
    });
    change.execute();
    assertFalse(Objects.requireNonNull(opened.get()).current().getAsBoolean(), name);
    assertFalse(isCached(name), name);
  }

  @Test
  void burstOfLookupsListsTheDirectory() throws Exception {
    eventually(() -> {
      String burst = UUID.randomUUID().toString();
      writer.createDirectory(path(burst), 0755);
      EntryAttributes mode = EntryAttributes.ofMode(0755);
      writer.createAll(
          IntStream.range(0, 100)
              .mapToObj(i -> NewEntry.directory(path(burst + "/" + i), mode))
              .toList());
      for (int i = 0; i < 99 && !isCached(burst + "/99"); i++) {
        CachedFiles.of(bob.files()).lookup(path(burst + "/" + i));
        Thread.sleep(20); // Entries are delegated only after a cooldown.
      }
      return isCached(burst + "/99");
    });
  }

  @Test
  void listingIsPrefetchedFromAnyName() throws Exception {
    eventually(() -> {
      CachedFiles.of(bob.files()).prefetchListing(directory, "b", 2);
      return isCached("c") && isCached("d");
    });
    assertFalse(isCached("b") || isCached("e"));
  }

  @Test
  void changingEntryOrAncestorInvalidatesCache() throws Throwable {
    assertInvalidates("a", () -> writer.rename(path("a"), path("moved"), false));
    assertInvalidates("b", () -> writer.rename(path("moved"), path("b"), true));
    assertInvalidates("c", () -> writer.exchange(path("b"), path("c")));
    assertInvalidates("d", () -> writer.delete(path("d")));
    assertInvalidates("e", () -> writer.truncate(path("e"), 7));
    assertInvalidates("stays", () -> writer.setMode(directory, 0700));
    writer.setMode(directory, 0755);
    assertInvalidates("stays", () -> writer.deleteTree(directory));
  }

  @Test
  void cachedPageEntriesSurviveSiblingChangesButNotLossOfAccess() throws Exception {
    eventually(() -> {
      eventually(this::isListingCached);
      writer.exchange(path("a"), path("b"));
      return isCached("stays");
    });
    writer.setMode(directory, 0700);
    assertFalse(isCached("stays"));
  }

  private boolean isListingCached() throws SkerryException {
    long misses = bob.metadataCache().misses();
    return isCachedAfterListing("stays") && bob.metadataCache().misses() == misses;
  }

  @Test
  void unchangedEntriesAreCachedWhileSiblingsChange() {
    eventually(() -> {
      writer.exchange(path("a"), path("b"));
      return isCachedAfterListing("stays") && !isCached("a");
    });
  }
}
