package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.codec.LoggedRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.EffectCheck;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// One simulation run, with client sessions, a leader that can lose uncommitted batches, and two
/// followers.
final class Simulation {
  private static final List<Caller> CALLERS =
      List.of(
          MetadataFixture.ALICE, MetadataFixture.ALICE, MetadataFixture.BOB, MetadataFixture.ADMIN);

  /// Steps between full state checks. Checks are more frequent early in a run.
  private static final int CHECK_EVERY = 20;

  private static final int CHECK_LONG_RUNS_EVERY = 200;

  private final Random random;
  private final ModelTree model = new ModelTree();
  private final MetadataFixture fixture = new MetadataFixture();
  private final RandomCommands commands;
  private final List<Follower> followers = List.of(new Follower(), new Follower());
  private final Map<String, Client> clients = new HashMap<>();
  private final Set<ChunkId> deleted = new TreeSet<>();
  private final SimulatedBackups backups;
  private final SimulatedKeys keys;
  private final SimulatedCompaction compaction;
  private final SimulatedErasureCoding erasureCoding;
  private final SimulatedTiering tiering;
  private final SimulatedBatches batches;
  private final SimulatedLimits limits;
  private final SimulatedHistory history;
  private final OutcomeCoverage coverage = new OutcomeCoverage();
  private final RandomLeases leases = new RandomLeases(model.open);
  private FeedMirror mirror;
  private int steps;

  /// A session with its pending requests and some completed ones to retry.
  private static final class Client {
    final long session;
    final List<Submission> pending = new ArrayList<>();
    final List<Response> responses = new ArrayList<>();
    long number;

    Client(long session) {
      this.session = session;
    }
  }

  private record Response(Submission submission, Outcome outcome) {}

  /// A replica and the log entries that it has not applied yet.
  private static final class Follower {
    final MemoryStore store = new MemoryStore();
    final Queue<List<Change>> unapplied = new ArrayDeque<>();

    void catchUp() {
      while (!unapplied.isEmpty()) {
        store.commit(store.appliedIndex() + 1, unapplied.remove());
      }
    }
  }

  Simulation(long seed) {
    random = new Random(seed);
    tiering = new SimulatedTiering(new Random(seed), fixture, this::runAsService, deleted);
    backups = new SimulatedBackups(new Random(seed), tiering::holds);
    keys = new SimulatedKeys(new Random(seed), model.sessions);
    compaction = new SimulatedCompaction(new Random(seed), fixture, this::runAsService);
    erasureCoding = new SimulatedErasureCoding(new Random(seed), fixture, this::runAsService);
    history = new SimulatedHistory(new Random(~seed), fixture, model, compaction);
    batches = new SimulatedBatches(new Random(seed), fixture.store(), leases);
    limits = new SimulatedLimits(new Random(seed), fixture, model, new LeaderAdapter(), coverage);
    model.sessions.inlineBytes = random.nextInt(4) == 0 ? 0 : random.nextInt(1_500);
    fixture.setInlineThreshold(model.sessions.inlineBytes);
    setTrashEnabled(random.nextInt(3) != 0);
    if (seed % 2 == 0) {
      history.enableVersionPolicy();
    }
    commands = new RandomCommands(random, model, fixture);
    // The fixture has already committed its setup, so initialize the followers from its rows.
    List<Change> start = new ArrayList<>();
    fixture.store().rows().forEach(row -> start.add(new Change.Put(row)));
    followers.forEach(follower -> follower.store.commit(0, start));
    mirror = new FeedMirror(random, fixture.store());
  }

  private void setTrashEnabled(boolean enabled) {
    model.trash.enabled = enabled;
    fixture.runOk(NamespaceUpdates.trash(MetadataFixture.ADMIN, "demo", enabled ? 60 : 0));
  }

  /// Returns the kinds of tiering command that were submitted.
  Set<Class<?>> tieringCommands() {
    return tiering.submitted();
  }

  OutcomeCoverage coverage() {
    return coverage;
  }

