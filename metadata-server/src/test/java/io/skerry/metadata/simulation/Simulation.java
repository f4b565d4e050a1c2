package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.codec.LoggedRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.TrashedInode;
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

/// One run of the simulation: callers with sessions, a leader that loses batches, two followers.
final class Simulation {
  private static final List<Caller> CALLERS =
      List.of(Scene.ALICE, Scene.ALICE, Scene.BOB, Scene.ADMIN);

  /// Steps between looks at every row: more often while the tree is young.
  private static final int CHECK_EVERY = 20;

  private static final int CHECK_LONG_RUNS_EVERY = 200;

  private final Random random;
  private final ModelTree model = new ModelTree();
  private final Scene fixture = new Scene();
  private final RandomCommands commands;
  private final List<Follower> followers = List.of(new Follower(), new Follower());
  private final Map<String, Client> clients = new HashMap<>();
  private final Set<ChunkId> deleted = new TreeSet<>();
  private final SimulatedBackups backups;
  private final SimulatedKeys keys;
  private final SimulatedCompaction compaction;
  private final SimulatedCoding coding;
  private final SimulatedBatches batches;
  private final SimulatedLimits limits;
  private final Tally tally = new Tally();
  private final RandomHolds holds = new RandomHolds(model.open);
  private FeedMirror mirror;
  private int steps;

  /// A caller with its session, its requests without answer, and some answers to ask for again.
  private static final class Client {
    final long session;
    final List<Submission> open = new ArrayList<>();
    final List<Answer> responses = new ArrayList<>();
    long number;

    Client(long session) {
      this.session = session;
    }
  }

  private record Answer(Submission submission, Outcome outcome) {}

  /// A replica, and the entries of the log that it has not applied yet.
  private static final class Follower {
    final MemoryStore store = new MemoryStore();
    final Queue<List<Change>> behind = new ArrayDeque<>();

    void catchUp() {
      while (!behind.isEmpty()) {
        store.commit(store.appliedIndex() + 1, behind.remove());
      }
    }
  }

  Simulation(long seed) {
    random = new Random(seed);
    backups = new SimulatedBackups(new Random(seed));
    keys = new SimulatedKeys(new Random(seed), model.sessions);
    compaction = new SimulatedCompaction(new Random(seed), fixture, this::service);
    coding = new SimulatedCoding(new Random(seed), fixture, this::service);
    batches = new SimulatedBatches(new Random(seed), fixture.store(), holds);
    limits = new SimulatedLimits(new Random(seed), fixture, model, new Leading(), tally);
    model.sessions.inlineBytes = random.nextInt(4) == 0 ? 0 : random.nextInt(1_500);
    fixture.keepInline(model.sessions.inlineBytes);
    keepTrash(random.nextInt(3) != 0);
    commands = new RandomCommands(random, model, fixture);
    // The scene has committed by itself; followers start from its rows.
    List<Change> start = new ArrayList<>();
    fixture.store().rows().forEach(row -> start.add(new Change.Put(row)));
    followers.forEach(follower -> follower.store.commit(0, start));
    mirror = new FeedMirror(random, fixture.store());
  }

  /// What is removed can be brought back from now on, or not.
  private void keepTrash(boolean kept) {
    model.trash.kept = kept;
    fixture.done(NamespaceUpdates.trash(Scene.ADMIN, "demo", kept ? 60 : 0));
  }

  Tally tally() {
    return tally;
  }

  void step() {
    steps++;
    List<Submission> submissions = submissions();
    keys.keepHouse(fixture.store(), this::service);
    List<Outcome> outcomes = batches.execute(submissions, this::commit);
    if (outcomes.isEmpty()) {
      return; // the leader has died before it committed anything; everybody asks again
    }
    if (thorough()) {
      keys.check(fixture.store());
    }
    for (int i = 0; i < outcomes.size(); i++) {
      compare(submissions.get(i), outcomes.get(i));
    }
    repeatSomething();
    prepareSomething();
    keepHouse();
    follow();
    if (steps % (steps <= 400 ? CHECK_EVERY : CHECK_LONG_RUNS_EVERY) == 0) {
      StateCheck.check(fixture.store(), Scene.NAMESPACE, deleted);
      backups.check(fixture.store());
      new TreeCheck(fixture.store(), model, compaction).compare();
      mirror.compare(fixture.store());
    }
  }

