package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueryTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @Test
  void listingIsPaginatedInByteOrder() throws RejectedException {
    List<String> names = List.of("B", "a", "b", "z", "\u00e4");
    for (String name : List.of("z", "b", "\u00e4", "B", "a")) {
      fixture.createFile(ALICE, name, 0644);
    }
    List<String> listed = new ArrayList<>();
    Optional<Name> after = Optional.empty();
    boolean more = true;
    while (more) {
      ListDirectory.Page page =
          new ListDirectory(BOB, at(""), after, 2, /* namesOnly= */ false).execute(fixture.store());
      page.entries().forEach(entry -> listed.add(entry.name().value()));
      after = Optional.of(page.entries().get(page.entries().size() - 1).name());
      more = page.more();
    }

    assertEquals(names, listed);
  }

  @Test
  void openForReadReturnsRequestedRange() throws RejectedException {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "f", 0600);
    List<ChunkId> ids = fixture.allocateChunks(ALICE, session, 3);
    NewChunk[] chunks = new NewChunk[3];
    for (int i = 0; i < 3; i++) {
      chunks[i] = fixture.writtenChunk(session, ids.get(i), 100L * i, 100, 3);
    }
    fixture.runOk(fixture.commit(ALICE, session, file, chunks));

    OpenForRead.Content content =
        new OpenForRead(ALICE, at("f"), 150, 1, 0).execute(fixture.store());
    assertEquals(List.of(100L), content.extents().stream().map(Extent::offset).toList());
    assertTrue(content.moreExtents());
    assertEquals(ids.get(1), content.chunks().get(0).id());
    assertEquals(1, content.keys().size());
    assertEquals(1, content.placementGroups().size());
    OpenForRead.Content rest = new OpenForRead(ALICE, at("f"), 200, 9, 2).execute(fixture.store());
    assertFalse(rest.moreExtents());

    assertRejected(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, at("f"), 0, 9, 0));
    assertRejected(ErrorCode.VERSION_CONFLICT, new OpenForRead(ALICE, at("f"), 0, 9, 1));
    assertRejected(ErrorCode.IS_A_DIRECTORY, new OpenForRead(ALICE, at(""), 0, 9, 0));
    assertRejected(ErrorCode.NOT_FOUND, new OpenForRead(ALICE, at("none"), 0, 9, 0));
  }

  private void assertRejected(ErrorCode code, OpenForRead query) {
    RejectedException e =
        assertThrows(RejectedException.class, () -> query.execute(fixture.store()));
    assertEquals(code, e.code());
  }

  @Test
  void spaceIsSummedOverPlacementGroupMembers() throws RejectedException {
    fixture.createFile(ALICE, "f", 0644);
    FileSystemSpace.Space space =
        new FileSystemSpace(MetadataFixture.NAMESPACE).execute(fixture.store());

    assertEquals(
        new FileSystemSpace.Space(4L << 40, 4L << 39, 3, 2, 0, Namespace.Quota.NONE, 0), space);
  }
}