  void step() {
    steps++;
    List<Submission> submissions = submissions();
    history.addCommands(submissions);
    keys.step(fixture.store(), this::runAsService);
    List<Outcome> outcomes = batches.execute(submissions, this::commit);
    if (outcomes.isEmpty()) {
      return; // the leader crashed before committing; clients retry
    }
    if (shouldRunExpensiveChecks()) {
      keys.check(fixture.store());
    }
    for (int i = 0; i < outcomes.size(); i++) {
      if (submissions.get(i).command() instanceof NamespaceCommand) {
        compare(submissions.get(i), outcomes.get(i));
        if (model.sessions.quotaExhausted && isRetry(outcomes.get(i))) {
          model.trash.onEviction(
              fixture.store().all(TrashedInode.class),
              submissions.subList(i + 1, outcomes.size()),
              outcomes.subList(i + 1, outcomes.size()));
        }
      } else {
        history.onCommitted(submissions.get(i).command(), outcomes.get(i));
      }
    }
    retryRandomRequests();
    maybePreallocate();
    runBackgroundTasks();
    advanceMirror();
    if (steps % (steps <= 400 ? CHECK_EVERY : CHECK_LONG_RUNS_EVERY) == 0) {
      StateCheck.check(fixture.store(), MetadataFixture.NAMESPACE, deleted);
      backups.check(fixture.store());
      tiering.check();
      model.locks.assertMatches(fixture.store());
      new TreeCheck(fixture.store(), compaction).assertMatches(model);
      history.check();
      mirror.assertMatches(fixture.store());
    }
  }

  /// Returns whether to check keys and encodings in this step, which costs as much as executing the
  /// commands.
  private boolean shouldRunExpensiveChecks() {
    return steps <= 1_000 || steps % 10 == 0;
  }

  /// Advances the feed mirror, and occasionally trims the feed or restarts the mirror.
  private void advanceMirror() {
    mirror.step(fixture.store());
    if (random.nextInt(40) == 0) {
      runAsService(new TrimFeed(MetadataFixture.NAMESPACE, mirror.cursor() - random.nextInt(10)));
    }
    if (random.nextInt(100) == 0) {
      mirror = new FeedMirror(random, fixture.store());
    }
  }

  void finish() {
    new PurgeCheck(fixture.store(), Math.max(50, steps / 20)).run();
    model.open.clear();
    // Each step is followed by a full state check, so use larger steps after a long run.
    int rows = Math.max(50, steps / 20);
    while (expire(
            new ExpireTrash(fixture.tick(), MetadataFixture.NAMESPACE, Long.MAX_VALUE, 2 * rows))
        == 1) {
      StateCheck.check(fixture.store(), MetadataFixture.NAMESPACE, deleted);
    }
    assertEquals(List.of(), fixture.store().all(TrashedInode.class));
    while (id(runAsService(new PurgeStep(fixture.tick(), rows, PurgeStep.Start.BEGINNING))) == 1) {
      StateCheck.check(fixture.store(), MetadataFixture.NAMESPACE, deleted);
    }
    backups.finish(fixture.store(), fixture.nowMillis()).forEach(this::runAsService);
    tiering.finish(this::confirmDeletions);
    StateCheck.check(fixture.store(), MetadataFixture.NAMESPACE, deleted);
    backups.check(fixture.store());
    assertEquals(List.of(), fixture.store().all(RetainedChunk.class));
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    model.locks.assertMatches(fixture.store());
    new TreeCheck(fixture.store(), compaction).assertMatches(model);
    history.check();
    mirror.assertMatches(fixture.store());
    history.deleteEverything(this::runAsService);
    StateCheck.check(fixture.store(), MetadataFixture.NAMESPACE, deleted);
    for (Follower follower : followers) {
      follower.catchUp();
      assertEquals(fixture.store().rows(), follower.store.rows());
    }
  }

  private void commit(Batch batch) {
    commit(batch.changes());
  }

