package io.skerry.metadata.rules.quota;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.DirectorySpace;
import io.skerry.metadata.query.FileSystemSpace;
import io.skerry.metadata.query.FindQuota;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryQuotaTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);

  private void setQuota(String path, long bytes, long inodes) {
    fixture.runOk(new SetDirectoryQuota(ADMIN, at(path), new Namespace.Quota(bytes, inodes)));
  }

  private CommitFile write(String path, long offset, int bytes) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.createFile(ALICE, path, 0644);
    NewChunk chunk =
        fixture.writtenChunk(
            session, fixture.allocateChunks(ALICE, session, 1).get(0), offset, bytes, 3);
    return fixture.commit(ALICE, session, file, chunk);
  }

  private Command move(String source, String target) {
    return new Rename(fixture.tick(), ALICE, at(source), at(target), Rename.RenameMode.REPLACE);
  }

  /// Returns the bytes and inodes charged to the directory's quota.
  private List<Long> usage(String path) {
    DirectoryQuota row =
        fixture.store().get(DirectoryQuota.key(NAMESPACE, fixture.stat(path).id())).orElseThrow();
    return List.of(row.bytes(), row.inodes());
  }

  private void mkdirWithQuota(String path, long limit) {
    fixture.mkdir(ALICE, path, 0755);
    setQuota(path, limit, 0);
  }

  @Test
  void byteQuotaIsExactAndAppliesOnlyToItsTree() {
    mkdirWithQuota("a", 100);
    fixture.mkdir(ALICE, "a/b", 0755);
    fixture.runOk(write("a/b/f", 0, 60));
    fixture.runOk(write("a/g", 0, 40));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write("a/b/f", 60, 1));
    fixture.runOk(write("a/b/f", 0, 60));
    fixture.runOk(write("outside", 0, 1_000));
    assertEquals(List.of(100L, 4L), usage("a"));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("a/g"), 10));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("a/b/f")));
    assertEquals(List.of(10L, 3L), usage("a"));
  }

  @Test
  void inodeQuotaCountsFilesAndDirectories() {
    fixture.mkdir(ALICE, "a", 0755);
    setQuota("a", 0, 2); // includes the directory itself
    fixture.createFile(ALICE, "a/f", 0644);
    fixture.assertRejected(
        ErrorCode.QUOTA_EXCEEDED,
        new MakeDirectory(fixture.tick(), ALICE, at("a/d"), Mode.of(0755)));
    setQuota("a", 0, 0);
    fixture.mkdir(ALICE, "a/d", 0755);
    assertEquals(List.of(0L, 3L), usage("a"));
  }

  @Test
  void newQuotaCountsExistingUsage() {
    fixture.mkdir(ALICE, "a", 0755);
    fixture.mkdir(ALICE, "a/b", 0755);
    fixture.runOk(write("a/b/f", 0, 70));
    setQuota("a", 50, 0);
    assertEquals(List.of(70L, 3L), usage("a"));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write("a/b/f", 70, 1));
  }

  @Test
  void renameTransfersUsage() {
    mkdirWithQuota("a", 1_000);
    mkdirWithQuota("b", 100);
    fixture.mkdir(ALICE, "a/d", 0755);
    fixture.runOk(write("a/d/f", 0, 60));
    fixture.runOk(write("a/d/g", 0, 30));
    fixture.runOk(move("a/d", "b/d"));
    assertEquals(List.of(0L, 1L), usage("a"));
    assertEquals(List.of(90L, 4L), usage("b"));
    fixture.runOk(write("a/h", 0, 20));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, move("a/h", "b/h"));
    fixture.runOk(move("b/d/g", "out"));
    fixture.runOk(move("a/h", "b/h"));
    assertEquals(List.of(80L, 4L), usage("b"));
  }

  @Test
  void nestedQuotaCountsTowardEnclosingQuota() {
    mkdirWithQuota("a", 100);
    mkdirWithQuota("a/inner", 50);
    fixture.runOk(write("a/inner/f", 0, 50));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write("a/inner/f", 50, 1));
    fixture.runOk(write("a/g", 0, 50));
    assertEquals(List.of(100L, 4L), usage("a"));
    fixture.runOk(move("a/inner", "inner"));
    assertEquals(List.of(50L, 2L), usage("a"));
    fixture.runOk(write("a/g", 50, 10));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, move("inner", "a/back"));
    assertEquals(List.of(50L, 2L), usage("inner"));
  }

  @Test
  void freeSpaceIsLimitedByTightestQuota() throws RejectedException {
    mkdirWithQuota("a", 100);
    mkdirWithQuota("a/b", 1_000);
    fixture.runOk(write("a/f", 0, 30));
    fixture.runOk(write("a/b/f", 0, 20));
    FileSystemSpace.Space space =
        new DirectorySpace(NAMESPACE, new FindQuota(ALICE, at("a/b/f"))).execute(fixture.store());
    assertEquals(20, space.usedBytes());
    assertEquals(
        new Namespace.Quota(70, 0),
        space.quota(),
        "20 bytes used, plus 50 available in the outer quota");
    space = new DirectorySpace(NAMESPACE, new FindQuota(ALICE, at(""))).execute(fixture.store());
    assertEquals(50, space.usedBytes());
  }

  @Test
  void hardLinksCannotSpanQuotas() {
    mkdirWithQuota("a", 100);
    fixture.createFile(ALICE, "a/f", 0644);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("a/f"), at("a/g")));
    fixture.assertRejected(
        ErrorCode.CROSS_NAMESPACE, new MakeLink(fixture.tick(), ALICE, at("a/f"), at("f")));
    fixture.assertRejected(ErrorCode.CROSS_NAMESPACE, move("a/g", "g"));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("a/g")));
    fixture.runOk(move("a/f", "f"));
  }

  @Test
  void largeTreeCannotMoveAcrossQuotasUnlessItHasOne() {
    mkdirWithQuota("a", 0);
    fixture.mkdir(ALICE, "large", 0755);
    for (int i = 0; i <= QuotaTrees.MAX_REASSIGNED; i++) {
      fixture.createFile(ALICE, "large/f" + i, 0644);
    }
    setQuota("a", 1 << 20, 0);
    fixture.assertRejected(ErrorCode.CROSS_NAMESPACE, move("large", "a/large"));

    fixture.runOk(move("large", "elsewhere"));
    mkdirWithQuota("grown", 1 << 20);
    fixture.mkdir(ALICE, "grown/d", 0755);
    fixture.runOk(move("grown", "a/grown"));
    assertEquals(List.of(0L, 3L), usage("a"));
  }

  /// Creates more files under `path` than one command can count. They come first in scan order.
  private void enlarge(String path) {
    fixture.mkdir(ALICE, path + "/0", 0755);
    for (int i = 0; i < QuotaTrees.MAX_REASSIGNED; i++) {
      fixture.createFile(ALICE, path + "/0/f" + i, 0644);
    }
  }

  private boolean scanStep(int rows) {
    return fixture.runOk(new QuotaScanStep(NAMESPACE, rows)).ids().get(0) == 1;
  }

  private void finishScan() {
    for (int steps = 0; scanStep(500); steps++) {
      assertTrue(steps < 10_000, "the quota scan does not terminate");
    }
  }

  @Test
  void largeDirectoryIsScannedInBackgroundThenEnforced() {
    mkdirWithQuota("other", 1_000);
    fixture.mkdir(ALICE, "a", 0755);
    enlarge("a");
    fixture.runOk(write("a/f", 0, 70));
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("a/f"), at("outside")));
    setQuota("a", 50, 0);

    fixture.runOk(write("a/g", 0, 40));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write("a/g", 0, 60));
    fixture.runOk(move("a/f", "a/h"));
    fixture.assertRejected(ErrorCode.CROSS_NAMESPACE, move("a", "other/a"));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new SetDirectoryQuota(ADMIN, at("a/0"), new Namespace.Quota(1, 0)));
    finishScan();

    assertEquals(List.of(110L, QuotaTrees.MAX_REASSIGNED + 4L), usage("a"));
    fixture.runOk(move("outside", "renamed"));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write("renamed", 70, 1));
    fixture.runOk(move("a", "other/a"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void scanIsExactDespiteConcurrentRenames(long seed) {
    Random random = new Random(seed);
    mkdirWithQuota("o", 1 << 30);
    List<InodeId> directories =
        new ArrayList<>(List.of(fixture.stat("o").id(), fixture.mkdir(ALICE, "o/a", 0755).id()));
    enlarge("o/a");
    Supplier<String> randomDirectory =
        () -> path(directories.get(random.nextInt(directories.size())));
    for (int i = 0; i < 150; i++) {
      String created = randomDirectory.get() + "/d" + i;
      directories.add(fixture.mkdir(ALICE, created, 0755).id());
      fixture.runOk(write(created + "/f", 0, 1 + i));
      setQuota(created, i % 30 == 29 ? 1 << 30 : 0, 0);
    }
    setQuota("o/a", 1 << 30, 0);

    for (int i = 0; i < 300 && scanStep(1 + random.nextInt(3)); i++) {
      String source = randomDirectory.get() + (random.nextInt(4) == 0 ? "/f" : "");
      var _ =
          fixture.run(
              move(source, randomDirectory.get() + "/" + (char) ('a' + random.nextInt(26)) + i));
      fixture.runOk(write(randomDirectory.get() + "/f", 0, 1 + random.nextInt(500)));
    }
    finishScan();

    for (DirectoryQuota row : fixture.store().all(DirectoryQuota.class)) {
      List<Inode> subtree = subtree(row.directory()).toList();
      long bytes = subtree.stream().filter(it -> !it.isDirectory()).mapToLong(Inode::size).sum();
      assertEquals(List.of(bytes, (long) subtree.size()), List.of(row.bytes(), row.inodes()));
    }
  }

  private Inode inode(InodeId id) {
    return fixture.store().get(Inode.key(NAMESPACE, id)).orElseThrow();
  }

  private String path(InodeId id) {
    InodeId parent = new InodeId(inode(id).parent());
    return (parent.equals(InodeId.ROOT) ? "" : path(parent) + "/") + inode(id).extras().name();
  }

  private Stream<Inode> subtree(InodeId top) {
    return Stream.concat(
        Stream.of(inode(top)),
        fixture.store().scan(Dentry.of(NAMESPACE, top), Integer.MAX_VALUE).stream()
            .flatMap(entry -> subtree(entry.child())));
  }

  @Test
  void deletedTreeCountsUntilPurgedWithItsQuota() {
    mkdirWithQuota("a", 1_000);
    mkdirWithQuota("a/b", 500);
    for (int i = 0; i < 20; i++) {
      fixture.runOk(write("a/b/f" + i, 0, 10));
    }
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("a/b")));
    assertEquals(List.of(200L, 22L), usage("a"));
    while (fixture.runOk(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      assertTrue(usage("a").get(0) <= 200);
    }
    assertEquals(List.of(0L, 1L), usage("a"));
    assertEquals(1, fixture.store().all(DirectoryQuota.class).size());
  }

  @Test
  void quotaRequiresAdministratorAndNonRootDirectory() {
    fixture.mkdir(ALICE, "a", 0755);
    Namespace.Quota quota = new Namespace.Quota(5, 5);
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new SetDirectoryQuota(ALICE, at("a"), quota));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, new SetDirectoryQuota(ADMIN, at(""), quota));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        new SetDirectoryQuota(ADMIN, at("a"), new Namespace.Quota(-1, 0)));
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("a"), Namespace.Quota.NONE));
    assertEquals(List.of(), fixture.store().all(DirectoryQuota.class));
  }
}
