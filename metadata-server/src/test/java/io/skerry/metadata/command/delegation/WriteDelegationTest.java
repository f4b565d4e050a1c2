package io.skerry.metadata.command.delegation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.backup.RestoredRows;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.deletion.DeleteNamespace;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.keys.AdvanceReencryption;
import io.skerry.metadata.command.keys.StartReencryption;
import io.skerry.metadata.command.quota.ReserveChunks;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.ExpireSession;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.WriteConflictException;
import io.skerry.metadata.state.WriteDelegationId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WriteDelegationTest {
  private static final long CLIENT = 7;
  private static final int COUNT = 100;
  private static final AllocationRequest NO_CHUNKS = new AllocationRequest(0, 0, 0, List.of(), 0);

  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);
  private final WriteDelegationId held =
      new WriteDelegationId(
          NAMESPACE, session, fixture.runOk(acquire(ALICE, session)).ids().getFirst());

  @BeforeEach
  void createTopDirectory() {
    fixture.runOk(mkdir(0, "d"));
  }

  private static ClientCommand acquire(Caller caller, long owner) {
    return new ReserveInodes(caller, new WriteDelegationId(NAMESPACE, owner, 0), CLIENT, COUNT);
  }

  private DelegatedCommand mkdir(int offset, String path) {
    return new DelegatedCommand(
        held, held.id() + offset, new MakeDirectory(1, ALICE, at(path), Mode.of(0777)));
  }

  private ClientCommand create(int offset, String path) {
    return create(offset, fixture.create(ALICE, path, 0, NO_CHUNKS));
  }

  private ClientCommand create(int offset, CreateFile file) {
    return new DelegatedCommand(
        held,
        held.id() + offset,
        new CreateEntry(1, ALICE, file, Optional.empty(), Optional.empty()));
  }

  private ClientCommand edit(Caller caller, String path) {
    return new DelegatedCommand(held, 0, new OpenForWrite(1, caller, at(path), KEY, NO_CHUNKS));
  }

  private Outcome submit(Caller caller, long sender, ClientCommand command) {
    return fixture.submit(
        new Submission(
            caller,
            Optional.of(new RequestKey(sender, 1, 1, 0).inNamespace(NAMESPACE, 0)),
            command));
  }

  private Outcome fromOtherClient(ClientCommand command) {
    return submit(ADMIN, fixture.openSession(ADMIN), command);
  }

  private void assertConflicts(ClientCommand command) {
    assertEquals(
        Set.of(held),
        assertThrows(WriteConflictException.class, () -> fromOtherClient(command)).delegations());
  }

  @Test
  void inodeIdMustBeReservedAndNeverUsed() {
    fixture.runOk(create(COUNT - 1, "d/f"));
    fixture.runOk(new DeleteTree(1, ALICE, at("d/f"), /* skipTrash= */ true));

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, create(COUNT - 1, "d/f"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, create(COUNT, "d/f"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, create(-1, "d/f"));
  }

  @Test
  void delegationGrantsNothingOnOtherEntriesOrToOtherUsers() {
    fixture.runOk(create(1, "d/f"));
    fixture.createFile(ALICE, "d/ordinary", 0);
    var stolen = new WriteDelegationId(NAMESPACE, fixture.openSession(BOB), held.id());

    fixture.runOk(edit(ALICE, "d/f"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, edit(BOB, "d/f"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, edit(ALICE, "d/ordinary"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, create(2, "outside"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new EndWriteDelegation(BOB, held));
    fixture.assertRejected(ErrorCode.LOCK_LOST, new ReserveInodes(BOB, stolen, CLIENT, 1));
  }

  @Test
  void acknowledgedTimesAreStoredButLimitedToAWindow() {
    long now = Duration.ofDays(1).toNanos();
    var file = fixture.create(ALICE, "d/f", 0, NO_CHUNKS);
    var times = new AcknowledgedTimes(now - 5, now - 7).near(now);
    var entry = new CreateEntry(now, ALICE, file, Optional.empty(), Optional.empty());
    fixture.runOk(new DelegatedCommand(held, held.id() + 1, entry, Optional.of(times)));

    assertEquals(now - 5, fixture.stat("d/f").times().ctimeNanos());
    assertEquals(new Inode.Times(1, now - 7, now - 7), fixture.stat("d").times());
    assertEquals(
        new AcknowledgedTimes(
            now - Duration.ofHours(1).toNanos(), now + Duration.ofSeconds(30).toNanos()),
        new AcknowledgedTimes(0, Long.MAX_VALUE).near(now));
  }

  @Test
  void delegationsAndRangesAreBounded() {
    for (int i = 1; i < ReserveInodes.MAX_RANGES; i++) {
      fixture.runOk(new ReserveInodes(ALICE, held, CLIENT, 1));
    }
    for (int i = 1; i < ReserveInodes.MAX_PER_PRINCIPAL; i++) {
      fixture.runOk(acquire(ALICE, session));
    }

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, new ReserveInodes(ALICE, held, CLIENT, -1));
    fixture.assertRejected(ErrorCode.TOO_MANY_LOCKS, new ReserveInodes(ALICE, held, CLIENT, 1));
    fixture.assertRejected(ErrorCode.TOO_MANY_LOCKS, acquire(ALICE, fixture.openSession(ALICE)));
    fixture.runOk(acquire(BOB, fixture.openSession(BOB)));
  }

  @Test
  void ancestorsFollowTheHoldersRenames() {
    List.of("inner", "outer", "unrelated").forEach(it -> fixture.mkdir(ALICE, it, 0777));
    fixture.runOk(new Rename(1, ALICE, at("d"), at("inner/d"), Rename.RenameMode.REPLACE));
    fixture.runOk(new Rename(1, ALICE, at("inner"), at("outer/inner"), Rename.RenameMode.REPLACE));

    assertConflicts(new DeleteTree(1, ADMIN, at("outer")));
    assertInstanceOf(
        Outcome.Done.class, fromOtherClient(new DeleteTree(1, ADMIN, at("unrelated"))));
  }

  /// Flushes reserve chunks, so two of them could otherwise wait for each other.
  @Test
  void reservationDoesNotConflict() {
    long other = fixture.openSession(ADMIN);
    var chunk = fixture.allocateChunks(ADMIN, other, 1).getFirst();
    var upload = new ReserveChunks.Upload(chunk, 1, Optional.of(at("d/f")), 0);
    var reserve = new ReserveChunks(1, ADMIN, other, NAMESPACE, List.of(upload), _ -> false);

    assertInstanceOf(Outcome.Done.class, submit(ADMIN, other, reserve));
  }

  @Test
  void ancestorsBeyondTheLimitStillConflict() {
    for (int i = 1; i <= WriteDelegation.MAX_ANCESTORS; i++) {
      fixture.mkdir(ALICE, "p" + i, 0777);
      fixture.runOk(mkdir(i, "p" + i + "/d"));
    }

    assertConflicts(new DeleteTree(1, ADMIN, at("p" + WriteDelegation.MAX_ANCESTORS)));
  }

  @Test
  void rejectionsSequencesAndNamespaceDeletionConflict() {
    ClientCommand missing = new Unlink(1, ADMIN, at("d/missing"));
    assertConflicts(missing);
    assertConflicts(new CommandSequence(NAMESPACE, List.of(missing)));
    assertThrows(
        WriteConflictException.class,
        () -> fixture.run(new DeleteNamespace(1, ADMIN, NAMESPACE, /* recursive= */ true)));
  }

  @Test
  void sequenceStopsAtAFileThatMustBeUploadedAgain() {
    NewChunk chunk =
        fixture.writtenChunk(
            session, fixture.allocateChunks(ALICE, session, 1).getFirst(), 0, 9, 1);
    long key = fixture.allocateFileKeys(ALICE, session, 1).getFirst();
    var content =
        new CreateFile.Content(
            session, key, List.of(chunk), OptionalLong.empty(), /* keepOpen= */ false);
    ClientCommand first = create(1, new CreateFile(1, ALICE, at("d/f"), Mode.of(0), content));

    Outcome outcome =
        submit(ALICE, session, new CommandSequence(NAMESPACE, List.of(first, create(2, "d/g"))));

    assertEquals(
        List.of((long) -ErrorCode.NOT_ENOUGH_REPLICAS.number()), ((Outcome.Done) outcome).ids());
    fixture.runOk(create(1, "d/f"));
  }

  @Test
  void changeFeedReportsAReservedInodeAsCreated() throws RejectedException {
    var page = new FollowFeed(ADMIN, NAMESPACE, InodeId.ROOT, 0, 10).execute(fixture.store());

    assertEquals(List.of("CREATED"), page.events().stream().map(it -> it.kind().name()).toList());
  }

  @Test
  void reencryptionFindsAFileCreatedBehindItsScan() {
    long key = fixture.allocateFileKeys(ALICE, session, 1).getFirst();
    fixture.runOk(new StartReencryption(1, ADMIN, NAMESPACE, 1));
    fixture.runOk(new AdvanceReencryption(NAMESPACE, List.of(), () -> KEY));
    var content =
        new CreateFile.Content(
            session, key, List.of(), OptionalLong.empty(), /* keepOpen= */ false);

    fixture.runOk(create(1, new CreateFile(1, ALICE, at("d/f"), Mode.of(0), content)));

    assertTrue(
        fixture
            .store()
            .get(PendingReencryption.key(NAMESPACE, fixture.stat("d/f").id()))
            .isPresent());
  }

  @Test
  void rowsSurviveLeaseExpiryButNotTheSessionOrARestore() {
    fixture.runOk(new ExpireSession(session));
    List<Row> rows =
        List.of(
            fixture.store().all(WriteDelegations.class).getFirst(),
            fixture.store().all(UsedInodes.class).getFirst());

    fixture.runOk(new EndSession(ALICE, session, 0));

    for (Row row : rows) {
      assertEquals(Optional.empty(), fixture.store().get(row.key()));
      assertEquals(Optional.empty(), new RestoredRows(1, 1, 1).transform(row));
    }
    fixture.assertRejected(ErrorCode.LOCK_LOST, create(1, "d/f"));
  }

  @Test
  void fsckFindsOrphanedRows() {
    fixture.runOk(state -> {
      state.delete(Session.key(session));
      state.put(UsedInodes.emptyPage(NAMESPACE, held.id() + 1, 1));
      return Outcome.done();
    });

    assertEquals(2, new FsckScan(fixture.store()).step(Integer.MAX_VALUE).size());
  }
}
