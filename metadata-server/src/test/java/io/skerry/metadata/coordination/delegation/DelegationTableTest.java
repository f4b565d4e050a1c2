package io.skerry.metadata.coordination.delegation;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P2: who may answer from memory, and what a command waits for.
class DelegationTableTest {
  private static final String ADMIN_NAME = ADMIN.principal();

  private final Scene fixture = new Scene();
  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way
  private final DelegationTable table =
      new DelegationTable(() -> now, Runnable::run, Long.MAX_VALUE);
  private final Told alice = new Told();
  private final Told bob = new Told();

  /// What a client is told.
  private static final class Told implements RecallChannel {
    private final List<Long> recalls = new ArrayList<>();
    private List<Long> inodes = List.of();
    private boolean over;

    @Override
    public void recall(long number, List<Long> asked) {
      recalls.add(number);
      inodes = asked;
    }

    @Override
    public void onLeaseEnded() {
      over = true;
    }
  }

  /// A command that was tried: whether it was done, or what became of it.
  private static final class Tried {
    private boolean done;
    private Optional<RecallWait> wait = Optional.empty();
    private boolean resumed;
  }

  @BeforeEach
  void aTreeAndALeader() {
    make("d");
    make("e");
    table.onLeaderStart(3, Duration.ZERO);
    pass(Duration.ofSeconds(2));
  }

  private void make(String path) {
    fixture.done(new MakeDirectory(fixture.tick(), ADMIN, at(path), Mode.of(0755)));
  }

  private void pass(Duration duration) {
    now += duration.toNanos();
  }

  private long begin(long session, Told told) {
    long lease =
        table
            .startLease(new DelegationClient(Scene.NAMESPACE, session, ADMIN_NAME, told))
            .orElseThrow();
    pass(Duration.ofMillis(1));
    return lease;
  }

  private OptionalLong look(long lease, String path) {
    long before = now;
    pass(Duration.ofMillis(1));
    return table.grant(lease, ADMIN_NAME, seen(path), before);
  }

  private Set<DelegationKey> seen(String path) {
    ReadSet rows = new ReadSet(fixture.store());
    try {
      assertTrue(new Lookup(ADMIN, at(path)).execute(rows).links() > 0);
    } catch (RejectedException e) {
      assertFalse(rows.dependencies().isEmpty()); // what is not there can be known, too
    }
    return rows.dependencies();
  }

  private Tried run(Command command) {
    return run(command, Optional.empty());
  }

