package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.Principal.CacheKey;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.transport.security.Impersonation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// P2: what a client answers from memory is what the service allows at that moment.
class MetadataCacheTest {
  private static final Duration LIFE = Duration.ofSeconds(20);
  private static final long LEASE = 7;
  private static final long MAX_BYTES = 1 << 20;

  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way
  private final MetadataCache cache = new MetadataCache(MAX_BYTES, Duration.ZERO, () -> now);

  private static CacheKey question(String name) {
    return SELF.key(StatRequest.newBuilder().setFile(FileRef.newBuilder().addNames(name)).build());
  }

  private static Message answer(long inode) {
    return StatReply.newBuilder().setAttributes(Attributes.newBuilder().setInode(inode)).build();
  }

  private static Optional<DelegationInfo> on(long grant, Long... inodes) {
    return Optional.of(
        DelegationInfo.newBuilder()
            .setSequence(grant)
            .addAllInvalidationKeys(List.of(inodes))
            .build());
  }

  private void pass(Duration duration) {
    now += duration.toNanos();
  }

  private void lease(Duration usable) {
    cache.startLease(LEASE, now + usable.toNanos());
  }

  private void keep(String name, long inode, long grant) {
    MetadataCache.PendingRequest asked = cache.beginRequest(question(name));
    cache.complete(asked, answer(inode), on(grant, 1L, inode), LIFE);
  }

  private Optional<Message> found(CacheKey question) {
    return cache.lookup(question, Optional.empty());
  }

  private static CacheKey questionOf(int uid, int gid, Integer... groups) {
    return new Principal(Optional.of(new Impersonation(uid, gid, List.of(groups))))
        .key(question("a").request());
  }

  @Test
  void whatIsTooOldIsGivenBackThoughNobodyAsksForIt() {
    lease(Duration.ofHours(1));
    keep("old", 5, 1);
    pass(LIFE.dividedBy(2));
    keep("young", 6, 2);
    pass(LIFE.dividedBy(2));

    assertEquals(on(1, 5L).stream().toList(), cache.takeUnusedKeys());
    assertEquals(Optional.of(answer(6)), found(question("young")));
  }

  @Test
  void eachOfManyUsersHasHisOwnAnswerAndOneRecallEndsAll() {
    lease(Duration.ofMillis(300));
    for (int uid = 1; uid <= 100; uid++) {
      cache.complete(cache.beginRequest(questionOf(uid, 7, 8)), answer(uid), on(uid, 5L), LIFE);
    }
    for (int uid = 1; uid <= 100; uid++) {
      assertEquals(Optional.of(answer(uid)), found(questionOf(uid, 7, 8)));
    }
    for (CacheKey other :
        List.of(question("a"), questionOf(101, 7, 8), questionOf(1, 7), questionOf(1, 9, 8))) {
      assertEquals(Optional.empty(), found(other));
    }
    cache.recall(List.of(5L));
    assertEquals(0, cache.counts().bytes());
  }

  @Test
  void anAnswerIsGivenWhileTheLeaseLastsAndNoLonger() {
    keep("a", 5, 1);
    assertTrue(found(question("a")).isEmpty(), "there was no lease");

    lease(Duration.ofMillis(300));
    keep("a", 5, 1);
    assertEquals(Optional.of(answer(5)), found(question("a")));
    pass(Duration.ofMillis(299));
    assertEquals(Optional.of(answer(5)), found(question("a")));
    pass(Duration.ofMillis(1));
    assertTrue(found(question("a")).isEmpty());

    cache.renewLease(LEASE, now + 1_000_000);
    assertEquals(Optional.of(answer(5)), found(question("a")), "it was never asked back");
    cache.renewLease(LEASE + 1, now + 1_000_000_000);
    pass(Duration.ofMillis(1));
    assertTrue(found(question("a")).isEmpty(), "another lease");
  }

