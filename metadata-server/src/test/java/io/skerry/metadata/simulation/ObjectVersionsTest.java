package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.simulation.ObjectFixture.BUCKET;
import static io.skerry.metadata.simulation.ObjectFixture.assertFails;
import static io.skerry.metadata.simulation.ObjectFixture.ids;
import static io.skerry.metadata.simulation.ObjectFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.object.SetVersioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a versioned bucket with S3's rules while S3 and file clients change it.
class ObjectVersionsTest {
  private static final List<String> KEYS = List.of("k", "k.tmp", "d/k", "d/e/k", "d.k");
  private static final long MARKER = -1;

  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);
  private final ObjectFixture objects = new ObjectFixture(fixture);

  /// The versions of each key, newest first.
  private final Map<String, List<Version>> model = new TreeMap<>();

  private boolean suspended;

  /// @param size `MARKER` for a delete marker
  private record Version(String id, long size) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void everyWriteIsKeptUntilItIsDeleted(long seed) throws RejectedException {
    Random random = new Random(seed);
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, (int) seed % 2));
    trash.setRetention(seed / 3 * 1_000);
    KEYS.forEach(key -> model.put(key, new ArrayList<>()));
    objects.put("d/k", 1_000);
    history("d/k").add(new Version("null", 1_000));
    objects.setVersioning(true);
    for (int step = 1; step <= 300; step++) {
      change(random, KEYS.get(random.nextInt(KEYS.size())), step);
      compare(1 + random.nextInt(8));
      if (step % 20 == 0) {
        files.settle();
        objects.check();
      }
    }
    new PurgeCheck(fixture.store(), 20).run();
    for (ObjectStatus version : objects.versions(ALICE, 1_000)) {
      ids(objects.delete(ALICE, version.key(), version.versionId()));
    }
    assertEquals(List.of(), objects.versions(ALICE, 10));
    assertEquals(List.of(), fixture.store().all(DeleteMarker.class));
    assertTrue(fixture.store().all(FileVersion.class).stream().noneMatch(FileVersion::isPermanent));
  }

  private List<Version> history(String key) {
    return Objects.requireNonNull(model.get(key));
  }

  private void change(Random random, String key, int size) throws RejectedException {
    List<Version> versions = history(key);
    boolean exists = fixture.exists("b/" + key);
    int choice = random.nextInt(suspended ? 7 : 11);
    if (choice < 2) {
      int length = random.nextInt(4) == 0 ? 0 : size;
      add(key, new Version(objects.put(key, length).version().id(), length));
    } else if (choice == 2) {
      List<Long> ids = ids(objects.delete(ALICE, key, ""));
      add(key, new Version(new ObjectVersion(ids.get(1), ids.get(2) != 0).id(), MARKER));
    } else if (choice < 6 && !versions.isEmpty()) {
      deleteVersion(key, random.nextBoolean() ? 0 : random.nextInt(versions.size()));
    } else if (choice == 6) {
      suspended = !suspended && random.nextBoolean();
      objects.setVersioning(!suspended);
    } else if (choice == 7 && (exists || !key.contains("/"))) {
      files.save("b/" + key, 2_000 + size);
      add(key, new Version(objects.head(ALICE, key, "").status().versionId(), 2_000 + size));
    } else if (choice == 8 && !key.contains("/")) {
      files.save("draft", size);
      files.move("draft", "b/" + key);
      add(key, new Version(objects.head(ALICE, key, "").status().versionId(), size));
    } else if (choice > 8 && exists) {
      String path = choice == 9 ? key : key.split("/", -1)[0];
      List<String> deleted =
          KEYS.stream()
              .filter(it -> (it + "/").startsWith(path + "/") && fixture.exists("b/" + it))
              .toList();
      files.delete("b/" + path, /* permanently= */ false);
      deleted.forEach(it -> history(it).addFirst(new Version("implicit", MARKER)));
    }
  }

  private void add(String key, Version version) {
    assertEquals(suspended, version.id().equals("null"));
    history(key).removeIf(it -> it.id().equals("implicit") || it.id().equals(version.id()));
    history(key).addFirst(version);
  }

  private void deleteVersion(String key, int index) throws RejectedException {
    List<Version> versions = history(key);
    String id = versions.remove(index).id();
    ids(
        objects.delete(
            ALICE,
            key,
            id.equals("implicit") ? objects.head(ALICE, key, "").status().versionId() : id));
    // An implicit marker lasts only while the newest stored entry is content.
    if (!versions.isEmpty()
        && versions.getFirst().id().equals("implicit")
        && (versions.size() == 1 || versions.get(1).size() == MARKER)) {
      versions.removeFirst();
    }
  }

  private void compare(int pageSize) throws RejectedException {
    Map<String, List<Version>> listed = new TreeMap<>();
    KEYS.forEach(key -> listed.put(key, new ArrayList<>()));
    for (ObjectStatus status : objects.versions(ALICE, pageSize)) {
      List<Version> versions = Objects.requireNonNull(listed.get(status.key()));
      assertEquals(versions.isEmpty(), status.latest(), status::toString);
      versions.add(
          new Version(
              status.versionId().startsWith("d") ? "implicit" : status.versionId(),
              status.deleteMarker() ? MARKER : status.size()));
      assertEquals(status, objects.head(ALICE, status.key(), status.versionId()).status());
    }
    assertEquals(model, listed);
    List<String> current =
        KEYS.stream()
            .filter(it -> !history(it).isEmpty() && history(it).getFirst().size() != MARKER)
            .toList();
    assertEquals(ObjectFixture.sorted(current), objects.keys(ALICE, "", "", pageSize));
    assertEquals(
        current.stream().anyMatch(it -> it.startsWith("d/")),
        objects.keys(ALICE, "", "/", pageSize).contains("d/"));
  }

  @Test
  void theVersionCommandShowsTheSameHistoryBeyondThePolicy() {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 1));
    objects.setVersioning(true);
    objects.put("k", 1);
    files.save("b/k", 2, 3);
    objects.put("k", 4);
    ids(objects.delete(ALICE, "k", ""));

    files.assertHistory(ALICE, "b/k", 4, 3, 2, 1);
    assertEquals(List.of(), fixture.store().scanAll(RestorePointIndex.versions(NAMESPACE)));
    files.run(ALICE, new PurgeVersions(ALICE, at("b/k")));
    assertEquals(0, files.count());
    assertEquals(List.of(), fixture.store().all(DeleteMarker.class));
  }

  @Test
  void aLargeDeletedTreeBecomesVersionsWhenItLeavesTheTrash() throws RejectedException {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 0));
    trash.setRetention(1_000);
    objects.setVersioning(true);
    for (int i = 0; i < 560; i++) {
      objects.put("t/" + i % 2 + "/" + i, 0);
    }

    files.delete("b/t", /* permanently= */ false);
    fixture.runOk(new ExpireTrash(fixture.tick(), NAMESPACE, Long.MAX_VALUE, 1_000));
    files.settle();

    assertEquals(
        560, objects.versions(ALICE, 1_000).stream().filter(it -> !it.deleteMarker()).count());
    objects.check();
  }

  @Test
  void versionsFollowThePermissionsOfTheirFile() throws RejectedException {
    trash.chmod(ALICE, "b", 0755);
    objects.setVersioning(true);
    String first = objects.put("k", 1).version().id();
    objects.put("k", 2);
    assertEquals(1, objects.head(BOB, "k", first).status().size());
    assertFails(ErrorCode.PERMISSION_DENIED, objects.delete(BOB, "k", first));
    assertFails(
        ErrorCode.NOT_PERMITTED,
        objects.run(BOB, new SetVersioning(fixture.tick(), BOB, BUCKET, false)));

    trash.chmod(ALICE, "b/k", 0600);
    assertThrows(RejectedException.class, () -> objects.head(BOB, "k", first));
    assertEquals(1, objects.versions(BOB, 10).size());
    ids(objects.delete(ALICE, "k", objects.head(ALICE, "k", "").status().versionId()));
    assertEquals(0600, fixture.stat("b/k").ownership().mode());
  }

  @Test
  void theHistoryLimitRefusesWritesInsteadOfEvictingVersions() {
    files.set(NamespaceSettings.of(NamespaceSetting.HISTORY_BYTES, 100L));
    objects.setVersioning(true);
    String first = objects.put("k", 200).version().id();
    objects.put("k", 1);

    assertFails(ErrorCode.NO_SPACE, objects.put(ALICE, "k", 1, WriteCondition.NONE));
    ids(objects.delete(ALICE, "k", first));
    files.settle();
    objects.put("k", 1);
  }
}