  private void commit(List<Change> changes) {
    if (shouldRunExpensiveChecks()) {
      LoggedRows.assertRoundTrip(changes);
    }
    followers.forEach(follower -> follower.unapplied.add(changes));
    for (Change change : changes) {
      if (change instanceof Change.Delete(RowKey<?> key) && key.table() == Table.INLINE_BYTES) {
        ByteBuffer id = ByteBuffer.wrap(key.bytes());
        deleted.add(new ChunkId(id.getLong(), id.getLong()));
      }
    }
    fixture.store().commit(fixture.store().appliedIndex() + 1, changes);
    followers.stream().filter(f -> random.nextInt(3) == 0).forEach(Follower::catchUp);
  }

  private List<Submission> submissions() {
    commands.refresh();
    List<Submission> submissions = new ArrayList<>();
    for (int i = 1 + random.nextInt(8); i > 0; i--) {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      Client client = client(caller);
      NamespaceCommand command = commands.next(caller, client.session);
      if (EffectCheck.declaresNoFileChange(command)) {
        EffectCheck.check(command, new LeaderAdapter().dryRun(command));
      }
      client.number++;
      RequestKey key =
          new RequestKey(
              client.session,
              client.number,
              acknowledgedBelow(client),
              randomFencingToken(client.session));
      client.pending.add(new Submission(caller, Optional.of(key), command));
    }
    clients.values().forEach(client -> submissions.addAll(client.pending));
    return submissions;
  }

  /// Usually returns 0, and sometimes a current or expired fencing token of the session.
  private long randomFencingToken(long session) {
    List<Long> tokens = model.locks.issuedTokens(session);
    return tokens.isEmpty() || random.nextInt(6) != 0
        ? 0
        : tokens.get(random.nextInt(tokens.size()));
  }

  private static long acknowledgedBelow(Client client) {
    long below = client.number;
    for (Submission submission : client.pending) {
      below = Math.min(below, submission.request().orElseThrow().number());
    }
    for (Response response : client.responses) {
      below = Math.min(below, response.submission.request().orElseThrow().number());
    }
    return below;
  }

  private Client client(Caller caller) {
    return clients.computeIfAbsent(caller.principal(), name -> openSession(caller));
  }

  private Client openSession(Caller caller) {
    Batch batch = new Batch(fixture.store(), leases);
    Outcome outcome =
        batch.execute(
            new Submission(
                caller, Optional.empty(), new OpenSession(caller, fixture.nowMillis(), false)));
    commit(batch);
    return new Client(id(outcome));
  }

  private static boolean isRetry(Outcome outcome) {
    return ModelTree.errorOf(outcome).equals(Optional.of(ErrorCode.RETRY));
  }

  private void compare(Submission submission, Outcome actual) {
    NamespaceCommand command = (NamespaceCommand) submission.command();
    Client client = client(submission.caller());
    history.recordVersions();
    client.pending.remove(submission);
    if (isRetry(actual) && (keys.hasRotated() || model.sessions.quotaExhausted)) {
      // The key was wrapped before a rotation, or a large trash is being purged in steps to free
      // quota. A real server would retry.
      return;
    }
    client.responses.add(new Response(submission, actual));
    RequestKey key = submission.request().orElseThrow();
    boolean fenced =
        key.fencingToken() != 0 && !model.locks.isTokenValid(key.session(), key.fencingToken());
    Optional<ErrorCode> expected =
        fenced ? Optional.of(ErrorCode.LOCK_LOST) : model.execute(command, actual);
    Optional<ErrorCode> code = ModelTree.errorOf(actual);
    assertEquals(expected, code, () -> command + " returned " + actual);
    coverage.add(command, code);
  }

  /// P8: retries completed requests, which must return the same outcome and change nothing.
  private void retryRandomRequests() {
    for (Client client : clients.values()) {
      if (!client.responses.isEmpty() && random.nextInt(2) == 0) {
        Response response = client.responses.get(random.nextInt(client.responses.size()));
        Batch batch = new Batch(fixture.store(), leases);
        assertEquals(response.outcome, batch.execute(response.submission));
        assertEquals(List.of(), batch.changes());
      }
      while (client.responses.size() > 5) {
        client.responses.remove(random.nextInt(client.responses.size()));
      }
    }
  }