  @Test
  void aLateAnswerIsNotKeptIfWhatItHangsOnWasGivenBackMeanwhile() {
    lease(Duration.ofMillis(300));
    MetadataCache.PendingRequest slow = cache.beginRequest(question("a"));
    keep("b", 6, 2);
    cache.recall(List.of(6L));
    assertTrue(
        cache.takeUnusedKeys().get(0).getInvalidationKeysList().contains(1L), "their directory");

    cache.complete(slow, answer(5), on(1, 1L, 5L), LIFE);

    assertTrue(found(question("a")).isEmpty(), "nobody would ask it back");
  }

  /// Of a directory whose times change all the time.
  private void place(String name, long inode, long grant) {
    MetadataCache.PendingRequest asked = cache.beginRequest(question(name));
    DelegationInfo granted = on(grant, 1L, inode).orElseThrow();
    cache.putAuxiliary(asked, placeOf(name), answer(inode), granted, LIFE);
    cache.complete(asked, answer(inode), Optional.empty(), LIFE);
  }

  private static Message placeOf(String name) {
    return FileRef.newBuilder().addNames(name).build();
  }

  @Test
  void aPlaceIsGivenToWhoIsContentWithIt() {
    lease(Duration.ofMillis(300));
    place("a", 5, 1);
    assertEquals(Optional.of(answer(5)), cache.lookup(question("a"), Optional.of(placeOf("a"))));
    assertTrue(found(question("a")).isEmpty(), "its times may have changed");
    cache.recall(List.of(5L));
    assertTrue(cache.lookup(question("a"), Optional.of(placeOf("a"))).isEmpty());
  }

  @Test
  void placesAreBoundedLikeOtherAnswers() {
    lease(Duration.ofMillis(300));
    for (int i = 0; i < 100_000; i++) {
      place("n" + i, 10 + i, 1 + i);
    }
    assertTrue(cache.counts().bytes() <= MAX_BYTES, cache.counts()::toString);
  }

  /// For who gives it again without asking.
  @Test
  void anAnswerSaysHowLongItHolds() {
    lease(Duration.ofMillis(300));
    keep("a", 5, 1);
    Message given = found(question("a")).orElseThrow();
    assertEquals(
        Duration.ofMillis(300).toNanos(), cache.leasedUntilNanos(question("a"), given) - now);
    pass(Duration.ofMillis(100));
    assertEquals(
        Duration.ofMillis(200).toNanos(), cache.leasedUntilNanos(question("a"), given) - now);
    assertEquals(now, cache.leasedUntilNanos(question("b"), given));

    cache.recall(List.of(5L));
    assertEquals(now, cache.leasedUntilNanos(question("a"), given));
    keep("a", 6, 2);
    assertEquals(
        now, cache.leasedUntilNanos(question("a"), given), "a later answer is another one");
    Message later = found(question("a")).orElseThrow();
    pass(Duration.ofMillis(200));
    assertEquals(now, cache.leasedUntilNanos(question("a"), later));
  }

  @Test
  void aLeaseIsNotGivenBackWhileSomebodyElseMayGiveAnAnswerAgain() {
    lease(Duration.ofMillis(300));
    keep("a", 5, 1);
    now = cache.leasedUntilNanos(question("a"), answer(5)) - 1;
    cache.renewLease(LEASE, now + 1_000_000);
    assertFalse(cache.tryEndLease());
    pass(Duration.ofNanos(1));
    assertTrue(cache.tryEndLease());
    assertTrue(found(question("a")).isEmpty());
  }

  @Test
  void whatIsAskedBackIsForgotten() {
    lease(Duration.ofMillis(300));
    keep("a", 5, 1);
    keep("b", 6, 2);
    cache.recall(List.of(5L));
    assertTrue(found(question("a")).isEmpty());
    assertEquals(Optional.of(answer(6)), found(question("b")));
    cache.recall(List.of(1L));
    assertTrue(found(question("b")).isEmpty());
  }

  @Test
  void anAnswerThatARecallHasOvertakenIsNotKept() {
    lease(Duration.ofMillis(300));
    MetadataCache.PendingRequest asked = cache.beginRequest(question("a"));
    MetadataCache.PendingRequest other = cache.beginRequest(question("b"));
    cache.recall(List.of(5L));
    cache.complete(asked, answer(5), on(1, 1L, 5L), LIFE);
    cache.complete(other, answer(6), on(2, 1L, 6L), LIFE);
    assertTrue(found(question("a")).isEmpty());
    assertEquals(Optional.of(answer(6)), found(question("b")));
  }

