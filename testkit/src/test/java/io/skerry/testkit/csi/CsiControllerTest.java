package io.skerry.testkit.csi;

import static io.skerry.testkit.csi.TestDriver.SIZE;
import static io.skerry.testkit.csi.TestDriver.TIMEOUT;
import static io.skerry.testkit.csi.TestDriver.assertFails;
import static io.skerry.testkit.csi.TestDriver.data;
import static io.skerry.testkit.csi.TestDriver.volume;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status.Code;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.csi.v1.ControllerExpandVolumeRequest;
import io.skerry.csi.v1.CreateSnapshotRequest;
import io.skerry.csi.v1.DeleteSnapshotRequest;
import io.skerry.csi.v1.Snapshot;
import io.skerry.csi.v1.Volume;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Volumes, snapshots and clones, through the controller's socket.
@ExtendWith(SharedCluster.class)
class CsiControllerTest {
  private static final byte[] CONTENT = Contents.of(1, 100_000);

  @TempDir Path directory;

  private TestDriver start(LocalCluster cluster, String name) throws IOException {
    return new TestDriver(cluster, NamespaceSpec.of(name).withoutHistory(), directory);
  }

  private static List<String> names(TestDriver driver, String path) throws IOException {
    return driver.files.list('/' + driver.namespace + path).toList().stream()
        .map(FileStatus::name)
        .toList();
  }

  private static long expand(TestDriver driver, String id, long bytes) {
    var request = ControllerExpandVolumeRequest.newBuilder().setVolumeId(id);
    request.getCapacityRangeBuilder().setRequiredBytes(bytes);
    return driver.controller.controllerExpandVolume(request.build()).getCapacityBytes();
  }

  private static CreateSnapshotRequest snapshot(String name, String source) {
    return CreateSnapshotRequest.newBuilder().setName(name).setSourceVolumeId(source).build();
  }

  @Test
  void volumeIsADirectoryWhoseQuotaOnlyGrows(LocalCluster cluster) throws IOException {
    try (TestDriver driver = start(cluster, "csi-quota")) {
      String id = driver.create("../a name");
      assertEquals(id, driver.create("../a name"));
      assertFails(
          Code.ALREADY_EXISTS,
          () -> driver.controller.createVolume(volume("../a name", 2 * SIZE).build()));

      assertEquals(2 * SIZE, expand(driver, id, 2 * SIZE));
      assertEquals(2 * SIZE, expand(driver, id, SIZE));
      assertEquals(2 * SIZE, driver.files.space(data(id)).quotaBytes());

      driver.delete(id);
      driver.delete(id);
      assertEquals(List.of(), names(driver, "/volumes"));
      assertFails(Code.NOT_FOUND, () -> expand(driver, id, SIZE));

      driver.files.createDirectories("/csi-quota/volumes/foreign/data", 0755);
      driver.delete("csi-quota/volumes/foreign");
      assertEquals(List.of("foreign"), names(driver, "/volumes"));
    }
  }

  @Test
  void deletedVolumeCanBeRecoveredForAWeek(LocalCluster cluster) throws IOException {
    try (TestDriver driver = start(cluster, "csi-deleted")) {
      String id = driver.create("claim");
      Contents.write(driver.files, data(id) + "/file", Contents.of(1, 100));
      driver.delete(id);

      String kept = "/csi-deleted/deleted/" + names(driver, "/deleted").getFirst();
      driver.files.rename(kept, '/' + id, /* replace= */ false);
      assertArrayEquals(Contents.of(1, 100), Contents.read(driver.files, data(id) + "/file"));
      assertEquals(SIZE, expand(driver, id, SIZE));

      driver.files.createDirectories("/csi-deleted/deleted/old@20200101T000000.000Z/data", 0755);
      driver.files.createDirectory("/csi-deleted/deleted/foreign", 0755);
      driver.delete(id);
      assertEquals(
          List.of("claim", "foreign"),
          names(driver, "/deleted").stream().map(it -> it.replaceAll("@.*", "")).toList());
    }
  }