  private Tried run(Command command, Optional<SelfInvalidatedName> foreseen) {
    Tried tried = new Tried();
    InFlightBatch flight = table.startBatch();
    flight.beginCommand(foreseen);
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), flight);
    Submission submission = new Submission(Caller.SERVICE, Optional.empty(), command);
    tried.done = batch.tryExecute(submission).isPresent();
    if (tried.done) {
      fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    } else {
      RecallWait wait = flight.takeRecallWait();
      tried.wait = Optional.of(wait);
      table.park(wait, () -> tried.resumed = true);
    }
    flight.finish();
    return tried;
  }

  private Command mkdir(String path) {
    return new MakeDirectory(fixture.tick(), ADMIN, at(path), Mode.of(0755));
  }

  @Test
  void aNameDoesNotGoWithoutTouchingWhatItNames() throws RejectedException {
    long named = new Lookup(ADMIN, at("d")).execute(fixture.store()).id().value();
    Overlay changed = new Overlay(fixture.store());
    changed.delete(Dentry.key(Scene.NAMESPACE, InodeId.ROOT, new Name("d")));
    assertTrue(
        DelegationKey.invalidatedBy(changed).contains(new DelegationKey(Scene.NAMESPACE, named)));
  }

  @Test
  void aCommandWaitsForTheAnswerOfWhoHoldsWhatItChanges() {
    long lease = begin(1, alice);
    assertTrue(look(lease, "d/x").isPresent());

    Tried other = run(mkdir("e/x"));
    assertTrue(other.done, "nobody holds e");
    Tried tried = run(mkdir("d/x"));
    assertFalse(tried.done);
    assertFalse(fixture.exists("d/x"));
    assertEquals(List.of(fixture.stat("d").id().value()), alice.inodes);
    assertFalse(tried.resumed);
    assertTrue(look(lease, "d/y").isEmpty(), "nothing is granted while somebody waits for it");

    table.acknowledgeRecall(lease, alice.recalls.get(0));
    assertTrue(tried.resumed);
    assertTrue(run(mkdir("d/x")).done);
    assertFalse(alice.over);
  }

  @Test
  void theSenderOfACommandIsAskedLikeEverybodyElse() {
    long one = begin(1, alice);
    long other = begin(2, bob);
    assertTrue(look(one, "d/x").isPresent());
    assertTrue(look(other, "d/x").isPresent());

    Tried tried = run(mkdir("d/x"));
    table.acknowledgeRecall(one, alice.recalls.get(0));
    assertFalse(tried.resumed);
    table.acknowledgeRecall(other, bob.recalls.get(0));
    assertTrue(tried.resumed);
  }

  @Test
  void whoDoesNotAnswerIsWaitedForUntilItsLeaseRunsOut() {
    long lease = begin(1, alice);
    assertTrue(look(lease, "d/x").isPresent());
    pass(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    Tried tried = run(mkdir("d/x"));

    pass(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RECALL_PENDING, table.renew(lease), "it owes an answer");
    table.expire(tried.wait.orElseThrow());
    assertFalse(tried.resumed);
    pass(DelegationTable.LEASE.dividedBy(2));
    table.expire(tried.wait.orElseThrow());
    assertTrue(tried.resumed);
    assertTrue(alice.over);
    assertEquals(DelegationTable.Renewal.EXPIRED, table.renew(lease));
    assertTrue(look(lease, "e").isEmpty());
  }

  @Test
  void whatIsBeingChangedOrWasJustNowIsNotGranted() {
    long lease = begin(1, alice);
    long before = now;
    Set<DelegationKey> seen = seen("d/x");
    pass(Duration.ofMillis(1));
    InFlightBatch flight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), flight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), mkdir("d/x"))).isPresent());
    assertTrue(table.grant(lease, ADMIN_NAME, seen, before).isEmpty(), "it is in flight");
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    flight.finish();
    assertTrue(table.grant(lease, ADMIN_NAME, seen, before).isEmpty(), "it was read before");
    assertTrue(look(lease, "d/x").isEmpty(), "it is not at rest");

    pass(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    pass(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    assertTrue(look(lease, "d/x").isEmpty(), "still not for long enough");
    pass(DelegationTable.COOLDOWN.minus(DelegationTable.LEASE));
    assertTrue(look(lease, "d/x").isPresent());
  }

  @Test
  void aBatchFromBeforeTheFirstLeaseCounts() {
    Set<DelegationKey> seen = seen("d/x");
    InFlightBatch flight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), flight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), mkdir("d/x"))).isPresent());
    long lease = begin(1, alice);
    long before = now;
    pass(Duration.ofMillis(1));
    assertTrue(table.grant(lease, ADMIN_NAME, seen, before).isEmpty(), "d is changing");
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    flight.finish();
    assertTrue(table.grant(lease, ADMIN_NAME, seen, before).isEmpty(), "it was read before");
    pass(Duration.ofMillis(1));
    assertTrue(look(lease, "d/x").isPresent());
  }

  @Test
  void aNewLeaderChangesNothingForOneLease() {
    table.onLeaderStart(4, DelegationTable.LEASE);
    Tried tried = run(mkdir("d/x"));
    assertFalse(tried.done);
    assertTrue(run(new OpenSession(ADMIN, 0)).done, "what nobody keeps is changed at once");
    pass(DelegationTable.LEASE.minusMillis(1));
    table.expire(tried.wait.orElseThrow());
    assertFalse(tried.resumed);
    pass(Duration.ofMillis(1));
    table.expire(tried.wait.orElseThrow());
    assertTrue(tried.resumed);
    assertTrue(run(mkdir("d/x")).done);
  }

  @Test
  void whoLeadsNoLongerGrantsNothing() {
    long lease = begin(1, alice);
    assertTrue(look(lease, "d").isPresent());
    Tried tried = run(mkdir("d/x"));
    table.onLeaderStop();
    assertTrue(tried.resumed, "others decide");
    assertTrue(alice.over);
    assertTrue(look(lease, "e").isEmpty());
    assertTrue(
        table.startLease(new DelegationClient(Scene.NAMESPACE, 1, ADMIN_NAME, alice)).isEmpty());
  }

  @Test
  void aSessionEndsAfterItsLease() {
    long session = fixture.done(new OpenSession(ADMIN, 0, true)).ids().get(0);
    long lease = begin(session, alice);
    Tried tried = run(new EndSession(ADMIN, session, 0));
    assertFalse(tried.done);
    assertEquals(List.of(), alice.inodes, "everything is asked back");
    table.acknowledgeRecall(lease, alice.recalls.get(0));
    assertTrue(tried.resumed);
    assertTrue(alice.over);
    assertTrue(run(new EndSession(ADMIN, session, 0)).done);
  }

  @Test
  void aSessionThatIsBeingRemovedGetsNoLease() {
    long session = fixture.done(new OpenSession(ADMIN, 0, true)).ids().get(0);
    InFlightBatch flight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), flight);
    Command end = new EndSession(ADMIN, session, 0);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), end)).isPresent());
    DelegationClient late = new DelegationClient(Scene.NAMESPACE, session, ADMIN_NAME, alice);
    assertTrue(table.startLease(late).isEmpty());
    flight.finish();
    assertTrue(table.startLease(late).isPresent(), "it was not removed after all");
  }

  @Test
  void whatWasForgottenIsHeldNoLongerUnlessItWasGrantedAgain() {
    long lease = begin(1, alice);
    long first = look(lease, "d").orElseThrow();
    long again = look(lease, "d").orElseThrow();
    List<Long> inodes = seen("d").stream().map(DelegationKey::invalidationKey).toList();
    table.release(lease, first, inodes);
    assertEquals(inodes.size(), table.counts().delegatedKeys());
    table.release(lease, again, inodes);
    assertEquals(0, table.counts().delegatedKeys());
    assertTrue(run(mkdir("d/x")).done);
  }

  @Test
  void aListingHangsOnItsEntries() {
    make("d/x");
    ReadSet rows = new ReadSet(fixture.store());
    FileTarget target = at("d");
    try {
      assertEquals(
          1, new ListDirectory(ADMIN, target, Optional.empty(), 10).execute(rows).entries().size());
    } catch (RejectedException e) {
      throw new AssertionError(e);
    }
    assertTrue(
        rows.dependencies()
            .contains(new DelegationKey(Scene.NAMESPACE, fixture.stat("d/x").id().value())));
  }

  @Test
  void aStrangerGetsNothingUnderSomeoneElsesLease() {
    long lease = begin(1, alice);
    long before = now;
    pass(Duration.ofMillis(1));
    assertTrue(table.grant(lease, "user/mallory", seen("d"), before).isEmpty());
    assertTrue(table.grant(lease + 1, ADMIN_NAME, seen("d"), before).isEmpty());
    DelegationKey elsewhere = new DelegationKey(2, 1);
    assertTrue(table.grant(lease, ADMIN_NAME, Set.of(elsewhere), before).isEmpty());
  }

  /// Grants all names of "d", and answers what the holder says before it makes "new" there.
  private SelfInvalidatedName knowNames(long lease) {
    ReadSet rows = new ReadSet(fixture.store());
    InodeId directory = new Lookup(ADMIN, at("d/free")).siblings(rows).orElseThrow().directory();
    assertTrue(
        table.grant(lease, ADMIN_NAME, rows.siblingDependencies(directory), now).isPresent());
    return new SelfInvalidatedName(lease, directory, new Name("new"));
  }

  @Test
  void whoKnowsAllNamesIsAskedForEveryNewOneButWhatHeHasForeseen() {
    Optional<SelfInvalidatedName> own = Optional.of(knowNames(begin(1, alice)));
    assertTrue(run(mkdir("d/new"), own).done);
    assertTrue(run(new RemoveDirectory(fixture.tick(), ADMIN, at("d/new"))).done);
    assertFalse(run(mkdir("d/other"), own).done);
    assertFalse(run(mkdir("d/new")).done);
  }

  @Test
  void whatOneHasForeseenTheOtherHasNot() {
    knowNames(begin(2, bob));
    Optional<SelfInvalidatedName> own = Optional.of(knowNames(begin(1, alice)));
    assertFalse(run(mkdir("d/new"), own).done);
    assertEquals(List.of(0, 1), List.of(alice.recalls.size(), bob.recalls.size()));
  }

  @Test
  void aCommandThatHasWaitedForAllNamesComesBeforeTheNextGrantOfThem() {
    long lease = begin(1, alice);
    InodeId directory = knowNames(lease).directory();
    Tried waiting = run(mkdir("d/other"));
    table.acknowledgeRecall(lease, alice.recalls.getFirst());
    assertTrue(waiting.resumed);
    pass(Duration.ofMillis(1));
    Set<DelegationKey> names =
        Set.of(new DelegationKey(Scene.NAMESPACE, directory.value()).asSiblings());
    assertTrue(table.grant(lease, ADMIN_NAME, names, now).isEmpty());
    assertTrue(run(mkdir("d/other")).done);
    pass(Duration.ofMillis(1));
    assertTrue(table.grant(lease, ADMIN_NAME, names, now).isPresent());
  }

  @Test
  void whatIsInFlightStaysSoWhenHandingOverFails() {
    InFlightBatch flight = table.startBatch();
    Command command = new MakeDirectory(fixture.tick(), ADMIN, at("d/x"), Mode.of(0755));
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), flight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), command)).isPresent());
    table.onLeaderStop();
    table.onLeaderStart(3, Duration.ZERO);
    pass(Duration.ofSeconds(2));
    assertEquals(OptionalLong.empty(), look(begin(1, alice), "d"));
    flight.finish();
    pass(Duration.ofSeconds(2));
    assertTrue(look(begin(1, alice), "d").isPresent());
  }
}