  /// A reader takes no lock. He looks at the clock between finding an answer and judging it.
  @Test
  void anAnswerThatWasFoundUnderALeaseThatRanOutIsNotGivenUnderTheNext() {
    Queue<Runnable> meanwhile = new ArrayDeque<>();
    MetadataCache raced =
        new MetadataCache(
            MAX_BYTES,
            Duration.ZERO,
            () -> {
              Optional.ofNullable(meanwhile.poll()).ifPresent(Runnable::run);
              return now;
            });
    raced.startLease(LEASE, now + 1);
    raced.complete(raced.beginRequest(question("a")), answer(2), on(1, 2L), LIFE);
    assertTrue(raced.lookup(question("a"), Optional.empty()).isPresent());
    pass(Duration.ofSeconds(1));
    meanwhile.add(() -> raced.startLease(LEASE + 1, now + 1));

    assertEquals(Optional.empty(), raced.lookup(question("a"), Optional.empty()));
  }

  @Test
  void anAnswerOfAnEarlierLeaseIsNotKept() {
    lease(Duration.ofMillis(300));
    MetadataCache.PendingRequest asked = cache.beginRequest(question("a"));
    cache.startLease(LEASE + 1, now + 1_000_000_000);
    cache.complete(asked, answer(5), on(1, 1L, 5L), LIFE);
    assertTrue(found(question("a")).isEmpty());
  }

  @Test
  void whoAsksForItGetsAnswersThatAreALittleOld() {
    MetadataCache lazy = new MetadataCache(1 << 20, Duration.ofSeconds(3), () -> now);
    lazy.complete(lazy.beginRequest(question("a")), answer(5), Optional.empty(), LIFE);
    pass(Duration.ofMillis(2_999));
    assertEquals(Optional.of(answer(5)), lazy.lookup(question("a"), Optional.empty()));
    pass(Duration.ofMillis(1));
    assertTrue(lazy.lookup(question("a"), Optional.empty()).isEmpty());

    lazy.complete(lazy.beginRequest(question("a")), answer(5), Optional.empty(), LIFE);
    MetadataCache.PendingRequest open = lazy.beginRequest(question("b"));
    lazy.afterMutation();
    lazy.complete(open, answer(6), Optional.empty(), LIFE);
    assertTrue(lazy.lookup(question("a"), Optional.empty()).isEmpty(), "it sees its own changes");
    assertTrue(
        lazy.lookup(question("b"), Optional.empty()).isEmpty(), "it may have been read before");
  }

  @Test
  void rightsAreAskedForAgainInTime() {
    lease(Duration.ofMinutes(1));
    MetadataCache.PendingRequest asked = cache.beginRequest(question("a"));
    pass(Duration.ofSeconds(1));
    cache.complete(asked, answer(5), on(1, 1L, 5L), LIFE);
    pass(LIFE.minusSeconds(1).minusNanos(1));
    assertEquals(Optional.of(answer(5)), found(question("a")));
    pass(Duration.ofNanos(1));
    assertTrue(found(question("a")).isEmpty());
  }

  @Test
  void theOldestThatWasNotUsedGoesAndTheServiceIsTold() {
    lease(Duration.ofMinutes(1));
    keep("first", 2, 1);
    int inode = 3;
    while (cache.counts().bytes() < (1 << 20) - 2_000) {
      keep("n" + inode, inode, inode);
      inode++;
    }
    assertTrue(found(question("first")).isPresent());
    for (int i = 0; i < 10; i++) {
      keep("m" + i, 1_000_000 + i, 1_000_000);
    }
    assertTrue(cache.counts().bytes() <= 1 << 20);
    assertTrue(found(question("first")).isPresent());
    assertTrue(found(question("n3")).isEmpty());
    List<DelegationInfo> told = cache.takeUnusedKeys();
    assertTrue(
        told.contains(DelegationInfo.newBuilder().setSequence(3).addInvalidationKeys(3).build()),
        told::toString);
    assertEquals(List.of(), cache.takeUnusedKeys());
  }
}
