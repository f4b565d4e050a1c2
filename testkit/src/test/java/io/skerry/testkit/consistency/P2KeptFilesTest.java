package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// P2 for what bob has from listings and opens ahead (ADR 0030), while alice changes it.
@ExtendWith(SharedCluster.class)
class P2KeptFilesTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "stays");

  private final Skerry alice;
  private final Skerry bob;
  private final FileSystem changing;
  private final String directory;

  P2KeptFilesTest(LocalCluster cluster) throws IOException {
    alice = cluster.connect("alice");
    bob = Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(8 << 20));
    changing = alice.files();
    directory = "/demo/kept-" + UUID.randomUUID();
    changing.createDirectory(directory, 0755);
    for (String name : NAMES) {
      changing.create(at(name), CreateOptions.defaults().withMode(0644)).close();
    }
  }

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private String at(String name) {
    return directory + "/" + name;
  }

  /// A lease may be lost at any time on a busy machine, so what is kept is tried again.
  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private boolean known(String name) throws SkerryException {
    return CachedFiles.of(bob.files()).cachedStatus(at(name)).isPresent();
  }

  private boolean listedAndKnown(String name) throws SkerryException {
    return bob.files().list(directory).iterator().hasNext() && known(name);
  }

  /// Neither the entry nor the open outlasts the change.
  private void ends(String name, Executable change) throws Throwable {
    AtomicReference<CachedFiles.PrefetchedFile> opened = new AtomicReference<>();
    eventually(
        () -> {
          CachedFiles.PrefetchedFile ahead =
              CachedFiles.of(bob.files()).prefetchFile(at(name)).orElseThrow();
          ahead.reader().close();
          opened.set(ahead);
          return listedAndKnown(name) && ahead.current().getAsBoolean();
        });
    change.execute();
    assertFalse(Objects.requireNonNull(opened.get()).current().getAsBoolean(), name);
    assertFalse(known(name), name);
  }

  @Test
  void entriesAreFetchedAheadFromAnyName() throws Exception {
    eventually(
        () -> {
          CachedFiles.of(bob.files()).prefetchListing(directory, "b", 2);
          return known("c") && known("d");
        });
    assertFalse(known("b") || known("e"));
  }

  @Test
  void everyChangeOfAnEntryOrOfTheWayThereEndsIt() throws Throwable {
    ends("a", () -> changing.rename(at("a"), at("moved"), false));
    ends("b", () -> changing.rename(at("moved"), at("b"), true));
    ends("c", () -> changing.exchange(at("b"), at("c")));
    ends("d", () -> changing.delete(at("d")));
    ends("e", () -> changing.truncate(at("e"), 7));
    ends("stays", () -> changing.setMode(directory, 0700));
    changing.setMode(directory, 0755);
    ends("stays", () -> changing.deleteTree(directory));
  }

  @Test
  void entriesOfAWholePageOutlastOtherNamesButNotAClosedDoor() throws Exception {
    eventually(
        () -> {
          eventually(this::listedFromMemory);
          changing.exchange(at("a"), at("b"));
          return known("stays");
        });
    changing.setMode(directory, 0700);
    assertFalse(known("stays"));
  }

  private boolean listedFromMemory() throws SkerryException {
    long misses = bob.metadataCache().misses();
    return listedAndKnown("stays") && bob.metadataCache().misses() == misses;
  }

  @Test
  void thoseAtRestAreKeptWhileOthersChange() {
    eventually(
        () -> {
          changing.exchange(at("a"), at("b"));
          return listedAndKnown("stays") && !known("a");
        });
  }
}
