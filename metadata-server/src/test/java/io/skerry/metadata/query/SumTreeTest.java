package io.skerry.metadata.query;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SumTreeTest {
  private static final int DIRECTORIES = 7;
  private static final int FILES = 5;

  private final Scene fixture = new Scene();

  /// Seven directories below each other, each with five files of ten bytes around the next.
  @BeforeEach
  void makeTree() {
    String path = "t";
    for (int i = 0; i < DIRECTORIES; i++) {
      fixture.directory(ALICE, path, 0755);
      for (String name : List.of("a", "b", "c", "y", "z")) {
        fixture.file(ALICE, path + "/" + name, 0644);
        fixture.done(new Truncate(fixture.tick(), ALICE, at(path + "/" + name), 10));
      }
      path += "/d";
    }
  }

  private SumTree.Sum piece(Caller caller, List<Name> counted, int entries)
      throws RejectedException {
    return new SumTree(caller, at("t"), counted, entries).execute(fixture.store());
  }

  private void assertWhole(long files, long directories, long bytes) {
    assertEquals(DIRECTORIES * FILES, files);
    assertEquals(DIRECTORIES, directories);
    assertEquals(10 * DIRECTORIES * FILES, bytes);
  }

  @Test
  void piecesOfAnySizeMakeTheSameSum() throws RejectedException {
    for (int entries = 1; entries < 50; entries++) {
      long files = 0;
      long directories = 0;
      long bytes = 0;
      List<Name> counted = List.of();
      do {
        SumTree.Sum piece = piece(ALICE, counted, entries);
        assertTrue(piece.files() + piece.directories() <= entries + 1);
        files += piece.files();
        directories += piece.directories();
        bytes += piece.bytes();
        counted = piece.cursor();
      } while (!counted.isEmpty());
      assertWhole(files, directories, bytes);
    }
  }

  @Test
  void theSumGoesOnBehindWhatHasGoneMeanwhile() throws RejectedException {
    SumTree.Sum first = piece(ALICE, List.of(), 8); // a b c d, in it a b c d
    assertEquals(at("d/d").names(), first.cursor());
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("t/d")));

    SumTree.Sum rest = piece(ALICE, first.cursor(), 100);

    assertEquals(2, rest.files(), "y and z of the top");
    assertEquals(List.of(), rest.cursor());
  }

  @Test
  void whatTheCallerMayNotListIsNotCounted() throws RejectedException {
    fixture.directory(ALICE, "t/private", 0700);
    fixture.file(ALICE, "t/private/f", 0644);

    SumTree.Sum sum = piece(BOB, List.of(), 100);

    assertEquals(1, sum.inaccessible());
    assertWhole(sum.files(), sum.directories() - 1, sum.bytes());
    SumTree closed = new SumTree(BOB, at("t/private"), List.of(), 100);
    assertThrows(RejectedException.class, () -> closed.execute(fixture.store()));
  }

  @Test
  void aFileIsItsOwnSum() throws RejectedException {
    SumTree.Sum sum = new SumTree(BOB, at("t/a"), List.of(), 100).execute(fixture.store());
    assertEquals(new SumTree.Sum(1, 0, 10, 0, List.of()), sum);
  }
}
