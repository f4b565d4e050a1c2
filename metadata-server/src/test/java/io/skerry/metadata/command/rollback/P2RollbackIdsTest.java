package io.skerry.metadata.command.rollback;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.maintenance.tiering.PackListing;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P2: two histories that continue the same copy share no ID.
class P2RollbackIdsTest {
  private static final long START = 1_800_000_000_000L;

  /// Returns the state of the copy. The fixture is deterministic.
  private static MetadataFixture copy() {
    MetadataFixture fixture = new MetadataFixture(500);
    fixture.runOk(new StartTimeline(11, 0, START));
    fixture.createFile(ALICE, "old", 0644);
    append(fixture);
    append(fixture);
    return fixture;
  }

  private static ChunkId append(MetadataFixture fixture) {
    long session = fixture.openSession(ALICE);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    CommitFile commit =
        fixture.commit(ALICE, session, fixture.stat("old"), MetadataFixture.inline(chunk, 0, 10));
    fixture.runOk(MetadataFixture.withWriteMode(commit, CommitFile.WriteMode.APPEND));
    return chunk;
  }

  private static Set<String> issueIds(MetadataFixture fixture, String prefix) {
    Set<String> ids = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      ids.add("chunk " + append(fixture));
      ids.add("version " + fixture.stat("old").version());
      ids.add("inode " + fixture.createFile(ALICE, prefix + i, 0644).id());
      ids.add("key " + fixture.allocateFileKeys(ALICE, fixture.openSession(ALICE), 1));
      ids.add("session " + fixture.openSession(ALICE));
      Name name = new Name(prefix + i);
      fixture.runOk(state -> {
        Snapshot snapshot =
            RestorePoints.createSnapshot(state, MetadataFixture.NAMESPACE, name, "alice", 1);
        ids.addAll(List.of("view " + snapshot.view(), "generation " + snapshot.generation()));
        return Outcome.done();
      });
    }
    return ids;
  }

  @Test
  void aLaterStartFromTheSameCopySkipsTheLostIds() {
    MetadataFixture lost = copy();
    Set<String> shared = issueIds(lost, "a");
    lost.runOk(new StartTimeline(12, 5, START + 1_000));
    shared.addAll(issueIds(lost, "b"));

    MetadataFixture restored = copy();
    restored.runOk(new StartTimeline(13, 5, START + 2_000));
    shared.retainAll(issueIds(restored, "a"));

    assertEquals(Set.of(), shared);
  }

  @Test
  void readersFollowAppendsAcrossTermsButNotFromALostVersion() {
    MetadataFixture fixture = copy();
    long before = fixture.stat("old").version();
    fixture.runOk(new StartTimeline(12, 5, START + 1_000));
    append(fixture);
    long first = fixture.stat("old").version();
    append(fixture);

    Inode file = fixture.stat("old");
    assertEquals(first + 1, file.version());
    assertTrue(
        file.extendsVersion(before - 1)
            && file.extendsVersion(before)
            && file.extendsVersion(first));
    assertFalse(file.extendsVersion(before + 1));

    fixture.runOk(new StartTimeline(13, 9, START + 2_000));
    append(fixture);
    assertTrue(fixture.stat("old").extendsVersion(first));
    assertFalse(fixture.stat("old").extendsVersion(before + 1));
    assertFalse(fixture.stat("old").extendsVersion(first + 2));
  }

  @Test
  void p6APackOfTheLostHistoryProvesTheRollbackButAnAbandonedOneDoesNot() {
    ChunkId lost = append(copy());
    MetadataFixture restored = copy();
    restored.runOk(new StartTimeline(12, 5, START + 1_000));
    ChunkId abandoned = append(restored);

    assertEquals(START + 1_000, listing(restored, lost).rollbackMillis());
    assertEquals(0, listing(restored, abandoned).rollbackMillis());
    assertEquals(List.of(abandoned), listing(restored, abandoned).orphans());
  }

  private static PackListing listing(MetadataFixture fixture, ChunkId pack) {
    var object = new ObjectSummary(StoreKeys.pack(pack), 1, "");
    return PackListing.of(fixture.store(), pack.group(), 1, "", List.of(object));
  }

  @Test
  void clientsCanPredictTheVersionsOfANewFile() {
    MetadataFixture fixture = copy();
    fixture.runOk(new StartTimeline(12, 5, START + 1_000));
    assertEquals(1, fixture.createFile(ALICE, "new", 0644).version());
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("new"), 5));
    assertEquals(2, fixture.stat("new").version());
  }

  @Test
  void aWrongClockNeitherExhaustsNorStopsTheIdClock() {
    MetadataFixture fixture = copy();
    fixture.runOk(new StartTimeline(12, 5, Long.MAX_VALUE / 4));
    fixture.runOk(new StartTimeline(13, 6, START));
    long before = fixture.createFile(ALICE, "a", 0644).id().value();
    fixture.runOk(new StartTimeline(14, 7, START + 1_000));

    assertTrue(before < InodeId.MAX_NUMBER / 64);
    assertEquals(before + 2_000, fixture.createFile(ALICE, "b", 0644).id().value());
  }
}
