package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the size limit and permission checks of listings that include data locations.
final class LocateEntriesTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @BeforeEach
  void createFiles() {
    fixture.mkdir(ALICE, "d", 0755);
    file("d/a", 0644, 2);
    file("d/b", 0600, 4);
    file("d/c", 0644, 1);
  }

  @Test
  void p7PageEndsAtExtentLimitAndOmitsOversizedLayouts() throws Exception {
    LocateEntries.Located truncated = list(ALICE, "d", 3);
    assertEquals(List.of(Optional.of(2), Optional.empty()), rangeCounts(truncated));
    assertEquals(2, truncated.page().entries().size());
    assertTrue(truncated.page().more());
    assertEquals(List.of(Optional.of(2), Optional.of(4)), rangeCounts(list(ALICE, "d", 4)));
    assertFalse(list(ALICE, "d", 7).page().more());
  }

  @Test
  void p5LocationsRequireReadPermission() throws Exception {
    assertEquals(
        List.of(Optional.of(2), Optional.of(0), Optional.of(1)), rangeCounts(list(BOB, "d", 9)));
    fixture.mkdir(ALICE, "unsearchable", 0744);
    assertThrows(RejectedException.class, () -> list(BOB, "unsearchable", 9));
  }

  private void file(String path, int mode, int extents) {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, path, mode);
    long offset = 0;
    for (ChunkId chunk : fixture.allocateChunks(ALICE, session, extents)) {
      fixture.runOk(
          fixture.commit(
              ALICE, session, file, fixture.writtenChunk(session, chunk, offset, 10, 3)));
      offset += 10;
    }
  }

  private LocateEntries.Located list(Caller caller, String path, int maxExtents)
      throws RejectedException {
    ListDirectory listing =
        new ListDirectory(
            caller, MetadataFixture.at(path), Optional.empty(), 100, /* namesOnly= */ false);
    return new LocateEntries(listing, maxExtents).execute(fixture.store());
  }

  private static List<Optional<Integer>> rangeCounts(LocateEntries.Located located) {
    return located.layouts().stream().map(content -> content.map(List::size)).toList();
  }
}
