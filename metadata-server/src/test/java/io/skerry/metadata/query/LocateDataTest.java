package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LocateDataTest {
  private static final int BYTES = 1_000;

  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final List<ChunkId> ids = fixture.allocateChunks(ALICE, session, 6);

  /// `t/d/large` has a chunk that is local, one that is also in the store, and two that are only
  /// there, of which one is damaged. `t/a` is local, and `t/private` only in the store.
  @BeforeEach
  void createTree() {
    fixture.mkdir(ALICE, "t", 0755);
    fixture.mkdir(ALICE, "t/d", 0755);
    write("t/d/large", 0644, ids.subList(0, 4));
    write("t/a", 0644, ids.subList(4, 5));
    write("t/private", 0600, ids.subList(5, 6));
    put(copied(1, false));
    put(copied(2, false).asExternal());
    put(copied(3, true).asExternal());
    put(copied(5, false).asExternal());
  }

  private void write(String path, int mode, List<ChunkId> chunks) {
    Inode file = fixture.createFile(ALICE, path, mode);
    for (int i = 0; i < chunks.size(); i++) {
      fixture.runOk(
          fixture.commit(
              ALICE,
              session,
              file,
              fixture.writtenChunk(session, chunks.get(i), (long) i * BYTES, BYTES, 3)));
    }
  }

  private Chunk copied(int index, boolean damaged) {
    PackRange range = new PackRange(1, new ChunkId(1, 999), index * 2 * BYTES, 2 * BYTES);
    Chunk chunk = fixture.store().get(Chunk.key(ids.get(index))).orElseThrow();
    return chunk.withCopy(new StoredCopy(range, damaged));
  }

  private void put(Row row) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private List<LocateData.Page> pages(Caller caller, String path, int rows)
      throws RejectedException {
    List<LocateData.Page> pages = new ArrayList<>();
    Optional<LocateData.Cursor> cursor = Optional.of(LocateData.Cursor.START);
    while (cursor.isPresent()) {
      pages.add(
          new LocateData(caller, at(path), cursor.get(), true, rows).execute(fixture.store()));
      assertTrue(pages.getLast().storedChunks().size() <= rows);
      cursor = pages.getLast().next();
    }
    return pages;
  }

  /// Returns the numbers of local, external, damaged and stored chunks, and of skipped entries.
  private List<Long> totals(Caller caller, String path, int rows) throws RejectedException {
    List<LocateData.Page> pages = pages(caller, path, rows);
    return Stream.<ToLongFunction<LocateData.Page>>of(
            it -> it.localBytes() / BYTES,
            it -> it.externalBytes() / BYTES,
            it -> it.damagedBytes() / BYTES,
            it -> it.bytesByStore().getOrDefault(1, 0L) / BYTES,
            LocateData.Page::inaccessible)
        .map(value -> pages.stream().mapToLong(value).sum())
        .toList();
  }

  @Test
  void totalsAreIndependentOfPageSize() throws RejectedException {
    for (int rows = 1; rows < 12; rows++) {
      assertEquals(List.of(3L, 3L, 1L, 3L, 0L), totals(ALICE, "t", rows));
      assertEquals(List.of(2L, 2L, 1L, 2L, 0L), totals(ALICE, "t/d/large", rows));
      assertEquals(List.of(3L, 2L, 1L, 2L, 1L), totals(BOB, "t", rows));
    }
  }

  @Test
  void onlyReadableChunksWithIntactCopiesCanBeRecalled() throws RejectedException {
    assertEquals(ids.subList(1, 3), pages(BOB, "t", 100).getFirst().storedChunks());
  }

  @Test
  void recalledChunkIsLocalOnceItHasAReplica() throws RejectedException {
    PlacementGroup group = fixture.store().get(PlacementGroup.key(1)).orElseThrow();
    put(copied(5, false).withReplicas(group));
    put(new MissingReplica(1, group.id(), ids.get(5)));
    put(new MissingReplica(2, group.id(), ids.get(5)));
    assertEquals(List.of(1L, 0L, 0L, 1L, 0L), totals(ALICE, "t/private", 100));

    put(new MissingReplica(3, group.id(), ids.get(5)));
    assertEquals(List.of(0L, 1L, 0L, 1L, 0L), totals(ALICE, "t/private", 100));
  }
}
