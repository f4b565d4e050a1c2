package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.FileType;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.Verification;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.sync.namespace.SnapshotReplicator;
import io.skerry.sync.namespace.TreeComparison;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// One-way replication between two namespaces.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SnapshotReplicatorTest {
  private static final int MIB = 1 << 20;
  private static final EntryAttributes PLAIN = EntryAttributes.ofMode(0644);

  private static Skerry client;
  private static FileSystem files;

  @TempDir Path directory;
  private String source = "/from-" + UUID.randomUUID();
  private String target = "/to-" + UUID.randomUUID();
  private Optional<String> common = Optional.empty();
  private int rounds;

  @BeforeAll
  static void connect(LocalCluster cluster) throws IOException {
    client = cluster.connect("admin");
    files = client.files();
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  @BeforeEach
  void createNamespaces() throws IOException {
    for (String root : List.of(source, target)) {
      client.cluster().createNamespace(TestNamespaces.plain(root.substring(1)));
    }
  }

  @Test
  void randomChangesSurviveInterruptionsLostCachesAndReversals() throws IOException {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("-Dseed=" + seed);
    Random random = new Random(seed);
    configure(NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1)));
    new RandomChanges(files, source, random).apply(60);
    for (int i = 0; i < 20; i++) {
      new RandomChanges(files, source, random).apply(16);
      switch (random.nextInt(8)) {
        case 0, 1 -> interruptAfter(1 + random.nextInt(8));
        case 2 -> Files.deleteIfExists(cache());
        case 3 -> reverse(); // with changes that only the new target has
        case 4 -> round(SyncListener.NONE); // complete, but never recorded
        default -> mirror();
      }
    }
    mirror();
    assertEquals(0, mirror().changes());
  }

  @Test
  void unnamedFileIsMirroredOnceItIsLinkedAndSoIsAWhiteout() throws IOException {
    try (FileEditor file = files.edit(source + "/any", CreateOptions.defaults().unnamed())) {
      file.write(0, new byte[100], 0, 100);
      file.sync();
      assertEquals(0, mirror().bytes());
      files.createLink(source + "/named", file.inodePath());
    }
    assertEquals(100, mirror().bytes());
    files.renameWithWhiteout(source + "/named", source + "/moved", /* replace= */ false);
    mirror();
    assertEquals(100, files.stat(target + "/moved").size());
    assertEquals(FileType.CHARACTER_DEVICE, files.stat(target + "/named").type());
  }

  @Test
  void pathsThatAreTooLongForADiffDoNotStopARound() throws IOException {
    mirror();
    String name = "/" + "d".repeat(250);
    String deepest = source;
    for (int i = 0; i < 70; i++) {
      deepest = InodePath.of(source, files.createDirectory(deepest + name, 0755).inode());
    }
    commit(round(SyncListener.NONE));
    write("/moved", MIB);
    commit(round(SyncListener.NONE));

    files.rename(source + "/moved", deepest + "/file", false);
    SyncReport report = round(SyncListener.NONE);
    commit(report);

    assertEquals(List.of(0L, 1L), List.of(report.uploaded().bytes(), report.uploaded().moved()));
    Verification result =
        TreeComparison.compare(
            new MirrorSide(client, source.substring(1)),
            new MirrorSide(client, target.substring(1)),
            common,
            0,
            SyncListener.NONE);
    assertEquals(List.of(), result.differences());
    assertEquals(MIB, result.bytes());
  }

  @Test
  void scenario16ChangesStayPendingUntilTheyAreApplied() throws IOException {
    write("/old", 10);
    mirror();
    files.delete(source + "/old");
    write("/missed", 100);
    interruptAfter(1);
    assertFalse(files.exists(target + "/missed"));
    write("/later", 1000);
    assertEquals(1100, mirror().bytes());
  }

  @Test
  void scenario17ANameAppearsOnlyWithItsContentAndTheCopyResumes() throws IOException {
    write("/large", 72 * MIB);
    assertThrows(
        CancellationException.class,
        () ->
            round(
                new SyncListener() {
                  @Override
                  public void progress(
                      long entries, long totalEntries, long bytes, long totalBytes) {
                    if (bytes > 70 * MIB) {
                      throw new CancellationException();
                    }
                  }
                }));
    assertFalse(files.exists(target + "/large"));
    assertTrue(mirror().bytes() < 60 * MIB);
  }

  @Test
  void scenario18SwappedAndInvertedDirectoriesKeepTheirChildren() throws IOException {
    for (String path : List.of("/a", "/a/b", "/x", "/y", "/gone")) {
      files.createDirectory(source + path, 0755);
      write(path + "/file", 100);
    }
    mirror();
    files.rename(source + "/a/b", source + "/b", false);
    files.rename(source + "/a", source + "/b/a", false);
    files.exchange(source + "/x", source + "/y");
    files.rename(source + "/gone/file", source + "/kept", false);
    files.removeDirectory(source + "/gone");
    interruptAfter(1); // leaves them in the holding directory
    SyncReport.Totals totals = mirror();
    assertEquals(List.of(0L, 5L), List.of(totals.bytes(), totals.moved()));
  }

  @Test
  void scenario19AFileThatIsCutAndRewrittenGetsItsHole() throws IOException {
    write("/file", MIB);
    mirror();
    files.truncate(source + "/file", 1000);
    write("/file", MIB - 10, 10);
    assertEquals(10, mirror().bytes());
  }

  @Test
  void scenario20DeletingSnapshotsAfterARenameKeepsCurrentFiles() throws IOException {
    write("/old", MIB);
    mirror();
    files.rename(source + "/old", source + "/new", false);
    write("/new", 5, 10);
    assertEquals(10, mirror().bytes());
    releaseCommon();
    assertEquals(describe(source), describe(target));
    assertEquals(0, mirror().changes());
  }

  @Test
  void sendsOnlyChangedRangesAfterAReversalAndWithADamagedCache() throws IOException {
    write("/file", MIB);
    round(SyncListener.NONE);
    write("/file", MIB, 5);
    assertEquals(5, mirror().bytes());
    reverse();
    write("/file", 100, 10);
    assertEquals(10, mirror().bytes());
    Files.writeString(cache(), "damaged".repeat(1000));
    write("/file", 5000, 20);
    assertEquals(20, mirror().bytes());
  }

  @Test
  void sendsAFileWithThousandsOfLinksOnce() throws IOException {
    write("/file", 100);
    List<NewEntry> links = new ArrayList<>();
    for (int i = 0; i < 2100; i++) {
      links.add(NewEntry.hardLink(source + "/link" + i, source + "/file"));
    }
    files.createAll(links);
    assertEquals(100, mirror().bytes());
    files.delete(source + "/link0");
    write("/link0", 7);
    write("/file", 100);
    assertEquals(107, mirror().bytes());
    files.delete(source + "/link0");
    files.createLink(source + "/link0", source + "/file");
    assertEquals(0, mirror().bytes());
    assertEquals(2101, files.stat(target + "/file").links());
  }

  @Test
  void removesExtendedAttributesWithoutSendingContent() throws IOException {
    write("/file", 100);
    files.attributes().set(source + "/file", "user.a", new byte[1], FileAttributes.SetMode.ANY);
    mirror();
    files.attributes().remove(source + "/file", "user.a");
    assertEquals(0, mirror().bytes());
  }

  @Test
  void copiesPathsThatExceedTheLengthOfARequest() throws IOException {
    String name = "/" + "n".repeat(255);
    String deep = source;
    for (int i = 0; i < 20; i++) {
      deep = InodePath.of(source, files.createDirectory(deep + name, 0755).inode());
    }
    commit(round(SyncListener.NONE));
    files.createSymbolicLink(deep + "/link", "text");
    commit(round(SyncListener.NONE));
    String half = InodePath.of(target, files.stat(target + name.repeat(10)).inode());
    assertEquals(Optional.of("text"), files.stat(half + name.repeat(10) + "/link").linkTarget());
  }

  @Test
  void aFullTargetIsReportedAndStillDeletes() throws IOException {
    files.createDirectory(source + "/tree", 0755);
    write("/tree/one", 10);
    write("/tree/two", 10);
    mirror();
    configure(NamespaceSettings.of(NamespaceSetting.QUOTA_INODES, 4L));
    write("/new", 10);
    write("/newer", 10);
    String message = round(SyncListener.NONE).problems().getFirst().message();
    assertTrue(message.startsWith("the target is full"), message);
    files.rename(source + "/tree/one", source + "/one", false);
    files.deleteTree(source + "/tree");
    // A deleted file frees its inode only once no client can have it open.
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          round(SyncListener.NONE);
          return !files.exists(target + "/tree");
        });
    configure(NamespaceSettings.of(NamespaceSetting.QUOTA_INODES, 100L));
    mirror();
  }

  @Test
  void invalidationRepairsACommonSnapshotThatDiffers() throws IOException {
    write("/file", MIB);
    write("/intact", 10);
    files.createLink(source + "/link", source + "/file");
    SyncReport report = round(SyncListener.NONE);
    files.punchHole(target + "/file", 0, 100);
    files.createAll(List.of(NewEntry.directory(target + "/extra", PLAIN)));
    commit(report);
    Files.delete(cache());
    try (SnapshotReplicator replicator = open(SyncListener.NONE)) {
      replicator.invalidate(List.of("file"));
    }
    assertEquals(MIB, mirror().bytes());
    write("/file", 3);
    assertEquals(3, mirror().bytes());
  }

  private void configure(NamespaceSettings update) throws IOException {
    client.cluster().updateNamespace(target.substring(1), update);
  }

  private void write(String path, int length) throws IOException {
    write(path, 0, length);
  }

  private void write(String path, long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    new Random(path.hashCode() + (long) rounds).nextBytes(bytes);
    try (FileEditor file = files.edit(source + path, CreateOptions.defaults().updating())) {
      file.write(position, bytes, 0, length);
    }
  }

  private void reverse() {
    String old = source;
    source = target;
    target = old;
  }

  private Path cache() {
    return directory.resolve("cache.db");
  }

  private SnapshotReplicator open(SyncListener listener) throws IOException {
    return SnapshotReplicator.open(
        new MirrorSide(client, source.substring(1)),
        new MirrorSide(client, target.substring(1)),
        cache(),
        0,
        listener);
  }

  private SyncReport round(SyncListener listener) throws IOException {
    rounds++;
    files.snapshots().create(source, "s" + rounds);
    try (SnapshotReplicator replicator = open(listener)) {
      return replicator.replicate("s" + rounds, common);
    }
  }

  private void interruptAfter(int changes) throws IOException {
    AtomicInteger left = new AtomicInteger(changes);
    try {
      round(
          new SyncListener() {
            @Override
            public void changed(Change change) {
              if (left.decrementAndGet() <= 0) {
                throw new CancellationException();
              }
            }
          });
    } catch (CancellationException e) {
      files.snapshots().delete(source, "s" + rounds);
    }
  }

  private void commit(SyncReport report) throws IOException {
    assertEquals(List.of(), report.problems());
    files.snapshots().create(target, "s" + rounds);
    releaseCommon();
    common = Optional.of("s" + rounds);
  }

  private void releaseCommon() throws IOException {
    if (common.isPresent()) {
      files.snapshots().delete(source, common.get());
      files.snapshots().delete(target, common.get());
    }
    common = Optional.empty();
  }

  private SyncReport.Totals mirror() throws IOException {
    SyncReport report = round(SyncListener.NONE);
    commit(report);
    assertIterableEquals(describe(source), describe(target));
    return report.uploaded();
  }

  /// Returns one line per name, with everything that a copy must preserve.
  private static List<String> describe(String root) throws IOException {
    List<String> lines = new ArrayList<>();
    Map<Long, String> firstNames = new HashMap<>();
    for (FileStatus entry : RandomChanges.entries(files, root)) {
      String path = entry.path().substring(root.length());
      String first = firstNames.putIfAbsent(entry.inode(), path);
      lines.add(path + (first == null ? describe(entry) : " = " + first));
    }
    return lines;
  }

  private static List<Object> describe(FileStatus it) throws IOException {
    List<Object> facts =
        new ArrayList<>(
            List.of(
                it.type(),
                it.mode(),
                it.owner(),
                it.group(),
                it.atime(),
                it.mtime(),
                it.linkTarget(),
                it.device()));
    if (it.hasAcl()) {
      FileAcls acls = files.attributes().acl(it.path());
      facts.add(List.of(acls.access(), acls.defaults()));
    }
    if (it.hasXattrs()) {
      files
          .attributes()
          .getAll(it.path())
          .forEach((name, value) -> facts.add(name + Arrays.toString(value)));
    }
    if (it.isRegular()) {
      try (FileReader reader = files.open(it.path());
          InputStream in = reader.stream()) {
        for (long at = 0; at < it.size(); at = reader.nextData(reader.nextHole(at))) {
          facts.add(at + "-" + reader.nextHole(at));
        }
        for (long at = 0; at < it.size(); at += MIB) {
          facts.add(Arrays.hashCode(in.readNBytes(MIB)));
        }
      }
    }
    return facts;
  }
}
