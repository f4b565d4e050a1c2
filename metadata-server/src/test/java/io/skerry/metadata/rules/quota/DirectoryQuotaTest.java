package io.skerry.metadata.rules.quota;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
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
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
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
  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);

  private void limit(String path, long bytes, long inodes) {
    fixture.done(new SetDirectoryQuota(ADMIN, at(path), new Namespace.Quota(bytes, inodes)));
  }

  private CommitFile write(String path, long offset, int bytes) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.file(ALICE, path, 0644);
    NewChunk chunk =
        fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), offset, bytes, 3);
    return fixture.commit(ALICE, session, file, chunk);
  }

  private Command move(String source, String target) {
    return new Rename(fixture.tick(), ALICE, at(source), at(target), Rename.RenameMode.REPLACE);
  }

  /// Bytes and inodes.
  private List<Long> held(String path) {
    DirectoryQuota row =
        fixture.store().get(DirectoryQuota.key(NAMESPACE, fixture.stat(path).id())).orElseThrow();
    return List.of(row.bytes(), row.inodes());
  }

  private void tree(String path, long limit) {
    fixture.directory(ALICE, path, 0755);
    limit(path, limit, 0);
  }

  @Test
  void aTreeHoldsWhatItMayToTheLastByteAndOthersAreNotConcerned() {
    tree("a", 100);
    fixture.directory(ALICE, "a/b", 0755);
    fixture.done(write("a/b/f", 0, 60));
    fixture.done(write("a/g", 0, 40));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write("a/b/f", 60, 1));
    fixture.done(write("a/b/f", 0, 60));
    fixture.done(write("outside", 0, 1_000));
    assertEquals(List.of(100L, 4L), held("a"));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("a/g"), 10));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("a/b/f")));
    assertEquals(List.of(10L, 3L), held("a"));
  }

  @Test
  void aNumberOfFilesAndDirectories() {
    fixture.directory(ALICE, "a", 0755);
    limit("a", 0, 2); // it is one itself
    fixture.file(ALICE, "a/f", 0644);
    fixture.rejected(
        ErrorCode.QUOTA_EXCEEDED,
        new MakeDirectory(fixture.tick(), ALICE, at("a/d"), Mode.of(0755)));
    limit("a", 0, 0);
    fixture.directory(ALICE, "a/d", 0755);
    assertEquals(List.of(0L, 3L), held("a"));
  }

  @Test
  void whatIsThereIsCountedWhenTheQuotaComes() {
    fixture.directory(ALICE, "a", 0755);
    fixture.directory(ALICE, "a/b", 0755);
    fixture.done(write("a/b/f", 0, 70));
    limit("a", 50, 0);
    assertEquals(List.of(70L, 3L), held("a"));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write("a/b/f", 70, 1));
  }

  @Test
  void whatMovesIsCountedWhereItComesAndNoMoreWhereItWas() {
    tree("a", 1_000);
    tree("b", 100);
    fixture.directory(ALICE, "a/d", 0755);
    fixture.done(write("a/d/f", 0, 60));
    fixture.done(write("a/d/g", 0, 30));
    fixture.done(move("a/d", "b/d"));
    assertEquals(List.of(0L, 1L), held("a"));
    assertEquals(List.of(90L, 4L), held("b"));
    fixture.done(write("a/h", 0, 20));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, move("a/h", "b/h"));
    fixture.done(move("b/d/g", "out"));
    fixture.done(move("a/h", "b/h"));
    assertEquals(List.of(80L, 4L), held("b"));
  }

  @Test
  void aTreeWithAQuotaCountsInTheOneAroundItWhereverItGoes() {
    tree("a", 100);
    tree("a/inner", 50);
    fixture.done(write("a/inner/f", 0, 50));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write("a/inner/f", 50, 1));
    fixture.done(write("a/g", 0, 50));
    assertEquals(List.of(100L, 4L), held("a"));
    fixture.done(move("a/inner", "inner"));
    assertEquals(List.of(50L, 2L), held("a"));
    fixture.done(write("a/g", 50, 10));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, move("inner", "a/back"));
    assertEquals(List.of(50L, 2L), held("inner"));
  }

  @Test
  void roomBelowADirectoryIsThatOfWhoHasLeastLeft() throws RejectedException {
    tree("a", 100);
    tree("a/b", 1_000);
    fixture.done(write("a/f", 0, 30));
    fixture.done(write("a/b/f", 0, 20));
    FileSystemSpace.Space space =
        new DirectorySpace(NAMESPACE, new FindQuota(ALICE, at("a/b/f"))).execute(fixture.store());
    assertEquals(20, space.usedBytes());
    assertEquals(new Namespace.Quota(70, 0), space.quota(), "50 more");
    space = new DirectorySpace(NAMESPACE, new FindQuota(ALICE, at(""))).execute(fixture.store());
    assertEquals(50, space.usedBytes());
  }

  @Test
  void noFileHasNamesInTwoTrees() {
    tree("a", 100);
    fixture.file(ALICE, "a/f", 0644);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("a/f"), at("a/g")));
    fixture.rejected(
        ErrorCode.CROSS_NAMESPACE, new MakeLink(fixture.tick(), ALICE, at("a/f"), at("f")));
    fixture.rejected(ErrorCode.CROSS_NAMESPACE, move("a/g", "g"));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("a/g")));
    fixture.done(move("a/f", "f"));
  }

  @Test
  void moreThanOneCommandCanCountIsRefusedButForTreesWithQuotas() {
    tree("a", 0);
    fixture.directory(ALICE, "large", 0755);
    for (int i = 0; i <= QuotaTrees.MAX_REASSIGNED; i++) {
      fixture.file(ALICE, "large/f" + i, 0644);
    }
    limit("a", 1 << 20, 0);
    fixture.rejected(ErrorCode.CROSS_NAMESPACE, move("large", "a/large"));

    fixture.done(move("large", "elsewhere"));
    tree("grown", 1 << 20);
    fixture.directory(ALICE, "grown/d", 0755);
    fixture.done(move("grown", "a/grown"));
    assertEquals(List.of(0L, 3L), held("a"));
  }

  /// Makes more files below a directory than one command counts, first in its order.
  private void enlarge(String path) {
    fixture.directory(ALICE, path + "/0", 0755);
    for (int i = 0; i < QuotaTrees.MAX_REASSIGNED; i++) {
      fixture.file(ALICE, path + "/0/f" + i, 0644);
    }
  }

  private boolean step(int rows) {
    return fixture.done(new QuotaScanStep(NAMESPACE, rows)).ids().get(0) == 1;
  }

  private void finish() {
    for (int steps = 0; step(500); steps++) {
      assertTrue(steps < 10_000, "it does not end");
    }
  }

  @Test
  void aLargeDirectoryIsCountedAfterwardsAndThenHeldToItsLimit() {
    tree("other", 1_000);
    fixture.directory(ALICE, "a", 0755);
    enlarge("a");
    fixture.done(write("a/f", 0, 70));
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("a/f"), at("outside")));
    limit("a", 50, 0);

    fixture.done(write("a/g", 0, 40));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write("a/g", 0, 60));
    fixture.done(move("a/f", "a/h"));
    fixture.rejected(ErrorCode.CROSS_NAMESPACE, move("a", "other/a"));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT,
        new SetDirectoryQuota(ADMIN, at("a/0"), new Namespace.Quota(1, 0)));
    finish();

    assertEquals(List.of(110L, QuotaTrees.MAX_REASSIGNED + 4L), held("a"));
    fixture.done(move("outside", "renamed"));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write("renamed", 70, 1));
    fixture.done(move("a", "other/a"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void theCountIsExactWhateverMovesMeanwhile(long seed) {
    Random random = new Random(seed);
    tree("o", 1 << 30);
    List<InodeId> directories =
        new ArrayList<>(
            List.of(fixture.stat("o").id(), fixture.directory(ALICE, "o/a", 0755).id()));
    enlarge("o/a");
    Supplier<String> any = () -> path(directories.get(random.nextInt(directories.size())));
    for (int i = 0; i < 150; i++) {
      String made = any.get() + "/d" + i;
      directories.add(fixture.directory(ALICE, made, 0755).id());
      fixture.done(write(made + "/f", 0, 1 + i));
      limit(made, i % 30 == 29 ? 1 << 30 : 0, 0);
    }
    limit("o/a", 1 << 30, 0);

    for (int i = 0; i < 300 && step(1 + random.nextInt(3)); i++) {
      String source = any.get() + (random.nextInt(4) == 0 ? "/f" : "");
      var _ = fixture.run(move(source, any.get() + "/" + (char) ('a' + random.nextInt(26)) + i));
      fixture.done(write(any.get() + "/f", 0, 1 + random.nextInt(500)));
    }
    finish();

    for (DirectoryQuota row : fixture.store().all(DirectoryQuota.class)) {
      List<Inode> below = below(row.directory()).toList();
      long bytes = below.stream().filter(it -> !it.isDirectory()).mapToLong(Inode::size).sum();
      assertEquals(List.of(bytes, (long) below.size()), List.of(row.bytes(), row.inodes()));
    }
  }

  private Inode inode(InodeId id) {
    return fixture.store().get(Inode.key(NAMESPACE, id)).orElseThrow();
  }

  private String path(InodeId id) {
    InodeId parent = new InodeId(inode(id).parent());
    return (parent.equals(InodeId.ROOT) ? "" : path(parent) + "/") + inode(id).extras().name();
  }

  private Stream<Inode> below(InodeId top) {
    return Stream.concat(
        Stream.of(inode(top)),
        fixture.store().scan(Dentry.of(NAMESPACE, top), Integer.MAX_VALUE).stream()
            .flatMap(entry -> below(entry.child())));
  }

  @Test
  void aDeletedTreeCountsUntilItIsPurgedAndThenItsQuotaIsGone() {
    tree("a", 1_000);
    tree("a/b", 500);
    for (int i = 0; i < 20; i++) {
      fixture.done(write("a/b/f" + i, 0, 10));
    }
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("a/b")));
    assertEquals(List.of(200L, 22L), held("a"));
    while (fixture.done(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      assertTrue(held("a").get(0) <= 200);
    }
    assertEquals(List.of(0L, 1L), held("a"));
    assertEquals(1, fixture.store().all(DirectoryQuota.class).size());
  }

  @Test
  void onlyAdministratorsSetThemAndNotOnNamespaces() {
    fixture.directory(ALICE, "a", 0755);
    Namespace.Quota some = new Namespace.Quota(5, 5);
    fixture.rejected(ErrorCode.NOT_PERMITTED, new SetDirectoryQuota(ALICE, at("a"), some));
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, new SetDirectoryQuota(ADMIN, at(""), some));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT,
        new SetDirectoryQuota(ADMIN, at("a"), new Namespace.Quota(-1, 0)));
    fixture.done(new SetDirectoryQuota(ADMIN, at("a"), Namespace.Quota.NONE));
    assertEquals(List.of(), fixture.store().all(DirectoryQuota.class));
  }
}
