package io.skerry.metadata.rules.inode;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeTest {
  private static final int ROWS = 40;

  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);

  private Inode fileOf(String path, int chunks) {
    Inode file = fixture.createFile(ALICE, path, 0644);
    List<NewChunk> written = new ArrayList<>();
    List<ChunkId> ids = new ArrayList<>();
    while (ids.size() < chunks) {
      ids.addAll(fixture.allocateChunks(ALICE, session, Math.min(1_000, chunks - ids.size())));
    }
    for (ChunkId id : ids) {
      written.add(fixture.writtenChunk(session, id, 10L * written.size(), 10, 3));
    }
    fixture.runOk(fixture.commit(ALICE, session, file, written.toArray(NewChunk[]::new)));
    return file;
  }

  /// Runs the purge to completion and returns the number of steps.
  private int purge() {
    for (int steps = 1; ; steps++) {
      long before = fixture.store().rows().size();
      long remaining =
          fixture
              .runOk(new PurgeStep(fixture.tick(), ROWS, PurgeStep.Start.BEGINNING))
              .ids()
              .get(0);
      assertTrue(Math.abs(before - fixture.store().rows().size()) <= 2 * ROWS);
      if (remaining == 0) {
        return steps;
      }
    }
  }

  private void assertEmpty() {
    assertEquals(1, fixture.store().all(Inode.class).size());
    assertEquals(List.of(), fixture.store().all(Dentry.class));
    assertEquals(List.of(), fixture.store().all(Extent.class));
    assertEquals(List.of(), fixture.store().all(Chunk.class));
    assertEquals(List.of(), fixture.store().all(FileKey.class));
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    Counter live =
        fixture.store().get(Counter.key(Counter.Kind.INODES_LIVE, NAMESPACE)).orElseThrow();
    assertEquals(1, live.value());
  }

  @Test
  void treeIsPurgedCompletelyInBoundedSteps() {
    fixture.mkdir(ALICE, "d", 0755);
    for (int i = 0; i < 30; i++) {
      fixture.mkdir(ALICE, "d/sub" + i, 0755);
      fileOf("d/sub" + i + "/f", 2);
      fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at("d/sub" + i + "/link"), "f"));
    }
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    assertFalse(fixture.exists("d"));

    assertTrue(purge() > 5);
    assertEmpty();
    assertEquals(60, fixture.store().all(Garbage.class).size());
  }

  @Test
  void fileWithManyExtentsIsDetachedAndPurgedInSteps() {
    fileOf("long", Inodes.MAX_IMMEDIATE_EXTENTS + 1);
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("long")));
    assertEquals(1, fixture.store().all(DetachedInode.class).size());
    assertFalse(fixture.exists("long"));

    assertTrue(purge() > 50);
    assertEmpty();
    assertEquals(Inodes.MAX_IMMEDIATE_EXTENTS + 1, fixture.store().all(Garbage.class).size());
  }

  @Test
  void detachedTreeIsUnreachableByInodeId() {
    fixture.mkdir(ALICE, "d", 0755);
    Inode inner = fixture.mkdir(ALICE, "d/inner", 0755);
    fixture.createFile(ALICE, "d/inner/f", 0644);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));

    FileTarget target = new FileTarget(NAMESPACE, inner.id(), at("late").names());
    fixture.assertRejected(
        ErrorCode.STALE, new MakeDirectory(fixture.tick(), ALICE, target, Mode.of(0755)));
  }

  @Test
  void removeDirectoryRequiresEmptyDirectory() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);

    fixture.assertRejected(
        ErrorCode.DIRECTORY_NOT_EMPTY, new RemoveDirectory(fixture.tick(), ALICE, at("d")));
    fixture.assertRejected(ErrorCode.IS_A_DIRECTORY, new Unlink(fixture.tick(), ALICE, at("d")));
    fixture.assertRejected(
        ErrorCode.NOT_A_DIRECTORY, new RemoveDirectory(fixture.tick(), ALICE, at("d/f")));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("d/f")));
    fixture.runOk(new RemoveDirectory(fixture.tick(), ALICE, at("d")));
    assertEmpty();
  }
}