  @Test
  void copiesAreExactAndOutliveTheirSource(LocalCluster cluster) throws IOException {
    try (TestDriver driver = start(cluster, "csi-copies")) {
      FileSystem files = driver.files;
      String id = driver.create("a");
      populate(files, data(id));
      List<String> expected = describe(files, data(id));
      Snapshot taken = driver.controller.createSnapshot(snapshot("s", id)).getSnapshot();
      var cloning = volume("clone", 1);
      cloning.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(id);
      Volume clone = driver.controller.createVolume(cloning.build()).getVolume();
      assertEquals(SIZE, clone.getCapacityBytes());
      assertFails(
          Code.ALREADY_EXISTS,
          () -> driver.controller.createSnapshot(snapshot("s", clone.getVolumeId())));
      assertFails(Code.ALREADY_EXISTS, () -> driver.create("clone"));

      Contents.overwrite(files, data(id) + "/private/file", new byte[1]);
      driver.delete(id);
      assertEquals(taken, driver.controller.createSnapshot(snapshot("s", id)).getSnapshot());
      var restoring = volume("restored", SIZE);
      restoring
          .getVolumeContentSourceBuilder()
          .getSnapshotBuilder()
          .setSnapshotId(taken.getSnapshotId());
      Volume restored = driver.controller.createVolume(restoring.build()).getVolume();
      driver.controller.deleteSnapshot(
          DeleteSnapshotRequest.newBuilder().setSnapshotId(taken.getSnapshotId()).build());

      for (Volume copy : List.of(clone, restored)) {
        assertEquals(expected, describe(files, data(copy.getVolumeId())));
        assertArrayEquals(CONTENT, Contents.read(files, data(copy.getVolumeId()) + "/link"));
      }
      assertEquals(List.of(), names(driver, "/snapshots"));
      assertEquals(List.of(), files.snapshots().list(driver.namespace));
    }
  }

  @Test
  void fullVolumeIsCopiedWithItsAcls(LocalCluster cluster) throws IOException {
    try (TestDriver driver = start(cluster, "csi-full")) {
      String id = driver.create("a");
      String file = data(id) + "/file";
      byte[] content = Contents.of(1, (int) SIZE);
      Contents.write(driver.files, file, content);
      List<AclEntry> acl =
          List.of(
              new AclEntry(Tag.OWNER, "", 6),
              new AclEntry(Tag.USER, "alice", 6),
              new AclEntry(Tag.OWNING_GROUP, "", 0),
              new AclEntry(Tag.GROUP, "70002", 4),
              new AclEntry(Tag.MASK, "", 6),
              new AclEntry(Tag.OTHER, "", 0));
      driver.files.attributes().setAcl(file, acl);

      Snapshot taken = driver.controller.createSnapshot(snapshot("s", id)).getSnapshot();

      String copy = data(taken.getSnapshotId()) + "/file";
      assertArrayEquals(content, Contents.read(driver.files, copy));
      assertEquals(acl, driver.files.attributes().acl(copy).access());
    }
  }

  private static void populate(FileSystem files, String root) throws IOException {
    String file = root + "/private/file";
    files.createDirectory(root + "/private", 0700);
    Contents.write(files, file, CONTENT);
    files.createLink(root + "/link", file);
    files.createSymbolicLink(root + "/escape", "../..");
    files.createSpecial(root + "/fifo", FileType.FIFO, 0600, 0);
    files.attributes().set(file, "user.a", new byte[] {1}, FileAttributes.SetMode.ANY);
    for (String path : List.of(file, root + "/private", root + "/escape", root)) {
      files.setOwner(path, Optional.of("70001"), Optional.of("70002"));
    }
    files.setMode(file, 04600);
    files.setMode(root, 02770);
  }

  private static List<String> describe(FileSystem files, String root) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String name : List.of("", "/private", "/private/file", "/link", "/escape", "/fifo")) {
      FileStatus it = files.stat(root + name);
      lines.add(
          List.of(it.type(), it.uid(), it.gid(), it.mode(), it.links(), it.mtime(), it.hasXattrs())
              + name
              + it.linkTarget());
    }
    return lines;
  }

  @Test
  void duplicatesAndCrashesLeaveOneCompleteCopy(LocalCluster cluster) throws IOException {
    try (TestDriver driver = start(cluster, "csi-retries")) {
      String id = driver.create("a");
      Contents.write(driver.files, data(id) + "/file", CONTENT);
      // What a controller leaves if it crashes while it copies.
      for (String name : List.of("csi-temporary.snapshots.s.1", "csi-temporary.volumes.gone.1")) {
        driver.files.createDirectories("/csi-retries/work/" + name + "/data/part", 0700);
        driver.files.snapshots().create(driver.namespace, name);
      }
      driver.files.snapshots().create(driver.namespace, "manual");

      var other = driver.startController("other");
      List<Snapshot> results =
          Stream.of(driver.controller, driver.controller, other, other)
              .map(it -> CompletableFuture.supplyAsync(() -> it.createSnapshot(snapshot("s", id))))
              .toList()
              .stream()
              .map(it -> it.join().getSnapshot())
              .distinct()
              .toList();

      assertEquals(1, results.size());
      assertEquals(List.of("file"), names(driver, "/snapshots/s/data"));
      await().atMost(TIMEOUT).until(() -> names(driver, "/work").isEmpty());
      assertEquals(
          List.of("manual"),
          driver.files.snapshots().list(driver.namespace).stream()
              .map(SnapshotStatus::name)
              .toList());
    }
  }
}
