package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FindLinkedTest {
  private final MetadataFixture fixture = new MetadataFixture();

  private List<Long> find(String path, List<Long> inodes) throws RejectedException {
    return new FindLinked(BOB, at(path), inodes).execute(fixture.store());
  }

  private long create(String path) {
    return fixture.createFile(ALICE, path, 0644).id().value();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3_600})
  void tellsMovedEntriesFromDeletedOnes(long trashSeconds) throws RejectedException {
    TrashFixture trash = new TrashFixture(fixture);
    trash.setRetention(trashSeconds);
    long hidden = fixture.mkdir(ALICE, "private", 0700).id().value();
    long tree = fixture.mkdir(ALICE, "tree", 0755).id().value();
    long moved = create("tree/moved");
    long child = create("tree/child");
    long file = create("file");
    fixture.runOk(
        new Rename(1, ALICE, at("tree/moved"), at("private/moved"), Rename.RenameMode.REPLACE));
    trash.remove(ALICE, "tree");
    trash.remove(ALICE, "file");

    assertEquals(
        List.of(hidden, moved),
        find("", List.of(hidden, tree, moved, child, file, 0L, -1L, 999L, Long.MAX_VALUE)));
  }

  @Test
  void refusesAnInaccessiblePathAndTooManyInodes() {
    fixture.mkdir(ALICE, "private", 0700);
    long file = create("private/f");
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertThrows(RejectedException.class, () -> find("private/f", List.of(file))).code());
    assertEquals(
        ErrorCode.INVALID_ARGUMENT,
        assertThrows(RejectedException.class, () -> find("", Collections.nCopies(1_001, file)))
            .code());
  }
}
