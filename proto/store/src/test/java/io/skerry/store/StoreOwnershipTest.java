package io.skerry.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.Role;
import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The marker rules, as [StoreSetup] and [StoreRegistry] apply them.
class StoreOwnershipTest {
  private static final long ORIGINAL = 1;
  private static final long RESTORED = 2;
  private static final byte[] DATA = {1, 2, 3};

  @TempDir Path dir;
  @TempDir Path serverDirectory;
  private final List<StoreRegistry> registries = new ArrayList<>();
  private StoreDescriptor info;

  @BeforeEach
  void add() throws StoreException {
    info = new StoreDescriptor(1, "nas", "file:" + dir.resolve("nas"), "", "", "");
    setup(ORIGINAL).claim(info, List.of(), false);
  }

  @AfterEach
  void close() {
    registries.forEach(StoreRegistry::close);
  }

  private StoreSetup setup(long incarnation) {
    return new StoreSetup("cluster", incarnation, Optional.empty(), serverDirectory);
  }

  private StoreRegistry registry(long incarnation) {
    var registry = new StoreRegistry("cluster", Role.METADATA, Optional.empty());
    registries.add(registry);
    registry.update(List.of(info), incarnation);
    await().atMost(Duration.ofMinutes(1)).until(() -> !registry.status().isEmpty());
    return registry;
  }

  private static void assertFails(Kind kind, Executable request) {
    assertEquals(kind, assertThrows(StoreException.class, request).kind());
  }

  @Test
  void aRestoredClusterOnlyReadsUntilItTakesOver() throws StoreException {
    registry(ORIGINAL).forWriting(1).put("packs/a", DATA, 3, false);
    StoreRegistry restored = registry(RESTORED);
    ObjectStore store = restored.forReading(1);

    assertEquals(List.of(new StoreStatus(1, true, "", /* onOwnDisk= */ false)), restored.status());
    assertArrayEquals(DATA, store.get("packs/a"));
    assertFails(Kind.NOT_OWNER, () -> restored.forWriting(1));
    assertFails(Kind.NOT_OWNER, () -> store.delete("packs/a"));
    assertFails(Kind.NOT_OWNER, () -> setup(RESTORED).claim(info, List.of(info), true));
    setup(RESTORED).release(info);
    restored.testWriting(1);
    registry(ORIGINAL).forWriting(1);

    restored.takeOwnership(1);

    store.delete("packs/a");
    assertEquals(List.of(new StoreStatus(1, false, "", /* onOwnDisk= */ false)), restored.status());
    assertFails(Kind.NOT_OWNER, () -> registry(ORIGINAL).forWriting(1));
  }

  @Test
  void aStoreOnTheServersDiskIsReported() {
    var registry =
        new StoreRegistry("cluster", Role.STORAGE, Optional.empty(), List.of(serverDirectory));
    registries.add(registry);
    registry.update(List.of(info), ORIGINAL);

    await().atMost(Duration.ofMinutes(1)).until(() -> !registry.status().isEmpty());
    assertTrue(StoreStatus.fromProto(registry.reports().getFirst()).onOwnDisk());
  }

  @Test
  void anObjectCountsAsMissingOnlyBesideAnIntactMarker() throws IOException {
    Path marker = dir.resolve("nas/cluster/owner");
    Files.writeString(marker, Files.readString(marker).replace("incarnation: 1", "incarnation: 2"));
    StoreRegistry registry = registry(RESTORED);
    ObjectStore store = registry.forReading(1);

    assertTrue(registry.status().getFirst().problem().contains("marker"));
    assertFails(Kind.UNAVAILABLE, () -> registry.forWriting(1));
    assertFails(Kind.UNAVAILABLE, () -> store.get("packs/a"));
    assertFails(Kind.UNAVAILABLE, () -> store.stat("packs/a"));
    assertFails(Kind.UNAVAILABLE, () -> store.list("packs/", "", 1));

    setup(RESTORED).claim(info, List.of(info), true);

    assertFails(Kind.NOT_FOUND, () -> store.get("packs/a"));
    registry.forWriting(1);
  }

  @Test
  void onlyTheOwnerReplacesADeletedMarker() throws IOException {
    Path marker = dir.resolve("nas/cluster/owner");
    String original = Files.readString(marker);
    StoreRegistry owner = registry(ORIGINAL);
    StoreRegistry restored = registry(RESTORED);
    Files.delete(marker);

    assertFails(Kind.UNAVAILABLE, () -> restored.forWriting(1));
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> owner.forReading(1).stat("packs/a").isEmpty());
    assertEquals(original, Files.readString(marker));
  }

  @Test
  void aLocationIsNotAddedTwiceOrOverOldData() throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), dir.resolve("nas"));
    var alias = new StoreDescriptor(0, "alias", "file:" + link, "", "", "");
    assertFails(Kind.EXISTS, () -> setup(ORIGINAL).claim(alias, List.of(info), false));

    registry(ORIGINAL).forWriting(1).put("packs/a", DATA, 3, false);
    setup(ORIGINAL).release(info);
    assertFails(Kind.EXISTS, () -> setup(ORIGINAL).claim(info, List.of(), false));
  }

  @Test
  void aStoreMovesOnlyToItsObjectsAndNotWhileTheOldLocationTakesWrites() throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), dir.resolve("nas"));
    relocate(link);

    Path copy = dir.resolve("copy");
    assertFails(Kind.EXISTS, () -> relocate(copy));
    Path marker = Path.of(setup(ORIGINAL).cluster(), StoreKeys.MARKER);
    Files.createDirectories(copy.resolve(setup(ORIGINAL).cluster()));
    assertFails(Kind.EXISTS, () -> relocate(copy));
    Files.copy(link.resolve(marker), copy.resolve(marker));
    assertFails(Kind.EXISTS, () -> relocate(copy));

    Files.move(dir.resolve("nas"), dir.resolve("unmounted"));
    assertEquals(1, relocate(copy).stream().filter(it -> it.contains(info.url())).count());
  }

  private List<String> relocate(Path target) throws StoreException {
    var moved = new StoreDescriptor(1, "nas", "file:" + target, "", "", "");
    return setup(ORIGINAL).relocate(info, moved, List.of(info));
  }

  @Test
  void aFailureIsReportedUntilAWriteSucceedsOrTheStoreIsRemoved() throws StoreException {
    StoreRegistry registry = registry(ORIGINAL);
    registry.forWriting(1).put("packs/file", DATA, 3, false);
    assertThrows(
        StoreException.class, () -> registry.forWriting(1).put("packs/file/a", DATA, 3, false));
    assertNotEquals("", registry.status().getFirst().problem());

    registry.forWriting(1).put("packs/a", DATA, 3, false);
    assertEquals("", registry.status().getFirst().problem());

    registry.update(List.of(), ORIGINAL);
    assertEquals(List.of(), registry.status());
    assertFails(Kind.UNAVAILABLE, () -> registry.forReading(1));
  }
}
