package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Acl.Entry;
import io.skerry.metadata.model.file.Acl.Tag;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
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

/// P5: a user with read access may have saved the file key, so data written after that access is
/// revoked must be encrypted with a new key.
class ExposedFileKeyTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private boolean leased;

  @Test
  void keyChangesAfterReadAccessIsRestricted() {
    fixture.setLeases(new FakeLeases(/* recordsOpens= */ false));
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "f", 0644);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).get(0);
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, chunk, 0, 10, 3)));
    long first = file.fileKey();
    chmod(0666);
    assertEquals(first, keyOfNextWriter());

    chmod(0640);
    leased = true;
    assertEquals(first, keyOfNextWriter(), "the key must not change while the file is open");
    leased = false;
    long second = keyOfNextWriter();
    assertNotEquals(first, second);
    assertEquals(second, keyOfNextWriter());
    assertEquals(
        2, fixture.store().all(FileKey.class).size(), "existing data still needs the first key");
  }

  @Test
  void deferredOpenDoesNotPreventKeyChange() {
    long first = fixture.createFile(ALICE, "f", 0644).fileKey();
    chmod(0600);
    FakeLeases leases = new FakeLeases(/* recordsOpens= */ true);
    fixture.setLeases(leases);
    Batch deferringBatch = new Batch(fixture.store(), leases, Optional.empty(), changes -> false);
    assertEquals(
        Optional.empty(),
        deferringBatch.tryExecute(new Submission(ALICE, Optional.empty(), open())));

    assertNotEquals(first, keyOfNextWriter());
    assertTrue(leased);
  }

  @Test
  void modeSetByCommitTriggersKeyChange() {
    long session = fixture.openSession(ALICE);
    Inode file = fixture.createFile(ALICE, "f", 0644);
    CommitFile.Attributes mode =
        new CommitFile.Attributes(OptionalInt.of(0600), OptionalLong.empty(), OptionalLong.empty());
    fixture.runOk(
        new CommitFile(
            fixture.tick(),
            ALICE,
            session,
            MetadataFixture.NAMESPACE,
            file.id(),
            file.fileKey(),
            List.of(),
            CommitFile.WriteMode.OVERWRITE,
            mode,
            0));

    assertNotEquals(file.fileKey(), keyOfNextWriter());
  }

  @Test
  void aclAndOwnershipChangesTriggerKeyChange() {
    long first = fixture.createFile(ALICE, "f", 0644).fileKey();
    List<Acl.Entry> acl =
        List.of(
            new Entry(Tag.OWNER, 0, 6),
            new Entry(Tag.USER, 1001, 0),
            new Entry(Tag.OWNING_GROUP, 0, 4),
            new Entry(Tag.MASK, 0, 4),
            new Entry(Tag.OTHER, 0, 4));
    fixture.runOk(new SetAcl(fixture.tick(), ALICE, at("f"), false, acl));
    long second = keyOfNextWriter();
    assertNotEquals(first, second);
    assertEquals(
        1,
        fixture.store().all(FileKey.class).size(),
        "the first key is unused and must be deleted");

    change(OptionalInt.empty(), OptionalInt.of(3000));
    assertNotEquals(second, keyOfNextWriter());
  }

  private void chmod(int mode) {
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
    fixture.runOk(new SetAttributes(fixture.tick(), ALICE, at("f"), change));
  }

  private OpenForWrite open() {
    AllocationRequest none = new AllocationRequest(0, 0, 0, List.of(), 0);
    return new OpenForWrite(fixture.tick(), ALICE, at("f"), fixture.key(), none);
  }

  private long keyOfNextWriter() {
    return fixture.runOk(open()).ids().get(1);
  }

  private final class FakeLeases implements OpenFileLeases {
    private final boolean recordsOpens;

    FakeLeases(boolean recordsOpens) {
      this.recordsOpens = recordsOpens;
    }

    @Override
    public long ttlMillis() {
      return 60_000;
    }

    @Override
    public boolean isLeased(int namespace, InodeId inode) {
      return leased;
    }

    @Override
    public void recordOpen(int namespace, InodeId inode, long session) {
      leased |= recordsOpens;
    }
  }
}
