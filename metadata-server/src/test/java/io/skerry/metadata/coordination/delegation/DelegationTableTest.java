package io.skerry.metadata.coordination.delegation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.file.Dentry;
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

/// P2: tests when delegations are granted and which recalls a command must wait for.
class DelegationTableTest {
  private static final String ADMIN_NAME = ADMIN.principal();

  private final MetadataFixture fixture = new MetadataFixture();
  private long now = Long.MAX_VALUE - 5; // overflows during the test
  private final DelegationTable table =
      new DelegationTable(() -> now, Runnable::run, Long.MAX_VALUE);
  private final RecordingChannel alice = new RecordingChannel();
  private final RecordingChannel bob = new RecordingChannel();

  /// Records the messages sent to a client.
  private static final class RecordingChannel implements RecallChannel {
    private final List<Long> recalls = new ArrayList<>();
    private List<Long> inodes = List.of();
    private boolean leaseEnded;

    @Override
    public void recall(long sequence, List<Long> keys) {
      recalls.add(sequence);
      inodes = keys;
    }

    @Override
    public void onLeaseEnded() {
      leaseEnded = true;
    }
  }

  /// The result of an attempt to execute a command: either executed or parked.
  private static final class Attempt {
    private boolean done;
    private Optional<RecallWait> wait = Optional.empty();
    private boolean resumed;
  }

  @BeforeEach
  void setUp() {
    createDirectory("d");
    createDirectory("e");
    table.onLeaderStart(3, Duration.ZERO);
    advance(Duration.ofSeconds(2));
  }

  private void createDirectory(String path) {
    fixture.runOk(new MakeDirectory(fixture.tick(), ADMIN, at(path), Mode.of(0755)));
  }

  private void advance(Duration duration) {
    now += duration.toNanos();
  }

  private long startLease(long session, RecordingChannel channel) {
    long lease =
        table
            .startLease(
                new DelegationClient(MetadataFixture.NAMESPACE, session, ADMIN_NAME, channel))
            .orElseThrow();
    advance(Duration.ofMillis(1));
    return lease;
  }

  private OptionalLong lookupAndGrant(long lease, String path) {
    long before = now;
    advance(Duration.ofMillis(1));
    return table.grant(lease, ADMIN_NAME, dependenciesOf(path), before);
  }

  private Set<DelegationKey> dependenciesOf(String path) {
    ReadSet rows = new ReadSet(fixture.store());
    try {
      assertTrue(new Lookup(ADMIN, at(path)).execute(rows).links() > 0);
    } catch (RejectedException e) {
      assertFalse(rows.dependencies().isEmpty()); // negative lookups are cacheable too
    }
    return rows.dependencies();
  }

  private Attempt run(Command command) {
    return run(command, Optional.empty());
  }

