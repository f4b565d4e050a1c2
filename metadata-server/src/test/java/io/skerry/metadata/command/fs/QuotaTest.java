package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.FileSystemSpace;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);

  private void setQuota(long bytes, long inodes) {
    fixture.runOk(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(bytes, inodes)));
  }

  private CommitFile write(Inode file, long offset, int bytes) {
    NewChunk chunk =
        fixture.writtenChunk(
            session, fixture.allocateChunks(ALICE, session, 1).get(0), offset, bytes, 3);
    return fixture.commit(ALICE, session, file, chunk);
  }

  private FileSystemSpace.Space space() {
    try {
      return new FileSystemSpace(NAMESPACE).execute(fixture.store());
    } catch (RejectedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void byteQuotaIsExact() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    setQuota(100, 0);

    fixture.runOk(write(file, 0, 60));
    fixture.runOk(write(file, 60, 40));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write(file, 100, 1));

    assertEquals(100, space().usedBytes());
    assertEquals(100, fixture.stat("f").size(), "a rejected write must not change the file");
  }

  @Test
  void overwriteIsAllowedAtLimitAndDeletionFreesQuota() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    setQuota(100, 0);
    fixture.runOk(write(file, 0, 100));

    fixture.runOk(write(file, 20, 50));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 40));
    assertEquals(40, space().usedBytes());
    fixture.runOk(write(file, 40, 60));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));
    assertEquals(0, space().usedBytes());
  }

  @Test
  void holesDoNotCount() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    setQuota(10, 0);
    fixture.runOk(write(file, 1_000_000, 10));
    assertEquals(10, space().usedBytes());
  }

  @Test
  void inodeQuotaCountsFilesAndDirectories() {
    setQuota(0, 3); // includes the root
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/f", 0644);
    fixture.assertRejected(
        ErrorCode.QUOTA_EXCEEDED, new MakeDirectory(fixture.tick(), ALICE, at("e"), Mode.of(0755)));

    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("d/f"), at("again")));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("again")));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("d/f")));
    fixture.mkdir(ALICE, "e", 0755);
    assertEquals(3, space().inodes());
  }

  @Test
  void deletedTreeCountsUntilPurged() {
    fixture.mkdir(ALICE, "d", 0755);
    for (int i = 0; i < 50; i++) {
      fixture.runOk(write(fixture.createFile(ALICE, "d/f" + i, 0644), 0, 10));
    }
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    assertEquals(500, space().usedBytes());
    while (fixture.runOk(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      assertTrue(space().usedBytes() < 500);
    }
    assertEquals(0, space().usedBytes());
    assertEquals(1, space().inodes());
  }

  @Test
  void quotaBelowUsageRejectsOnlyGrowth() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    fixture.runOk(write(file, 0, 100));
    setQuota(50, 1);

    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, write(file, 100, 1));
    fixture.runOk(write(file, 0, 100));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("f"), 60));

    setQuota(0, 0);
    fixture.runOk(write(file, 60, 1_000));
  }

  @Test
  void retryReturnsStoredQuotaRejection() {
    setQuota(0, 1);
    RequestKey key = new RequestKey(session, 1, 1, 0);
    Submission submission =
        new Submission(
            ALICE,
            Optional.of(key),
            new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755)));
    Outcome first = fixture.submit(submission);
    setQuota(0, 0);
    assertEquals(first, fixture.submit(submission));
    assertEquals(
        1L,
        fixture
            .store()
            .get(Counter.key(Counter.Kind.INODES_LIVE, NAMESPACE))
            .orElseThrow()
            .value());
  }

  @Test
  void quotaUpdateRequiresAdministratorAndValidArguments() {
    Namespace.Quota quota = new Namespace.Quota(1, 1);
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.quota(ALICE, "demo", quota));
    fixture.assertRejected(ErrorCode.NOT_FOUND, NamespaceUpdates.quota(ADMIN, "nowhere", quota));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(-1, 0)));
  }
}
