package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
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

  private final MetadataFixture fixture = new MetadataFixture();

  /// Creates seven nested directories. Each has five 10-byte files, which sort before and after its
  /// subdirectory.
  @BeforeEach
  void createTree() {
    String path = "t";
    for (int i = 0; i < DIRECTORIES; i++) {
      fixture.mkdir(ALICE, path, 0755);
      for (String name : List.of("a", "b", "c", "y", "z")) {
        fixture.createFile(ALICE, path + "/" + name, 0644);
        fixture.runOk(new Truncate(fixture.tick(), ALICE, at(path + "/" + name), 10));
      }
      path += "/d";
    }
  }

  private SumTree.Sum page(Caller caller, List<Name> cursor, int entries) throws RejectedException {
    return new SumTree(caller, at("t"), cursor, entries).execute(fixture.store());
  }

  private void assertTotals(long files, long directories, long bytes) {
    assertEquals(DIRECTORIES * FILES, files);
    assertEquals(DIRECTORIES, directories);
    assertEquals(10 * DIRECTORIES * FILES, bytes);
  }

  @Test
  void totalIsIndependentOfPageSize() throws RejectedException {
    for (int entries = 1; entries < 50; entries++) {
      long files = 0;
      long directories = 0;
      long bytes = 0;
      List<Name> cursor = List.of();
      do {
        SumTree.Sum page = page(ALICE, cursor, entries);
        assertTrue(page.files() + page.directories() <= entries + 1);
        files += page.files();
        directories += page.directories();
        bytes += page.bytes();
        cursor = page.cursor();
      } while (!cursor.isEmpty());
      assertTotals(files, directories, bytes);
    }
  }

  @Test
  void scanResumesAfterCursorDirectoryIsDeleted() throws RejectedException {
    SumTree.Sum first = page(ALICE, List.of(), 8); // visits a, b, c, d, then d/a to d/d
    assertEquals(at("d/d").names(), first.cursor());
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("t/d")));

    SumTree.Sum rest = page(ALICE, first.cursor(), 100);

    assertEquals(2, rest.files(), "only t/y and t/z remain");
    assertEquals(List.of(), rest.cursor());
  }

  @Test
  void unreadableDirectoriesAreSkipped() throws RejectedException {
    fixture.mkdir(ALICE, "t/private", 0700);
    fixture.createFile(ALICE, "t/private/f", 0644);

    SumTree.Sum sum = page(BOB, List.of(), 100);

    assertEquals(1, sum.inaccessible());
    assertTotals(sum.files(), sum.directories() - 1, sum.bytes());
    SumTree denied = new SumTree(BOB, at("t/private"), List.of(), 100);
    assertThrows(RejectedException.class, () -> denied.execute(fixture.store()));
  }

  @Test
  void singleFileCanBeSummarized() throws RejectedException {
    SumTree.Sum sum = new SumTree(BOB, at("t/a"), List.of(), 100).execute(fixture.store());
    assertEquals(new SumTree.Sum(1, 0, 10, 0, List.of(), 0, List.of()), sum);
  }
}
