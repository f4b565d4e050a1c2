package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Acl.Entry;
import io.skerry.metadata.model.Acl.Tag;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// P5: who could read a file may have kept its key, which seals nothing that is written after he no
/// longer can.
class KnownKeyTest {
  private final Scene fixture = new Scene();
  private boolean held;

  @Test
  void laterContentHasAnotherKeyOnceFewerMayRead() {
    fixture.holds(new Holder(/* remembers= */ false));
    long session = fixture.session(ALICE);
    Inode file = fixture.file(ALICE, "f", 0644);
    ChunkId chunk = fixture.chunks(ALICE, session, 1).get(0);
    fixture.done(fixture.commit(ALICE, session, file, fixture.written(session, chunk, 0, 10, 3)));
    long first = file.fileKey();
    allow(0666);
    assertEquals(first, keyOfNextWriter());

    allow(0640);
    held = true;
    assertEquals(first, keyOfNextWriter(), "somebody writes under it");
    held = false;
    long second = keyOfNextWriter();
    assertNotEquals(first, second);
    assertEquals(second, keyOfNextWriter());
    assertEquals(2, fixture.store().all(FileKey.class).size(), "the first opens what is there");
  }

  @Test
  void anOpenThatHadToWaitIsNobodyWhoWritesUnderIt() {
    long first = fixture.file(ALICE, "f", 0644).fileKey();
    allow(0600);
    Holder holder = new Holder(/* remembers= */ true);
    fixture.holds(holder);
    Batch refusing = new Batch(fixture.store(), holder, Optional.empty(), changes -> false);
    assertEquals(
        Optional.empty(), refusing.tryExecute(new Submission(ALICE, Optional.empty(), open())));

    assertNotEquals(first, keyOfNextWriter());
    assertTrue(held);
  }

  @Test
  void aModeThatComesWithACommitCounts() {
    long session = fixture.session(ALICE);
    Inode file = fixture.file(ALICE, "f", 0644);
    CommitFile.Attributes mode = new CommitFile.Attributes(OptionalInt.of(0600), 0, 0);
    fixture.done(
        new CommitFile(
            fixture.tick(),
            ALICE,
            session,
            Scene.NAMESPACE,
            file.id(),
            file.fileKey(),
            List.of(),
            CommitFile.WriteMode.OVERWRITE,
            mode,
            0));

    assertNotEquals(file.fileKey(), keyOfNextWriter());
  }

  @Test
  void accessControlListsAndOwnersCount() {
    long first = fixture.file(ALICE, "f", 0644).fileKey();
    List<Acl.Entry> list =
        List.of(
            new Entry(Tag.OWNER, 0, 6),
            new Entry(Tag.USER, 1001, 0),
            new Entry(Tag.OWNING_GROUP, 0, 4),
            new Entry(Tag.MASK, 0, 4),
            new Entry(Tag.OTHER, 0, 4));
    fixture.done(new SetAcl(fixture.tick(), ALICE, at("f"), false, list));
    long second = keyOfNextWriter();
    assertNotEquals(first, second);
    assertEquals(1, fixture.store().all(FileKey.class).size(), "the first has sealed nothing");

    change(OptionalInt.empty(), OptionalInt.of(3000));
    assertNotEquals(second, keyOfNextWriter());
  }

  private void allow(int mode) {
    change(OptionalInt.of(mode), OptionalInt.empty());
  }

  private void change(OptionalInt mode, OptionalInt gid) {
    AttributeChange change =
        new AttributeChange(
            mode,
            OptionalInt.empty(),
            gid,
            OptionalLong.empty(),
            OptionalLong.empty(),
            false,
            false);
    fixture.done(new SetAttributes(fixture.tick(), ALICE, at("f"), change));
  }

  private OpenForWrite open() {
    AllocationRequest none = new AllocationRequest(0, 0, 0, List.of(), 0);
    return new OpenForWrite(fixture.tick(), ALICE, at("f"), fixture.key(), none);
  }

  private long keyOfNextWriter() {
    return fixture.done(open()).ids().get(1);
  }

  private final class Holder implements OpenFileLeases {
    private final boolean remembers;

    Holder(boolean remembers) {
      this.remembers = remembers;
    }

    @Override
    public long ttlMillis() {
      return 60_000;
    }

    @Override
    public boolean isLeased(int namespace, InodeId inode) {
      return held;
    }

    @Override
    public void recordOpen(int namespace, InodeId inode, long session) {
      held |= remembers;
    }
  }
}
