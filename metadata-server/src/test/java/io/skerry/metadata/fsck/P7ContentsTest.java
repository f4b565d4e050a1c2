package io.skerry.metadata.fsck;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.Change;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Who is told that chunks are out of reach learns which files they are of.
class P7ContentsTest {
  private static final FsckFinding AWAY =
      new FsckFinding("/demo/d/f", "2000 bytes are out of reach, on s1, s2, s3");

  private final Scene fixture = new Scene(500);
  private final long session = fixture.session(ALICE);
  private final ChunkId id = fixture.chunks(ALICE, session, 1).getFirst();

  @BeforeEach
  void aFileOnThreeNodesAndOneWithTheMetadata() {
    fixture.directory(ALICE, "d", 0755);
    Inode file = fixture.file(ALICE, "d/f", 0644);
    fixture.done(fixture.commit(ALICE, session, file, fixture.written(session, id, 0, 2_000, 3)));
    ChunkId small = fixture.chunks(ALICE, session, 1).getFirst();
    fixture.done(
        fixture.commit(
            ALICE, session, fixture.file(ALICE, "small", 0644), Scene.inline(small, 0, 9)));
    put(new PlacementGroup(chunk().pg(), 1, List.of(1, 2, 3)));
  }

  private Chunk chunk() {
    return fixture.store().get(Chunk.key(id)).orElseThrow();
  }

  private void put(Row row) {
    fixture.store().commit(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private List<FsckFinding> without(Integer... nodes) {
    FsckScan examination = new FsckScan(fixture.store(), Set.of(nodes));
    List<FsckFinding> findings = new ArrayList<>();
    while (!examination.isFinished()) {
      findings.addAll(examination.step(1));
    }
    return findings;
  }

  @Test
  void oneCopyIsEnoughAndEveryNameOfAFileWithoutOneIsTold() {
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("d/f"), at("again")));

    assertEquals(List.of(), without(1, 2, 4));
    assertEquals(
        List.of(AWAY, new FsckFinding("/demo/again", AWAY.description())), without(1, 2, 3));
  }

  @Test
  void aCopyThatIsOwedOrDamagedIsNone() {
    put(new MissingReplica(3, chunk().pg(), id));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", "2000 bytes are out of reach, on s1, s2")),
        without(1, 2));

    put(new MissingReplica(1, chunk().pg(), id, /* replace= */ true));
    put(new MissingReplica(2, chunk().pg(), id, /* replace= */ true));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", "of 2000 bytes no good copy is known")), without());
  }

  @Test
  void aNewMemberCountsWhenItHasFetchedTheChunk() {
    int pg = chunk().pg();
    List<Member> members =
        List.of(
            new Member(1, State.FULL, 1),
            new Member(2, State.FULL, 1),
            new Member(3, State.LEAVING, 2),
            new Member(4, State.BACKFILLING, 2));
    put(new PlacementGroup(pg, 2, 3, members));
    assertEquals(
        List.of(
            new FsckFinding(
                "/demo/d/f", "2000 bytes may still be on s3, being replaced: try to read them")),
        without(1, 2));
    assertEquals(List.of(AWAY), without(1, 2, 3));

    put(Sweep.begin(pg, 4, 2).withCursor(id));
    assertEquals(List.of(), without(1, 2, 3));
  }

  /// Fragment n lies on node n + 1.
  private Chunk.ShardSet code() {
    Chunk.ShardSet coded =
        new Chunk.ShardSet(new ErasureScheme(2, 2), new ChunkId(id.high(), 1_000), 0);
    put(chunk().withShards(coded, /* copies= */ false));
    for (int i = 0; i < 4; i++) {
      put(new PlacementGroup(10 + i, 1, List.of(1 + i)).in(10));
      ChunkId part = coded.shard(i);
      put(new Chunk(part, 1, 10 + i, 1, 1, 1_000, 0, 1, 0, Optional.empty(), Optional.of(id)));
    }

    return coded;
  }

  @Test
  void fragmentsDoAsLongAsEnoughOfThemAreThere() {
    code();

    assertEquals(List.of(), without(1, 4));
    assertEquals(List.of(AWAY), without(1, 2, 3));
  }

  @Test
  void copiesThatWaitForMissingFragmentsAreNamed() {
    put(new Garbage(id, chunk().pg(), 0, List.of(2, 4)));
    Chunk.ShardSet coded = code();
    String former =
        "former copies of 2000 bytes may still be on s2, s4: they go if the file is deleted";

    assertEquals(List.of(), without(1, 3));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", AWAY.description() + "; " + former)),
        without(1, 2, 3));

    for (int i = 0; i < 3; i++) {
      put(new MissingReplica(1 + i, 10 + i, coded.shard(i)));
    }
    assertEquals(List.of(new FsckFinding("/demo/d/f", former)), without());
  }

  @Test
  void filesUnderAnErasedKeyAreNamedThoughTheNamespaceHasAnotherOne() {
    Namespace demo = fixture.store().get(Namespace.key(1)).orElseThrow();
    adopt(demo.withKey(new byte[0], 1));
    adopt(demo.withKey(demo.wrappedKey(), 2));

    assertEquals(
        List.of(
            new FsckFinding("/demo/d/f", "the key of 2000 bytes was erased"),
            new FsckFinding("/demo/small", "the key of 9 bytes was erased")),
        without());
  }

  private void adopt(Namespace row) {
    ClusterIdentity cluster = fixture.store().get(ClusterIdentity.singletonKey()).orElseThrow();
    fixture.done(
        new ImportClusterMap(0, row.group(), cluster, 0, List.of(), List.of(), List.of(row)));
  }

  @Test
  void aRemovedFileIsNotToldByThePathThatItHad() {
    long number = fixture.stat("d/f").id().value();
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("d")));

    String subject = "removed file " + number + " of /demo (in the trash, or still open)";
    assertEquals(List.of(new FsckFinding(subject, AWAY.description())), without(1, 2, 3));
  }

  @Test
  void whatOnlyBackupsHoldIsSummedUp() {
    fixture.done(new ImportBackups(1, 9, List.of(new Backup(1, 0, 0, "", true))));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("d/f"), 0));

    assertEquals(
        List.of(new FsckFinding("what only backups hold", AWAY.description())), without(1, 2, 3));
  }
}
