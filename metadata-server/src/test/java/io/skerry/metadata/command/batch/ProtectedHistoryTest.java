package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.object.SetVersioning;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A quota bounds files, the trash and versions together, and no user's write evicts another's
/// recent history.
final class ProtectedHistoryTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);

  private void limit(boolean directory) {
    trash.setRetention(30 * 86_400);
    fixture.mkdir(ADMIN, "d", 0777);
    if (directory) {
      fixture.runOk(new SetDirectoryQuota(ADMIN, at("d"), new Namespace.Quota(1_000, 0)));
    } else {
      files.set(NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 1_000L));
    }
  }

  /// Returns whether a write of the first `size` bytes succeeds.
  private boolean write(Caller caller, String path, int size) {
    long session = fixture.openSession(caller);
    if (!fixture.exists(path)) {
      fixture.createFile(caller, path, 0666);
    }
    var none = new AllocationRequest(session, 0, 0, List.of(), 0);
    files.run(caller, new OpenForWrite(fixture.tick(), caller, at(path), KEY, none));
    ChunkId chunk = fixture.allocateChunks(caller, session, 1).getFirst();
    CommitFile commit =
        fixture.commit(
            caller, session, fixture.stat(path), fixture.writtenChunk(session, chunk, 0, size, 3));
    Outcome outcome =
        fixture.submit(
            new Submission(caller, Optional.of(new RequestKey(session, 1, 1, 0)), commit));
    if (outcome instanceof Outcome.Rejected(ErrorCode code, String message)) {
      assertEquals(ErrorCode.QUOTA_EXCEEDED, code, message);
      assertTrue(message.contains("seven days"), message);
    }
    return outcome instanceof Outcome.Done;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTrashGivesWayToItsOwnerAndAfterAWeekToEverybody(boolean directory) {
    limit(directory);
    for (String name : List.of("d/a", "d/b")) {
      assertTrue(write(ALICE, name, 450));
      trash.remove(ALICE, name);
    }
    assertFalse(write(BOB, "d/bobs", 200));
    assertEquals(2, trash.list(ALICE, "").size());
    assertTrue(write(ALICE, "d/c", 200));
    assertFalse(write(BOB, "d/bobs", 700));
    fixture.advance(Duration.ofDays(8));
    assertTrue(write(BOB, "d/bobs", 700));
  }

  @Test
  void deletingAColleaguesFileDoesNotMakeItExpendable() {
    limit(false);
    assertTrue(write(ALICE, "d/a", 900));
    trash.remove(BOB, "d/a");
    assertFalse(write(BOB, "d/bobs", 200));
    assertFalse(write(ALICE, "d/b", 200));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void overwritesStayWithinTheQuota(boolean directory) {
    limit(directory);
    for (int i = 0; i < 8; i++) {
      assertTrue(write(ALICE, "d/f", 300));
    }
    files.assertHistory(ALICE, "d/f", 300, 300, 300);
    assertFalse(write(BOB, "d/f", 300));
    assertTrue(write(BOB, "d/f", 100));
    assertFalse(write(BOB, "d/other", 1));
    files.run(ALICE, new PurgeVersions(ALICE, at("d/f")));
    assertTrue(write(BOB, "d/other", 700));
    assertEquals(0, fixture.store().counter(Counter.Kind.VERSION_BYTES, NAMESPACE));
  }

  @Test
  void aVersionedBucketKeepsEverythingAndThenRefuses() {
    limit(true);
    fixture.runOk(new SetVersioning(fixture.tick(), ADMIN, at("d"), true));
    for (int i = 0; i < 3; i++) {
      assertTrue(write(ALICE, "d/f", 300));
    }
    fixture.advance(Duration.ofDays(8));
    assertFalse(write(ALICE, "d/f", 300));
    files.assertHistory(ALICE, "d/f", 300, 300, 300);
  }
}