  /// Sometimes preallocates chunks and keys for files that will be created with initial data.
  private void maybePreallocate() {
    if (random.nextInt(3) != 0) {
      return;
    }
    Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
    long session = client(caller).session;
    AllocationRequest allocation = new AllocationRequest(session, 2, fixture.tick(), List.of(), 0);
    Command command =
        new AllocateChunks(
            caller, MetadataFixture.NAMESPACE, allocation, Collections.nCopies(2, fixture.key()));
    Batch batch = new Batch(fixture.store(), leases);
    Outcome outcome = batch.execute(new Submission(caller, Optional.empty(), command));
    commit(batch);
    model.sessions.preallocate(session, (Outcome.Done) outcome);
  }

  private long expire(ExpireTrash command) {
    long more = id(runAsService(command));
    model.trash.expire(command);
    return more;
  }

  private void runBackgroundTasks() {
    leases.openAndClose(model, random);
    if (random.nextInt(10) == 0) {
      expire(new RandomTrash(random, model.trash).expiry(fixture.tick()));
    }
    ModelQuotas.maybeToggleInodeQuota(random, model.sessions, this::runAsService);
    limits.step();
    compaction.step();
    erasureCoding.step();
    tiering.step();
    backups.read(fixture.store());
    backups.next(fixture.store(), fixture.nowMillis()).ifPresent(this::runAsService);
    if (random.nextInt(4) == 0) {
      runAsService(
          new PurgeStep(
              fixture.tick(), 16 + random.nextInt(30), randomPurgeStart(fixture.store())));
    }
    if (random.nextInt(5) == 0) {
      confirmDeletions();
    }
    if (random.nextInt(60) == 0) {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      Client client = client(caller);
      while (id(runAsService(new EndSession(Caller.SERVICE, client.session, fixture.nowMillis())))
          == 1) {
        // Locks are released first, which can take several steps.
      }
      model.sessions.end(client.session);
      model.locks.endSession(client.session);
      clients.remove(caller.principal());
    }
  }

  private void confirmDeletions() {
    for (Garbage garbage : fixture.store().all(Garbage.class)) {
      int node = garbage.nodes().get(0);
      runAsService(
          new ConfirmTasks(node, List.of(new Replica(garbage.pg(), garbage.chunk())), List.of()));
      if (garbage.nodes().size() == 1) {
        deleted.add(garbage.chunk());
      }
    }
  }

  private Outcome runAsService(Command command) {
    Batch batch = new Batch(fixture.store(), leases);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    commit(batch);
    history.recordVersions();
    return outcome;
  }

  /// Adapts this run for [SimulatedLimits].
  private final class LeaderAdapter implements SimulatedLimits.Leader {
    @Override
    public NamespaceCommand randomCommand() {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      commands.refresh();
      return commands.next(caller, client(caller).session);
    }

    @Override
    public List<Change> dryRun(Command command) {
      Batch batch = new Batch(fixture.store(), leases);
      batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
      return batch.changes();
    }

    @Override
    public Outcome execute(Command command) {
      return runAsService(command);
    }

    @Override
    public void put(Row row) {
      runAsService(state -> {
        state.put(row);
        return Outcome.done();
      });
    }
  }

  private static long id(Outcome outcome) {
    return ((Outcome.Done) outcome).ids().get(0);
  }

  private PurgeStep.Start randomPurgeStart(MemoryStore store) {
    List<DetachedInode> detached = store.all(DetachedInode.class);
    if (detached.isEmpty() || random.nextBoolean()) {
      return PurgeStep.Start.BEGINNING;
    }
    DetachedInode row = detached.get(random.nextInt(detached.size()));
    List<Dentry> entries = store.scan(Dentry.of(row.namespace(), row.inode()), 100);
    return new PurgeStep.Start(
        row.sequence(),
        entries.isEmpty() || random.nextBoolean()
            ? Optional.empty()
            : Optional.of(entries.get(random.nextInt(entries.size())).name()));
  }
}
