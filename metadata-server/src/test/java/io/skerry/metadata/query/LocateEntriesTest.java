package io.skerry.metadata.query;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The bounds of a located listing, and whom it tells what.
final class LocateEntriesTest {
  private final Scene fixture = new Scene();

  @BeforeEach
  void files() {
    fixture.directory(ALICE, "d", 0755);
    file("d/a", 0644, 2);
    file("d/b", 0600, 4);
    file("d/c", 0644, 1);
  }

  @Test
  void p7APageEndsWithEnoughExtentsAndSaysNothingOfAFileWithTooMany() throws Exception {
    LocateEntries.Located cut = list(ALICE, "d", 3);
    assertEquals(List.of(Optional.of(2), Optional.empty()), runs(cut));
    assertEquals(2, cut.page().entries().size());
    assertTrue(cut.page().more());
    assertEquals(List.of(Optional.of(2), Optional.of(4)), runs(list(ALICE, "d", 4)));
    assertFalse(list(ALICE, "d", 7).page().more());
  }

  @Test
  void p5WhoMayNotReadIsToldNoPlaces() throws Exception {
    assertEquals(List.of(Optional.of(2), Optional.of(0), Optional.of(1)), runs(list(BOB, "d", 9)));
    fixture.directory(ALICE, "unsearchable", 0744);
    assertThrows(RejectedException.class, () -> list(BOB, "unsearchable", 9));
  }

  private void file(String path, int mode, int extents) {
    long session = fixture.session(ALICE);
    Inode file = fixture.file(ALICE, path, mode);
    long offset = 0;
    for (ChunkId chunk : fixture.chunks(ALICE, session, extents)) {
      fixture.done(
          fixture.commit(ALICE, session, file, fixture.written(session, chunk, offset, 10, 3)));
      offset += 10;
    }
  }

  private LocateEntries.Located list(Caller caller, String path, int maxExtents)
      throws RejectedException {
    ListDirectory listing = new ListDirectory(caller, Scene.at(path), Optional.empty(), 100);
    return new LocateEntries(listing, maxExtents).execute(fixture.store());
  }

  private static List<Optional<Integer>> runs(LocateEntries.Located located) {
    return located.layouts().stream().map(content -> content.map(List::size)).toList();
  }
}
