package io.skerry.metadata.coordination.delegation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// P2: tests which events end the delegation that lets a client reopen a file from its cache.
class P2DelegationEndTest {
  private static final long HEAP_BYTES = 1 << 20;

  private final MetadataFixture fixture = new MetadataFixture();
  private long now = Long.MAX_VALUE - 5; // overflows during the test
  private final DelegationTable table = new DelegationTable(() -> now, Runnable::run, HEAP_BYTES);
  private final long session = fixture.runOk(new OpenSession(ADMIN, 0, true)).ids().getFirst();
  private final RecordingChannel channel = new RecordingChannel();
  private final DelegationClient client =
      new DelegationClient(MetadataFixture.NAMESPACE, session, ADMIN.principal(), channel);
  private final InFlightBatch inFlight;
  private final long lease;

  private static final class RecordingChannel implements RecallChannel {
    private final List<Long> recalls = new ArrayList<>();

    @Override
    public void recall(long sequence, List<Long> inodes) {
      recalls.add(sequence);
    }

    @Override
    public void onLeaseEnded() {}
  }

  P2DelegationEndTest() throws RejectedException {
    fixture.createFile(ADMIN, "f", 0644);
    table.onLeaderStart(3, Duration.ZERO);
    inFlight = table.startBatch();
    lease = table.startLease(client).orElseThrow();
    now++;
    ReadSet rows = new ReadSet(fixture.store());
    new OpenForRead(ADMIN, at("f"), 0, 1, 0).execute(rows);
    assertTrue(tryGrant(rows.dependencies()));
  }

  private boolean tryGrant(Set<DelegationKey> keys) {
    return table.grant(lease, ADMIN.principal(), keys, now).isPresent();
  }

  private boolean tryExecute(InFlightBatch batch, Command command) {
    return new Batch(fixture.store(), OpenFileLeases.NONE, Optional.empty(), batch)
        .tryExecute(new Submission(ADMIN, Optional.empty(), command))
        .isPresent();
  }

  private boolean tryUnlink() {
    return tryExecute(inFlight, new Unlink(fixture.tick(), ADMIN, at("f")));
  }

  @Test
  void erasingNamespaceWaitsForRecall() {
    assertTrue(
        tryExecute(inFlight, MetadataFixture.clusterMapImport(2)), "the namespace is unchanged");
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    Namespace before = fixture.store().get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
    List<Namespace> erased = List.of(before.withKey(new byte[0], before.keyVersion()));
    Command mapImport =
        new ImportClusterMap(0, map.group(), map.cluster(), 0, List.of(), List.of(), erased);

    assertFalse(tryExecute(inFlight, mapImport));
    table.park(inFlight.takeRecallWait(), () -> {});
    table.acknowledgeRecall(lease, channel.recalls.getFirst());
    assertTrue(tryExecute(inFlight, mapImport));
  }

  @Test
  void delayedLeaseRequestDoesNotEndCurrentLease() {
    boolean started = table.startLease(client).isPresent();
    assertFalse(tryUnlink());
    assertFalse(started);
    now += DelegationTable.LEASE.toNanos();
    assertTrue(table.startLease(client).isPresent());
  }

  @Test
  void stoppingLeaderHonorsItsGrants() {
    table.onLeaderStop();
    assertFalse(tryUnlink());
    now += DelegationTable.LEASE.toNanos();
    assertTrue(tryUnlink());
  }

  /// Without the session row, a later leader would not know that it must wait for the lease.
  @Test
  void sessionOutlivesLeaseOfPreviousLeader() {
    table.onLeaderStart(4, DelegationTable.LEASE);
    Command end = new EndSession(ADMIN, session, 0);
    assertFalse(tryExecute(table.startBatch(), end));
    now += DelegationTable.LEASE.toNanos();
    assertTrue(tryExecute(table.startBatch(), end));
  }

  @Test
  void recallIsNotPendingUntilCommandIsParked() {
    assertFalse(tryUnlink());
    assertEquals(DelegationTable.Renewal.RENEWED, table.renew(lease));
  }

  @Test
  void leaseEndedBeforeParkingIsNotAwaited() {
    assertFalse(tryUnlink());
    table.endLease(lease);
    table.park(inFlight.takeRecallWait(), () -> {});
    assertEquals(0, table.counts().waiting());
  }

  @Test
  void grantsAreLimitedByHeapSize() {
    long grants =
        LongStream.range(100, 10_000)
            .filter(inode -> tryGrant(Set.of(new DelegationKey(MetadataFixture.NAMESPACE, inode))))
            .count();
    assertTrue(grants > 100 && grants < 1_000, () -> grants + " grants");

    long other =
        table
            .startLease(new DelegationClient(MetadataFixture.NAMESPACE, 99, "user/bob", channel))
            .orElseThrow();
    Set<DelegationKey> keys = Set.of(new DelegationKey(MetadataFixture.NAMESPACE, 100));
    assertTrue(table.grant(other, "user/bob", keys, now).isPresent(), "one user took all grants");
  }
}
