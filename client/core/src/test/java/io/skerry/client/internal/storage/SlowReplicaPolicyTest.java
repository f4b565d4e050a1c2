package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.CapabilityProof;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Whose silence is borne how long.
final class SlowReplicaPolicyTest {
  private static final UploadRequirements TWO =
      new UploadRequirements(4096, 2, /* allReceipts= */ false);
  private static final UploadRequirements ALL =
      new UploadRequirements(4096, 2, /* allReceipts= */ true);
  private static final ChunkReplica NEAR = member(1, "a", /* up= */ true);
  private static final ChunkReplica OTHER = member(2, "a", /* up= */ true);
  private static final ChunkReplica FAR = member(3, "b", /* up= */ true);
  private static final ChunkReplica DOWN = member(4, "b", /* up= */ false);
  private static final List<ChunkReplica> MEMBERS = List.of(NEAR, OTHER, FAR, DOWN);

  private final SlowReplicaPolicy timeout = new SlowReplicaPolicy(MEMBERS, TWO, Set.of(), "a");

  private static ChunkReplica member(int node, String site, boolean up) {
    return new ChunkReplica(
        node, "s" + node, "", site, "r1", up, CapabilityProof.getDefaultInstance());
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /// Lets the near member lag in one wait until it is given up, at most for so long.
  ///
  /// @return for how many milliseconds
  private static long lag(SlowReplicaPolicy timeout, long maxMillis) {
    timeout.beginWait();
    long nanos = 0;
    while (millis(nanos) < maxMillis && !timeout.hasExceededLag(NEAR)) {
      timeout.recordLag(NEAR, SlowReplicaPolicy.POLL_NANOS);
      nanos += SlowReplicaPolicy.POLL_NANOS;
    }
    return millis(nanos);
  }

  @Test
  void aSuspectIsHurriedWhereTheOthersSuffice() {
    SlowReplicaPolicy one = new SlowReplicaPolicy(MEMBERS, TWO, Set.of(1, 9), "a");
    assertEquals(1_000, millis(one.stallNanos(NEAR)));
    assertEquals(200, millis(one.stragglerNanos(NEAR)));
    assertEquals(5_000, millis(one.stallNanos(OTHER)));
  }

  @Test
  void nobodyIsHurriedWhereTheTrustedAreTooFew() {
    assertEquals(
        5_000, millis(new SlowReplicaPolicy(MEMBERS, TWO, Set.of(1, 2), "a").stallNanos(NEAR)));
  }

  @Test
  void aMemberThatIsDownGetsNoTime() {
    assertEquals(0, timeout.stragglerNanos(DOWN));
    assertTrue(timeout.isDroppable(DOWN));
    assertTrue(timeout.hasExceededLag(DOWN));
  }

  @Test
  void aMemberNearByCostsLessThanTwoSeconds() {
    assertEquals(1_500, lag(timeout, 60_000));
    assertEquals(1_500, millis(timeout.stragglerNanos(NEAR)));
  }

  /// For how many milliseconds a member is borne that lags for a second at each of 64 frames.
  private static long trickle(SlowReplicaPolicy timeout) {
    long borne = 0;
    for (int frame = 0; frame < 64; frame++) {
      borne += lag(timeout, 1_000);
    }
    return borne;
  }

  @Test
  void oneThatTricklesIsBorneForTenSecondsOfAChunk() {
    assertEquals(10_000, trickle(timeout));
  }

  @Test
  void aClientWithoutASiteBearsItToTheEnd() {
    assertEquals(64_000, trickle(new SlowReplicaPolicy(List.of(NEAR, OTHER), TWO, Set.of(), "")));
  }

  @Test
  void aPauseOfTheClientIsNotHeldAgainstAMember() {
    timeout.recordLag(NEAR, Duration.ofMinutes(1).toNanos());
    assertFalse(timeout.hasExceededLag(NEAR));
  }

  @Test
  void longLinesAndWhoWantsAllReceiptsKeepTheirTime() {
    assertTrue(timeout.isDroppable(NEAR));
    assertFalse(timeout.isDroppable(FAR));
    assertEquals(2_000, millis(timeout.stragglerNanos(FAR)));
    assertTrue(
        MEMBERS.stream()
            .noneMatch(new SlowReplicaPolicy(MEMBERS, ALL, Set.of(), "a")::isDroppable));
  }

  @Test
  void forAClientWithoutASiteMembersAreNearIfTheyAreAllAtOne() {
    assertTrue(new SlowReplicaPolicy(List.of(NEAR, OTHER), TWO, Set.of(), "").isDroppable(NEAR));
    assertFalse(new SlowReplicaPolicy(MEMBERS, TWO, Set.of(), "").isDroppable(NEAR));
  }
}