  /// Whether keys and encodings are checked in this step, which costs as much as the rules do.
  private boolean thorough() {
    return steps <= 1_000 || steps % 10 == 0;
  }

  /// Somebody follows the feed; at times it is cut, or he begins anew.
  private void follow() {
    mirror.step(fixture.store());
    if (random.nextInt(40) == 0) {
      service(new TrimFeed(Scene.NAMESPACE, mirror.place() - random.nextInt(10)));
    }
    if (random.nextInt(100) == 0) {
      mirror = new FeedMirror(random, fixture.store());
    }
  }

  void finish() {
    model.open.clear();
    // Every step is followed by a look at all rows, and a long run leaves more to do.
    int rows = Math.max(50, steps / 20);
    while (expire(new ExpireTrash(fixture.tick(), Scene.NAMESPACE, Long.MAX_VALUE, 2 * rows))
        == 1) {
      StateCheck.check(fixture.store(), Scene.NAMESPACE, deleted);
    }
    assertEquals(List.of(), fixture.store().all(TrashedInode.class));
    while (id(service(new PurgeStep(fixture.tick(), rows, PurgeStep.Start.BEGINNING))) == 1) {
      StateCheck.check(fixture.store(), Scene.NAMESPACE, deleted);
    }
    backups.finish(fixture.store(), fixture.nowMillis()).forEach(this::service);
    StateCheck.check(fixture.store(), Scene.NAMESPACE, deleted);
    backups.check(fixture.store());
    assertEquals(List.of(), fixture.store().all(RetainedChunk.class));
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    new TreeCheck(fixture.store(), model, compaction).compare();
    mirror.compare(fixture.store());
    for (Follower follower : followers) {
      follower.catchUp();
      assertEquals(fixture.store().rows(), follower.store.rows());
    }
  }

  private void commit(Batch batch) {
    commit(batch.changes());
  }

  private void commit(List<Change> changes) {
    if (thorough()) {
      LoggedRows.assertSame(changes);
    }
    followers.forEach(follower -> follower.behind.add(changes));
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
    commands.look();
    List<Submission> submissions = new ArrayList<>();
    for (int i = 1 + random.nextInt(8); i > 0; i--) {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      Client client = client(caller);
      NamespaceCommand command = commands.next(caller, client.session);
      client.number++;
      RequestKey key =
          new RequestKey(
              client.session, client.number, answeredBelow(client), holding(client.session));
      client.open.add(new Submission(caller, Optional.of(key), command));
    }
    clients.values().forEach(client -> submissions.addAll(client.open));
    return submissions;
  }

  /// Sometimes a caller relies on a lock that it has, or once had.
  private long holding(long session) {
    List<Long> ever = model.locks.ever(session);
    return ever.isEmpty() || random.nextInt(6) != 0 ? 0 : ever.get(random.nextInt(ever.size()));
  }

  private static long answeredBelow(Client client) {
    long below = client.number;
    for (Submission open : client.open) {
      below = Math.min(below, open.request().orElseThrow().number());
    }
    for (Answer response : client.responses) {
      below = Math.min(below, response.submission.request().orElseThrow().number());
    }
    return below;
  }

  private Client client(Caller caller) {
    return clients.computeIfAbsent(caller.principal(), name -> open(caller));
  }

  private Client open(Caller caller) {
    Batch batch = new Batch(fixture.store(), holds);
    Outcome outcome =
        batch.execute(
            new Submission(caller, Optional.empty(), new OpenSession(caller, fixture.nowMillis())));
    commit(batch);
    return new Client(id(outcome));
  }