  private Attempt run(Command command, Optional<SelfInvalidatedName> selfInvalidation) {
    Attempt attempt = new Attempt();
    InFlightBatch inFlight = table.startBatch();
    inFlight.beginCommand(selfInvalidation);
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), inFlight);
    Submission submission = new Submission(Caller.SERVICE, Optional.empty(), command);
    attempt.done = batch.tryExecute(submission).isPresent();
    if (attempt.done) {
      fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    } else {
      RecallWait wait = inFlight.takeRecallWait();
      attempt.wait = Optional.of(wait);
      table.park(wait, () -> attempt.resumed = true);
    }
    inFlight.finish();
    return attempt;
  }

  private Command mkdir(String path) {
    return new MakeDirectory(fixture.tick(), ADMIN, at(path), Mode.of(0755));
  }

  @Test
  void deletingDentryInvalidatesItsInode() throws RejectedException {
    long inode = new Lookup(ADMIN, at("d")).execute(fixture.store()).id().value();
    Overlay changed = new Overlay(fixture.store());
    changed.delete(Dentry.key(MetadataFixture.NAMESPACE, InodeId.ROOT, new Name("d")));
    assertTrue(
        DelegationKey.invalidatedBy(changed)
            .contains(new DelegationKey(MetadataFixture.NAMESPACE, inode)));
  }

  @Test
  void commandWaitsForRecallAcknowledgement() {
    long lease = startLease(1, alice);
    assertTrue(lookupAndGrant(lease, "d/x").isPresent());

    Attempt other = run(mkdir("e/x"));
    assertTrue(other.done, "e is not delegated");
    Attempt attempt = run(mkdir("d/x"));
    assertFalse(attempt.done);
    assertFalse(fixture.exists("d/x"));
    assertEquals(List.of(fixture.stat("d").id().value()), alice.inodes);
    assertFalse(attempt.resumed);
    assertTrue(
        lookupAndGrant(lease, "d/y").isEmpty(), "no grant while a command waits for the key");

    table.acknowledgeRecall(lease, alice.recalls.get(0));
    assertTrue(attempt.resumed);
    assertTrue(run(mkdir("d/x")).done);
    assertFalse(alice.leaseEnded);
  }

  @Test
  void commandWaitsForEveryHolder() {
    long one = startLease(1, alice);
    long other = startLease(2, bob);
    assertTrue(lookupAndGrant(one, "d/x").isPresent());
    assertTrue(lookupAndGrant(other, "d/x").isPresent());

    Attempt attempt = run(mkdir("d/x"));
    table.acknowledgeRecall(one, alice.recalls.get(0));
    assertFalse(attempt.resumed);
    table.acknowledgeRecall(other, bob.recalls.get(0));
    assertTrue(attempt.resumed);
  }

  @Test
  void unresponsiveHolderBlocksUntilLeaseExpires() {
    long lease = startLease(1, alice);
    assertTrue(lookupAndGrant(lease, "d/x").isPresent());
    advance(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    Attempt attempt = run(mkdir("d/x"));

    advance(DelegationTable.LEASE.dividedBy(2));
    assertEquals(
        DelegationTable.Renewal.RECALL_PENDING, table.renew(lease), "the recall is unacknowledged");
    table.expire(attempt.wait.orElseThrow());
    assertFalse(attempt.resumed);
    advance(DelegationTable.LEASE.dividedBy(2));
    table.expire(attempt.wait.orElseThrow());
    assertTrue(attempt.resumed);
    assertTrue(alice.leaseEnded);
    assertEquals(DelegationTable.Renewal.EXPIRED, table.renew(lease));
    assertTrue(lookupAndGrant(lease, "e").isEmpty());
  }

  @Test
  void inFlightOrRecentlyChangedKeysAreNotGranted() {
    long lease = startLease(1, alice);
    long before = now;
    Set<DelegationKey> dependencies = dependenciesOf("d/x");
    advance(Duration.ofMillis(1));
    InFlightBatch inFlight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), inFlight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), mkdir("d/x"))).isPresent());
    assertTrue(
        table.grant(lease, ADMIN_NAME, dependencies, before).isEmpty(), "a change is in flight");
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    inFlight.finish();
    assertTrue(
        table.grant(lease, ADMIN_NAME, dependencies, before).isEmpty(),
        "the read preceded the change");
    assertTrue(lookupAndGrant(lease, "d/x").isEmpty(), "the key is in its cooldown");

    advance(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    advance(DelegationTable.LEASE.dividedBy(2));
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
    assertTrue(lookupAndGrant(lease, "d/x").isEmpty(), "the cooldown has not elapsed");
    advance(DelegationTable.COOLDOWN.minus(DelegationTable.LEASE));
    assertTrue(lookupAndGrant(lease, "d/x").isPresent());
  }

  @Test
  void batchStartedBeforeFirstLeaseBlocksGrants() {
    Set<DelegationKey> dependencies = dependenciesOf("d/x");
    InFlightBatch inFlight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), inFlight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), mkdir("d/x"))).isPresent());
    long lease = startLease(1, alice);
    long before = now;
    advance(Duration.ofMillis(1));
    assertTrue(table.grant(lease, ADMIN_NAME, dependencies, before).isEmpty(), "d is changing");
    fixture.store().commit(fixture.store().appliedIndex() + 1, batch.changes());
    inFlight.finish();
    assertTrue(
        table.grant(lease, ADMIN_NAME, dependencies, before).isEmpty(),
        "the read preceded the change");
    advance(Duration.ofMillis(1));
    assertTrue(lookupAndGrant(lease, "d/x").isPresent());
  }

  @Test
  void newLeaderDefersChangesForOneLease() {
    table.onLeaderStart(4, DelegationTable.LEASE);
    Attempt attempt = run(mkdir("d/x"));
    assertFalse(attempt.done);
    assertTrue(
        run(new OpenSession(ADMIN, 0, false)).done, "changes to uncacheable rows do not wait");
    advance(DelegationTable.LEASE.minusMillis(1));
    table.expire(attempt.wait.orElseThrow());
    assertFalse(attempt.resumed);
    advance(Duration.ofMillis(1));
    table.expire(attempt.wait.orElseThrow());
    assertTrue(attempt.resumed);
    assertTrue(run(mkdir("d/x")).done);
  }

  @Test
  void formerLeaderGrantsNothing() {
    long lease = startLease(1, alice);
    assertTrue(lookupAndGrant(lease, "d").isPresent());
    Attempt attempt = run(mkdir("d/x"));
    table.onLeaderStop();
    assertTrue(attempt.resumed, "parked commands resume when leadership is lost");
    assertTrue(alice.leaseEnded);
    assertTrue(lookupAndGrant(lease, "e").isEmpty());
    assertTrue(
        table
            .startLease(new DelegationClient(MetadataFixture.NAMESPACE, 1, ADMIN_NAME, alice))
            .isEmpty());
  }

  @Test
  void endingSessionRecallsItsLease() {
    long session = fixture.runOk(new OpenSession(ADMIN, 0, true)).ids().get(0);
    long lease = startLease(session, alice);
    Attempt attempt = run(new EndSession(ADMIN, session, 0));
    assertFalse(attempt.done);
    assertEquals(List.of(), alice.inodes, "an empty list recalls everything");
    table.acknowledgeRecall(lease, alice.recalls.get(0));
    assertTrue(attempt.resumed);
    assertTrue(alice.leaseEnded);
    assertTrue(run(new EndSession(ADMIN, session, 0)).done);
  }

  @Test
  void endingSessionGetsNoLease() {
    long session = fixture.runOk(new OpenSession(ADMIN, 0, true)).ids().get(0);
    InFlightBatch inFlight = table.startBatch();
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), inFlight);
    Command end = new EndSession(ADMIN, session, 0);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), end)).isPresent());
    DelegationClient late =
        new DelegationClient(MetadataFixture.NAMESPACE, session, ADMIN_NAME, alice);
    assertTrue(table.startLease(late).isEmpty());
    inFlight.finish();
    assertTrue(table.startLease(late).isPresent(), "the removal was not committed");
  }

  @Test
  void releaseDoesNotAffectLaterGrant() {
    long lease = startLease(1, alice);
    long first = lookupAndGrant(lease, "d").orElseThrow();
    long again = lookupAndGrant(lease, "d").orElseThrow();
    List<Long> inodes = dependenciesOf("d").stream().map(DelegationKey::invalidationKey).toList();
    table.release(lease, first, inodes);
    assertEquals(inodes.size(), table.counts().delegatedKeys());
    table.release(lease, again, inodes);
    assertEquals(0, table.counts().delegatedKeys());
    assertTrue(run(mkdir("d/x")).done);
  }

  @Test
  void listingDependsOnItsEntries() {
    createDirectory("d/x");
    ReadSet rows = new ReadSet(fixture.store());
    FileTarget target = at("d");
    try {
      assertEquals(
          1,
          new ListDirectory(ADMIN, target, Optional.empty(), 10, /* namesOnly= */ false)
              .execute(rows)
              .entries()
              .size());
    } catch (RejectedException e) {
      throw new AssertionError(e);
    }
    assertTrue(
        rows.dependencies()
            .contains(
                new DelegationKey(MetadataFixture.NAMESPACE, fixture.stat("d/x").id().value())));
  }

  @Test
  void grantRequiresMatchingPrincipalLeaseAndNamespace() {
    long lease = startLease(1, alice);
    long before = now;
    advance(Duration.ofMillis(1));
    assertTrue(table.grant(lease, "user/mallory", dependenciesOf("d"), before).isEmpty());
    assertTrue(table.grant(lease + 1, ADMIN_NAME, dependenciesOf("d"), before).isEmpty());
    DelegationKey elsewhere = new DelegationKey(2, 1);
    assertTrue(table.grant(lease, ADMIN_NAME, Set.of(elsewhere), before).isEmpty());
  }

  /// Delegates the set of names in "d" and returns the self-invalidation that the holder would send
  /// when creating "d/new".
  private SelfInvalidatedName grantSiblings(long lease) {
    ReadSet rows = new ReadSet(fixture.store());
    InodeId directory = new Lookup(ADMIN, at("d/free")).siblings(rows).orElseThrow().directory();
    assertTrue(
        table.grant(lease, ADMIN_NAME, rows.siblingDependencies(directory), now).isPresent());
    return new SelfInvalidatedName(lease, directory, new Name("new"));
  }

  @Test
  void newNameRecallsSiblingsUnlessSelfInvalidated() {
    Optional<SelfInvalidatedName> selfInvalidation =
        Optional.of(grantSiblings(startLease(1, alice)));
    assertTrue(run(mkdir("d/new"), selfInvalidation).done);
    assertTrue(run(new RemoveDirectory(fixture.tick(), ADMIN, at("d/new"))).done);
    assertFalse(run(mkdir("d/other"), selfInvalidation).done);
    assertFalse(run(mkdir("d/new")).done);
  }

  @Test
  void selfInvalidationStillRecallsOtherHolders() {
    grantSiblings(startLease(2, bob));
    Optional<SelfInvalidatedName> selfInvalidation =
        Optional.of(grantSiblings(startLease(1, alice)));
    assertFalse(run(mkdir("d/new"), selfInvalidation).done);
    assertEquals(List.of(0, 1), List.of(alice.recalls.size(), bob.recalls.size()));
  }

  @Test
  void resumedCommandPrecedesNextSiblingGrant() {
    long lease = startLease(1, alice);
    InodeId directory = grantSiblings(lease).directory();
    Attempt waiting = run(mkdir("d/other"));
    table.acknowledgeRecall(lease, alice.recalls.getFirst());
    assertTrue(waiting.resumed);
    advance(Duration.ofMillis(1));
    Set<DelegationKey> names =
        Set.of(new DelegationKey(MetadataFixture.NAMESPACE, directory.value()).asSiblings());
    assertTrue(table.grant(lease, ADMIN_NAME, names, now).isEmpty());
    assertTrue(run(mkdir("d/other")).done);
    advance(Duration.ofMillis(1));
    assertTrue(table.grant(lease, ADMIN_NAME, names, now).isPresent());
  }

  @Test
  void inFlightChangesSurviveFailedLeadershipTransfer() {
    InFlightBatch inFlight = table.startBatch();
    Command command = new MakeDirectory(fixture.tick(), ADMIN, at("d/x"), Mode.of(0755));
    Batch batch = new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), inFlight);
    assertTrue(batch.tryExecute(new Submission(ADMIN, Optional.empty(), command)).isPresent());
    table.onLeaderStop();
    table.onLeaderStart(3, Duration.ZERO);
    advance(Duration.ofSeconds(2));
    assertEquals(OptionalLong.empty(), lookupAndGrant(startLease(1, alice), "d"));
    inFlight.finish();
    advance(Duration.ofSeconds(2));
    assertTrue(lookupAndGrant(startLease(1, alice), "d").isPresent());
  }
}
