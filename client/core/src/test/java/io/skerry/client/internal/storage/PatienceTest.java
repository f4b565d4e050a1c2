package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.layout.ChunkMember;
import io.skerry.proto.rpc.CapabilityProof;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Whose silence is borne how long.
final class PatienceTest {
  private static final UploadTerms TWO = new UploadTerms(4096, 2, /* allReceipts= */ false);
  private static final UploadTerms ALL = new UploadTerms(4096, 2, /* allReceipts= */ true);
  private static final ChunkMember NEAR = member(1, "a", /* up= */ true);
  private static final ChunkMember OTHER = member(2, "a", /* up= */ true);
  private static final ChunkMember FAR = member(3, "b", /* up= */ true);
  private static final ChunkMember DOWN = member(4, "b", /* up= */ false);
  private static final List<ChunkMember> MEMBERS = List.of(NEAR, OTHER, FAR, DOWN);

  private final Patience patience = new Patience(MEMBERS, TWO, Set.of(), "a");

  private static ChunkMember member(int node, String site, boolean up) {
    return new ChunkMember(
        node, "s" + node, "", site, "r1", up, CapabilityProof.getDefaultInstance());
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /// Lets the near member lag in one wait until it is given up, at most for so long.
  ///
  /// @return for how many milliseconds
  private static long lag(Patience patience, long millisMax) {
    patience.beginWait();
    long nanos = 0;
    while (millis(nanos) < millisMax && !patience.spent(NEAR)) {
      patience.lagged(NEAR, Patience.LOOK_NANOS);
      nanos += Patience.LOOK_NANOS;
    }
    return millis(nanos);
  }

  @Test
  void aSuspectIsHurriedWhereTheOthersSuffice() {
    Patience one = new Patience(MEMBERS, TWO, Set.of(1, 9), "a");
    assertEquals(1_000, millis(one.stallNanos(NEAR)));
    assertEquals(200, millis(one.stragglerNanos(NEAR)));
    assertEquals(5_000, millis(one.stallNanos(OTHER)));
  }

  @Test
  void nobodyIsHurriedWhereTheTrustedAreTooFew() {
    assertEquals(5_000, millis(new Patience(MEMBERS, TWO, Set.of(1, 2), "a").stallNanos(NEAR)));
  }

  @Test
  void aMemberThatIsDownGetsNoTime() {
    assertEquals(0, patience.stragglerNanos(DOWN));
    assertTrue(patience.dispensable(DOWN));
    assertTrue(patience.spent(DOWN));
  }

  @Test
  void aMemberNearByCostsLessThanTwoSeconds() {
    assertEquals(1_500, lag(patience, 60_000));
    assertEquals(1_500, millis(patience.stragglerNanos(NEAR)));
  }

  /// For how many milliseconds a member is borne that lags for a second at each of 64 frames.
  private static long trickle(Patience patience) {
    long borne = 0;
    for (int frame = 0; frame < 64; frame++) {
      borne += lag(patience, 1_000);
    }
    return borne;
  }

  @Test
  void oneThatTricklesIsBorneForTenSecondsOfAChunk() {
    assertEquals(10_000, trickle(patience));
  }

  @Test
  void aClientWithoutASiteBearsItToTheEnd() {
    assertEquals(64_000, trickle(new Patience(List.of(NEAR, OTHER), TWO, Set.of(), "")));
  }

  @Test
  void aPauseOfTheClientIsNotHeldAgainstAMember() {
    patience.lagged(NEAR, Duration.ofMinutes(1).toNanos());
    assertFalse(patience.spent(NEAR));
  }

  @Test
  void longLinesAndWhoWantsAllReceiptsKeepTheirTime() {
    assertTrue(patience.dispensable(NEAR));
    assertFalse(patience.dispensable(FAR));
    assertEquals(2_000, millis(patience.stragglerNanos(FAR)));
    assertTrue(MEMBERS.stream().noneMatch(new Patience(MEMBERS, ALL, Set.of(), "a")::dispensable));
  }

  @Test
  void forAClientWithoutASiteMembersAreNearIfTheyAreAllAtOne() {
    assertTrue(new Patience(List.of(NEAR, OTHER), TWO, Set.of(), "").dispensable(NEAR));
    assertFalse(new Patience(MEMBERS, TWO, Set.of(), "").dispensable(NEAR));
  }
}