  private void compare(Submission submission, Outcome actual) {
    NamespaceCommand command = (NamespaceCommand) submission.command();
    Client client = client(submission.caller());
    client.open.remove(submission);
    if (ModelTree.refusal(actual).equals(Optional.of(ErrorCode.RETRY)) && keys.rotated()) {
      return; // it brought a key that was wrapped too early; the service wraps another one
    }
    client.responses.add(new Answer(submission, actual));
    RequestKey key = submission.request().orElseThrow();
    boolean fenced =
        key.fencingToken() != 0 && !model.locks.holds(key.session(), key.fencingToken());
    Optional<ErrorCode> expected =
        fenced ? Optional.of(ErrorCode.LOCK_LOST) : model.execute(command, actual);
    Optional<ErrorCode> code = ModelTree.refusal(actual);
    assertEquals(expected, code, () -> command + " gave " + actual);
    tally.add(command, code);
  }

  /// A caller that missed the answer asks again: same outcome, nothing changes (P8).
  private void repeatSomething() {
    for (Client client : clients.values()) {
      if (!client.responses.isEmpty() && random.nextInt(2) == 0) {
        Answer response = client.responses.get(random.nextInt(client.responses.size()));
        Batch batch = new Batch(fixture.store(), holds);
        assertEquals(response.outcome, batch.execute(response.submission));
        assertEquals(List.of(), batch.changes());
      }
      while (client.responses.size() > 5) {
        client.responses.remove(random.nextInt(client.responses.size()));
      }
    }
  }

  /// A client gets chunks and keys for files that it will make with their content.
  private void prepareSomething() {
    if (random.nextInt(3) != 0) {
      return;
    }
    Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
    long session = client(caller).session;
    AllocationRequest demand = new AllocationRequest(session, 2, fixture.tick(), List.of(), 0);
    Command command =
        new AllocateChunks(caller, Scene.NAMESPACE, demand, Collections.nCopies(2, fixture.key()));
    Batch batch = new Batch(fixture.store(), holds);
    Outcome outcome = batch.execute(new Submission(caller, Optional.empty(), command));
    commit(batch);
    model.sessions.prepare(session, (Outcome.Done) outcome);
  }

  private long expire(ExpireTrash command) {
    long more = id(service(command));
    model.trash.expire(command);
    return more;
  }

  private void keepHouse() {
    holds.openAndClose(model, random);
    if (random.nextInt(10) == 0) {
      expire(new RandomTrash(random, model.trash).expiry(fixture.tick()));
    }
    ModelQuotas.change(random, model.sessions, this::service);
    limits.step();
    compaction.step();
    coding.step();
    backups.read(fixture.store());
    backups.next(fixture.store(), fixture.nowMillis()).ifPresent(this::service);
    if (random.nextInt(4) == 0) {
      service(
          new PurgeStep(
              fixture.tick(), 16 + random.nextInt(30), randomPurgeStart(fixture.store())));
    }
    if (random.nextInt(5) == 0) {
      for (Garbage garbage : fixture.store().all(Garbage.class)) {
        int node = garbage.nodes().get(0);
        service(new ConfirmTasks(node, List.of(garbage.chunk()), List.of()));
        if (garbage.nodes().size() == 1) {
          deleted.add(garbage.chunk());
        }
      }
    }
    if (random.nextInt(60) == 0) {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      Client client = client(caller);
      while (id(service(new EndSession(Caller.SERVICE, client.session, fixture.nowMillis())))
          == 1) {
        // Its locks end first.
      }
      model.sessions.end(client.session);
      model.locks.end(client.session);
      clients.remove(caller.principal());
    }
  }

  private Outcome service(Command command) {
    Batch batch = new Batch(fixture.store(), holds);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    commit(batch);
    return outcome;
  }

  /// What [SimulatedLimits] needs of this run.
  private final class Leading implements SimulatedLimits.Leader {
    @Override
    public NamespaceCommand draw() {
      Caller caller = CALLERS.get(random.nextInt(CALLERS.size()));
      commands.look();
      return commands.next(caller, client(caller).session);
    }

    @Override
    public List<Change> foresee(Command command) {
      Batch batch = new Batch(fixture.store(), holds);
      batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
      return batch.changes();
    }

    @Override
    public Outcome execute(Command command) {
      return service(command);
    }

    @Override
    public void put(Row row) {
      commit(List.of(new Change.Put(row)));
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
