package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.proto.rpc.CapabilityProof;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests how long an upload waits for slow replicas.
final class SlowReplicaPolicyTest {
  private static final UploadRequirements TWO_REPLICAS =
      new UploadRequirements(4096, WriteQuorum.of(2), /* waitForAllReplicas= */ false);
  private static final UploadRequirements ALL_REPLICAS =
      new UploadRequirements(4096, WriteQuorum.of(2), /* waitForAllReplicas= */ true);
  private static final ChunkReplica LOCAL = member(1, "a", /* up= */ true);
  private static final ChunkReplica OTHER = member(2, "a", /* up= */ true);
  private static final ChunkReplica REMOTE = member(3, "b", /* up= */ true);
  private static final ChunkReplica DOWN = member(4, "b", /* up= */ false);
  private static final List<ChunkReplica> MEMBERS = List.of(LOCAL, OTHER, REMOTE, DOWN);

  private final SlowReplicaPolicy policy =
      new SlowReplicaPolicy(MEMBERS, TWO_REPLICAS, Set.of(), "a");

  private static ChunkReplica member(int node, String site, boolean up) {
    return new ChunkReplica(
        node, "s" + node, "", site, "r1", up, CapabilityProof.getDefaultInstance());
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /// Accumulates lag for the local replica within one wait, until it exceeds its limit or
  /// `maxMillis`.
  ///
  /// @return the tolerated lag in milliseconds
  private static long lag(SlowReplicaPolicy policy, long maxMillis) {
    policy.beginWait();
    long nanos = 0;
    while (millis(nanos) < maxMillis && !policy.hasExceededLag(LOCAL)) {
      policy.recordLag(LOCAL, SlowReplicaPolicy.POLL_NANOS);
      nanos += SlowReplicaPolicy.POLL_NANOS;
    }
    return millis(nanos);
  }

  @Test
  void suspectGetsShortTimeoutIfOthersSuffice() {
    SlowReplicaPolicy withSuspect = new SlowReplicaPolicy(MEMBERS, TWO_REPLICAS, Set.of(1, 9), "a");
    assertEquals(1_000, millis(withSuspect.stallNanos(LOCAL)));
    assertEquals(200, millis(withSuspect.stragglerNanos(LOCAL)));
    assertEquals(5_000, millis(withSuspect.stallNanos(OTHER)));
  }

  @Test
  void suspectGetsFullTimeoutIfRequired() {
    assertEquals(
        5_000,
        millis(new SlowReplicaPolicy(MEMBERS, TWO_REPLICAS, Set.of(1, 2), "a").stallNanos(LOCAL)));
  }

  @Test
  void downReplicaIsDroppedImmediately() {
    assertEquals(0, policy.stragglerNanos(DOWN));
    assertTrue(policy.isDroppable(DOWN));
    assertTrue(policy.hasExceededLag(DOWN));
  }

  @Test
  void localReplicaIsDroppedWithinTwoSeconds() {
    assertEquals(1_500, lag(policy, 60_000));
    assertEquals(1_500, millis(policy.stragglerNanos(LOCAL)));
  }

  /// Returns the total lag tolerated, in milliseconds, when each of 64 frames lags by one second.
  private static long trickle(SlowReplicaPolicy policy) {
    long tolerated = 0;
    for (int frame = 0; frame < 64; frame++) {
      tolerated += lag(policy, 1_000);
    }
    return tolerated;
  }

  @Test
  void cumulativeLagIsLimitedToTenSecondsPerChunk() {
    assertEquals(10_000, trickle(policy));
  }

  @Test
  void cumulativeLagIsUnlimitedWithoutClientSite() {
    assertEquals(
        64_000, trickle(new SlowReplicaPolicy(List.of(LOCAL, OTHER), TWO_REPLICAS, Set.of(), "")));
  }

  @Test
  void clientPauseDoesNotCountAsLag() {
    policy.recordLag(LOCAL, Duration.ofMinutes(1).toNanos());
    assertFalse(policy.hasExceededLag(LOCAL));
  }

  @Test
  void remoteAndRequiredReplicasAreNotDroppable() {
    assertTrue(policy.isDroppable(LOCAL));
    assertFalse(policy.isDroppable(REMOTE));
    assertEquals(2_000, millis(policy.stragglerNanos(REMOTE)));
    assertTrue(
        MEMBERS.stream()
            .noneMatch(new SlowReplicaPolicy(MEMBERS, ALL_REPLICAS, Set.of(), "a")::isDroppable));
  }

  @Test
  void colocatedReplicasAreLocalWithoutClientSite() {
    assertTrue(
        new SlowReplicaPolicy(List.of(LOCAL, OTHER), TWO_REPLICAS, Set.of(), "")
            .isDroppable(LOCAL));
    assertFalse(new SlowReplicaPolicy(MEMBERS, TWO_REPLICAS, Set.of(), "").isDroppable(LOCAL));
  }
}
