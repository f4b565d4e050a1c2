package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.CreateUnnamedFile;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExactAttributes;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.ExpireStagedFile;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.staging.CheckpointStagedFile;
import io.skerry.metadata.command.staging.DiscardStagedFile;
import io.skerry.metadata.command.staging.ExtendStagedFile;
import io.skerry.metadata.command.staging.PublishStagedFile;
import io.skerry.metadata.command.staging.ReplaceWithStagedFile;
import io.skerry.metadata.command.staging.StageFile;
import io.skerry.metadata.command.staging.StagedTarget;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.inode.ContentReplacement;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.Precondition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the lifetime of staged files and checks the state invariants after every request.
class StagedFilesTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final Set<Long> leased = new HashSet<>();
  private long requests;

  /// One attempt to upload a file, in its own session.
  private final class Upload {
    final Caller caller;
    final String path;
    final long session;
    final long key;
    StagedTarget target;
    long size;

    Upload(Caller caller, String path, String tag, boolean resume) {
      this.caller = caller;
      this.path = path;
      session = fixture.openSession(caller);
      List<Long> ids = done(submit(stage(caller, session, path, tag, resume)));
      var destination =
          new StagedInode.Destination(
              NAMESPACE, new InodeId(ids.get(3)), caller.uid(), at(path).names().getLast());
      target = new StagedTarget(caller, destination, new InodeId(ids.get(0)), ids.get(4));
      key = ids.get(1);
      size = fixture.store().get(Inode.key(NAMESPACE, target.inode())).orElseThrow().size();
      leased.add(ids.get(0));
    }

    /// Creates a file without a name in the directory of `path`.
    Upload(Caller caller, String path) {
      this.caller = caller;
      this.path = path;
      session = fixture.openSession(caller);
      var empty =
          new CreateFile.Empty(fixture.key(), new AllocationRequest(session, 0, 0, List.of(), 0));
      List<Long> ids =
          done(
              submit(
                  new CreateUnnamedFile(fixture.tick(), caller, at(path), Mode.of(0644), empty)));
      Inode file = fixture.store().get(Inode.key(NAMESPACE, new InodeId(ids.get(0)))).orElseThrow();
      var destination = StagedInode.Destination.unnamed(NAMESPACE, new InodeId(file.parent()));
      target = new StagedTarget(caller, destination, file.id(), file.version());
      key = ids.get(1);
      leased.add(ids.get(0));
    }

    Outcome link(Caller linker, String name) {
      var file = new FileTarget(NAMESPACE, target.inode(), List.of());
      return submit(new MakeLink(fixture.tick(), linker, file, at(name)));
    }

    Outcome submit(Command command) {
      requests++;
      Outcome outcome =
          fixture.submit(
              new Submission(
                  caller, Optional.of(new RequestKey(session, requests, requests, 0)), command));
      StateCheck.check(fixture.store(), NAMESPACE, Set.of());
      return outcome;
    }

    Outcome write(int bytes) {
      ChunkId id = fixture.allocateChunks(caller, session, 1).getFirst();
      return grow(
          bytes,
          new CommitFile(
              fixture.tick(),
              caller,
              session,
              NAMESPACE,
              target.inode(),
              key,
              List.of(fixture.writtenChunk(session, id, size, bytes, 3)),
              CommitFile.WriteMode.OVERWRITE,
              CommitFile.Attributes.NONE,
              target.version()));
    }

    Outcome skip(int bytes) {
      return grow(bytes, new CheckpointStagedFile(fixture.tick(), target, size + bytes));
    }

    Outcome append(String source) {
      Inode file = fixture.stat(source);
      var from = new ExtendStagedFile.Source(at(source), 0, file.version());
      var range = new ExtendStagedFile.Range(size, 0, file.size());
      return grow(
          file.size(), new ExtendStagedFile(fixture.tick(), caller, target, from, List.of(range)));
    }

    Outcome grow(long bytes, Command command) {
      Outcome outcome = submit(command);
      if (outcome instanceof Outcome.Done done) {
        size += bytes;
        target =
            new StagedTarget(
                target.caller(), target.destination(), target.inode(), done.ids().get(1));
      }
      return outcome;
    }

    Outcome publish() {
      Outcome outcome =
          submit(
              new PublishStagedFile(
                  fixture.tick(), caller, target, at(path), ExactAttributes.ofMode(0600), true));
      if (outcome instanceof Outcome.Done) {
        assertEquals(size, fixture.stat(path).size());
        assertEquals(target.inode(), fixture.stat(path).id());
      }
      return outcome;
    }

    Outcome replace(Inode expected, OptionalLong mtime) {
      var condition = new Precondition(expected.id(), expected.version(), OptionalLong.empty());
      return submit(
          new ReplaceWithStagedFile(
              fixture.tick(),
              caller,
              target,
              at(path),
              condition,
              mtime,
              OptionalInt.empty(),
              Optional.empty(),
              Restrictions.NONE,
              false));
    }

    Outcome replace() {
      Outcome outcome =
          replace(fixture.stat(fixture.exists(path) ? path : "d"), OptionalLong.empty());
      if (outcome instanceof Outcome.Done) {
        assertEquals(size, fixture.stat(path).size());
      }
      return outcome;
    }

    void close() {
      leased.remove(target.inode().value());
    }

    boolean isStaged() {
      return fixture.store().get(target.destination().key(target.inode())).isPresent();
    }
  }

  @BeforeEach
  void createDirectories() {
    fixture.setLeases(new RandomLeases(leased));
    fixture.mkdir(ALICE, "d", 0777);
    fixture.mkdir(ALICE, "q", 0777);
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("q"), new Namespace.Quota(1_000, 0)));
  }

  private StageFile stage(Caller caller, long session, String path, String tag, boolean resume) {
    return new StageFile(
        fixture.tick(),
        caller,
        at(path),
        tag,
        resume,
        fixture.key(),
        new AllocationRequest(session, 0, 0, List.of(), 0));
  }

  private static List<Long> done(Outcome outcome) {
    return assertInstanceOf(Outcome.Done.class, outcome, outcome::toString).ids();
  }

  private static void assertFails(ErrorCode code, Outcome outcome) {
    assertEquals(Optional.of(code), ModelTree.errorOf(outcome));
  }

  private void expire(long cutoffNanos) {
    for (StagedInode row : fixture.store().all(StagedInode.class)) {
      fixture.runOk(new ExpireStagedFile(fixture.tick(), row.key(), cutoffNanos));
    }
  }

  @Test
  void unnamedFileLastsWhileItIsOpenOrUntilItIsLinked() {
    Upload closed = new Upload(ALICE, "d/f");
    Upload linked = new Upload(ALICE, "d/f");
    done(linked.write(10));
    expire(Long.MAX_VALUE);
    assertFalse(fixture.exists("d/f"));
    assertFails(ErrorCode.PERMISSION_DENIED, linked.link(BOB, "d/stolen"));
    done(linked.link(ALICE, "d/g"));

    closed.close();
    linked.close();
    expire(Long.MIN_VALUE);
    assertFails(ErrorCode.STALE, closed.link(ALICE, "d/late"));
    assertEquals(10, fixture.stat("d/g").size());
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("d/g")));
    assertInstanceOf(Outcome.Rejected.class, linked.link(ALICE, "d/again"));
  }

  @Test
  void unnamedFileWhoseKeyWasErasedGetsNoName() {
    Upload file = new Upload(ALICE, "d/f");
    done(file.write(10));
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    List<Namespace> erased = List.of(map.namespaces().getFirst().withKey(new byte[0], 1));
    fixture.runOk(new ImportClusterMap(5, 1, map.cluster(), 0, List.of(), List.of(), erased));
    assertFails(ErrorCode.KEY_DESTROYED, file.link(ALICE, "d/g"));
  }

  @Test
  void unnamedFileCountsTowardTheQuotaOfItsDirectory() {
    Upload inside = new Upload(ALICE, "q/f");
    Upload outside = new Upload(ALICE, "d/f");
    done(inside.write(600));
    done(outside.write(600));
    assertFails(ErrorCode.QUOTA_EXCEEDED, inside.write(600));
    assertFails(ErrorCode.QUOTA_EXCEEDED, outside.link(ALICE, "q/g"));

    inside.close();
    done(outside.link(ALICE, "q/g"));
    assertFalse(inside.isStaged());
  }

  @Test
  void resumesOnlyWithTheSameUserAndTag() {
    Upload first = new Upload(ALICE, "d/f", "t", false);
    done(first.write(10));
    assertEquals(0, new Upload(BOB, "d/f", "t", true).size);
    assertEquals(0, new Upload(ALICE, "d/f", "other", true).size);
    assertEquals(10, new Upload(ALICE, "d/f", "t", true).size);
    assertFails(ErrorCode.VERSION_CONFLICT, first.publish());
    first.close();
    assertEquals(0, new Upload(ALICE, "d/f", "t", false).size);
    assertFalse(first.isStaged());
  }

  @Test
  void checksPermissions() {
    fixture.mkdir(ALICE, "private", 0755);
    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, stage(BOB, fixture.openSession(BOB), "private/f", "", false));
    fixture.mkdir(ALICE, "sticky", 01777);
    Upload upload = new Upload(BOB, "sticky/f", "", false);
    fixture.createFile(ALICE, "sticky/f", 0600);
    assertFails(ErrorCode.PERMISSION_DENIED, upload.append("sticky/f"));
    assertFails(ErrorCode.NOT_PERMITTED, upload.publish());
  }

  @Test
  void leavesItsDirectoryUnchangedAndRemovable() {
    Inode before = fixture.stat("q");
    Upload upload = new Upload(ALICE, "q/f", "t", false);
    done(upload.write(10));
    assertEquals(before, fixture.stat("q"));
    fixture.runOk(new RemoveDirectory(fixture.tick(), ALICE, at("q")));
    fixture.mkdir(ALICE, "q", 0777);
    assertFails(ErrorCode.STALE, upload.publish());
  }

  @Test
  void expiresByAgeOrWithTheSession() {
    Upload tagged = new Upload(ALICE, "d/a", "t", false);
    Upload untagged = new Upload(ALICE, "d/b", "", false);
    long beforeWrite = fixture.tick();
    expire(Long.MAX_VALUE);
    done(tagged.write(10));
    assertTrue(untagged.isStaged());
    fixture.runOk(new EndSession(ALICE, tagged.session, fixture.nowMillis()));
    fixture.runOk(new EndSession(ALICE, untagged.session, fixture.nowMillis()));
    expire(beforeWrite);
    assertTrue(tagged.isStaged());
    assertFalse(untagged.isStaged());
    expire(fixture.tick());
    assertFalse(tagged.isStaged());
  }

  @Test
  void quotaEvictsOnlyAbandonedFilesThatCountTowardIt() {
    Upload outside = new Upload(ALICE, "d/a", "t", false);
    outside.close();
    Upload first = new Upload(ALICE, "q/a", "t", false);
    done(first.write(700));
    Upload second = new Upload(BOB, "q/b", "t", false);
    assertFails(ErrorCode.QUOTA_EXCEEDED, second.write(700));
    first.close();
    done(second.write(700));
    assertFalse(first.isStaged());
    assertTrue(outside.isStaged());
  }

  @Test
  void repeatedUploadNeedsNoQuotaForTheKilledOne() {
    fixture.runOk(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(1_000, 0)));
    Upload killed = new Upload(ALICE, "d/f", "t", false);
    done(killed.write(700));
    done(new Upload(ALICE, "d/f", "t", false).write(700));
    assertFails(ErrorCode.STALE, killed.publish());
  }

  @Test
  void batchedCreationEvictsToo() {
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("q"), new Namespace.Quota(0, 2)));
    Upload abandoned = new Upload(ALICE, "q/a", "t", false);
    abandoned.close();
    ClientCommand mkdir = new MakeDirectory(fixture.tick(), ALICE, at("q/b"), Mode.of(0755));
    abandoned.submit(new CommandSequence(NAMESPACE, List.of(mkdir)));
    assertTrue(fixture.exists("q/b"));
    assertFalse(abandoned.isStaged());
  }

  @Test
  void resumesBeforeRangesThatNoCheckpointCovers() {
    createFragmented("d/source", 5);
    Upload first = new Upload(ALICE, "d/f", "t", true);
    done(first.write(10));
    done(first.append("d/source"));
    done(first.write(10));
    Upload second = new Upload(ALICE, "d/f", "t", true);
    assertEquals(10, second.size);
    done(second.append("d/source"));
    done(second.skip(0));
    done(second.write(1));
    assertEquals(16, new Upload(ALICE, "d/f", "t", true).size);
    assertTrue(fixture.stat("d/source").extras().keyExposed());
  }

  /// Creates a file of one-byte extents that everybody may write.
  private void createFragmented(String path, int extents) {
    Inode file = fixture.createFile(ALICE, path, 0666);
    long session = fixture.openSession(ALICE);
    for (int start = 0; start < extents; start += 2_000) {
      int count = Math.min(2_000, extents - start);
      List<NewChunk.ExtentMapping> mappings = new ArrayList<>();
      for (int i = 1; i < count; i++) {
        mappings.add(new NewChunk.ExtentMapping(i, (long) start + i));
      }
      ChunkId id = fixture.allocateChunks(ALICE, session, 1).getFirst();
      NewChunk chunk = fixture.writtenChunk(session, id, start, count, 3).withMappings(mappings);
      fixture.runOk(fixture.commit(ALICE, session, file, chunk));
    }
  }

  private static ExactAttributes setuidWithAclAndXattr() {
    return new ExactAttributes(
        04660,
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Map.of("user.a", new byte[1]),
        List.of(
            new Acl.Entry(Acl.Tag.OWNER, 0, 6),
            new Acl.Entry(Acl.Tag.USER, BOB.uid(), 6),
            new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 0),
            new Acl.Entry(Acl.Tag.MASK, 0, 6),
            new Acl.Entry(Acl.Tag.OTHER, 0, 0)),
        List.of(),
        /* inherit= */ false,
        /* replaceXattrs= */ false,
        /* fromUmask= */ false,
        Optional.empty(),
        OptionalInt.empty());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, ContentReplacement.MAX_EXTENTS - 1, ContentReplacement.MAX_EXTENTS})
  void replacementKeepsAttributesAndLinksAndFencesWriters(int extents) {
    fixture.mkdir(ALICE, "ro", 0755);
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("ro"), new Namespace.Quota(100_000, 0)));
    createFragmented("ro/f", extents);
    fixture.runOk(
        new SetExactAttributes(fixture.tick(), ALICE, at("ro/f"), setuidWithAclAndXattr()));
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("ro/f"), at("ro/link")));
    Inode before = fixture.stat("ro/f");
    Upload upload = new Upload(BOB, "ro/link", "", false);
    done(upload.write(7));
    done(upload.replace());

    Inode after = fixture.stat("ro/f");
    boolean inPlace = extents < ContentReplacement.MAX_EXTENTS;
    assertEquals(after, fixture.stat("ro/link"));
    assertEquals(inPlace ? before.id() : upload.target.inode(), after.id());
    assertEquals(new Inode.Ownership(ALICE.uid(), ALICE.gid(), 0660), after.ownership());
    assertEquals(before.extras().acl(), after.extras().acl());
    assertTrue(
        fixture.store().get(ExtendedAttribute.key(NAMESPACE, after.id(), "user.a")).isPresent());
    long session = fixture.openSession(ALICE);
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).getFirst();
    fixture.assertRejected(
        inPlace ? ErrorCode.VERSION_CONFLICT : ErrorCode.STALE,
        fixture.commit(ALICE, session, before, fixture.writtenChunk(session, id, 0, 1, 3)));
  }

  @Test
  void replacementChecksPermissionsAtTheCommit() {
    fixture.mkdir(ALICE, "ro", 0755);
    Inode file = fixture.createFile(ALICE, "ro/f", 0666);
    Upload upload = new Upload(BOB, "ro/f", "", false);
    assertFails(ErrorCode.PERMISSION_DENIED, upload.publish());
    assertFails(ErrorCode.NOT_PERMITTED, upload.replace(file, OptionalLong.of(5)));
    fixture.runOk(
        new SetExactAttributes(fixture.tick(), ALICE, at("ro/f"), ExactAttributes.ofMode(0644)));
    assertFails(ErrorCode.PERMISSION_DENIED, upload.replace());
    done(new Upload(ALICE, "ro/f", "", false).replace(file, OptionalLong.of(5)));
    assertEquals(5, fixture.stat("ro/f").times().mtimeNanos());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void randomUploadsPreserveInvariantsAndTheFeed(long seed) {
    Random random = new Random(seed);
    FeedMirror mirror = new FeedMirror(random, fixture.store());
    fixture.createFile(ALICE, "d/0", 0644);
    List<Upload> uploads = new ArrayList<>(List.of(new Upload(ALICE, "d/0", "", false)));
    for (int step = 0; step < 300; step++) {
      Upload upload = uploads.reversed().get(random.nextInt(Math.min(4, uploads.size())));
      String path = (random.nextBoolean() ? "d/" : "q/") + random.nextInt(2);
      switch (random.nextInt(14)) {
        case 0, 1, 2 ->
            uploads.add(
                new Upload(
                    random.nextInt(4) == 0 ? BOB : ALICE,
                    path,
                    "t".repeat(random.nextInt(2)),
                    random.nextBoolean()));
        case 3 -> upload.skip(random.nextInt(100));
        case 4 -> upload.append("d/0");
        case 5 -> upload.publish();
        case 6 -> upload.close();
        case 7 -> upload.submit(new DiscardStagedFile(fixture.tick(), upload.target));
        case 8 -> expire(0);
        case 9, 10 -> upload.replace();
        default -> upload.write(1 + random.nextInt(400));
      }
      mirror.step(fixture.store());
    }
    new PurgeCheck(fixture.store(), 2).run();
    leased.clear();
    expire(Long.MAX_VALUE);
    assertEquals(List.of(), fixture.store().all(StagedInode.class));
    StateCheck.check(fixture.store(), NAMESPACE, Set.of());
    mirror.assertMatches(fixture.store());
  }
}
