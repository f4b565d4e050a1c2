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
import io.skerry.transport.auth.Impersonation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// P2: the cache serves a response only while a delegation or the staleness bound permits it.
class MetadataCacheTest {
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final long LEASE = 7;
  private static final long MAX_BYTES = 1 << 20;

  private long now = Long.MAX_VALUE - 5; // overflows during the test
  private final MetadataCache cache = new MetadataCache(MAX_BYTES, Duration.ZERO, () -> now);

  private static CacheKey key(String name) {
    return SELF.key(StatRequest.newBuilder().setFile(FileRef.newBuilder().addNames(name)).build());
  }

  private static Message response(long inode) {
    return StatReply.newBuilder().setAttributes(Attributes.newBuilder().setInode(inode)).build();
  }

  private static Optional<DelegationInfo> delegation(long sequence, Long... inodes) {
    return Optional.of(
        DelegationInfo.newBuilder()
            .setSequence(sequence)
            .addAllInvalidationKeys(List.of(inodes))
            .build());
  }

  private void advance(Duration duration) {
    now += duration.toNanos();
  }

  private void startLease(Duration usable) {
    cache.startLease(LEASE, now + usable.toNanos());
  }

  private void put(String name, long inode, long sequence) {
    MetadataCache.PendingRequest pending = cache.beginRequest(key(name));
    cache.complete(pending, response(inode), delegation(sequence, 1L, inode), TTL);
  }

  private Optional<Message> lookup(CacheKey key) {
    return cache.lookup(key, Optional.empty());
  }

  private static CacheKey keyForUser(int uid, int gid, Integer... groups) {
    return new Principal(Optional.of(new Impersonation(uid, gid, List.of(groups))))
        .key(key("a").request());
  }

  @Test
  void expiredEntriesAreReleasedWithoutLookup() {
    startLease(Duration.ofHours(1));
    put("old", 5, 1);
    advance(TTL.dividedBy(2));
    put("young", 6, 2);
    advance(TTL.dividedBy(2));

    assertEquals(delegation(1, 5L).stream().toList(), cache.takeUnusedKeys());
    assertEquals(Optional.of(response(6)), lookup(key("young")));
  }

  @Test
  void entriesArePerPrincipalAndRecalledTogether() {
    startLease(Duration.ofMillis(300));
    for (int uid = 1; uid <= 100; uid++) {
      cache.complete(
          cache.beginRequest(keyForUser(uid, 7, 8)), response(uid), delegation(uid, 5L), TTL);
    }
    for (int uid = 1; uid <= 100; uid++) {
      assertEquals(Optional.of(response(uid)), lookup(keyForUser(uid, 7, 8)));
    }
    for (CacheKey other :
        List.of(key("a"), keyForUser(101, 7, 8), keyForUser(1, 7), keyForUser(1, 9, 8))) {
      assertEquals(Optional.empty(), lookup(other));
    }
    cache.recall(List.of(5L));
    assertEquals(0, cache.counts().bytes());
  }

  @Test
  void entriesAreServedOnlyUnderValidLease() {
    put("a", 5, 1);
    assertTrue(lookup(key("a")).isEmpty(), "no lease was held");

    startLease(Duration.ofMillis(300));
    put("a", 5, 1);
    assertEquals(Optional.of(response(5)), lookup(key("a")));
    advance(Duration.ofMillis(299));
    assertEquals(Optional.of(response(5)), lookup(key("a")));
    advance(Duration.ofMillis(1));
    assertTrue(lookup(key("a")).isEmpty());

    cache.renewLease(LEASE, now + 1_000_000);
    assertEquals(Optional.of(response(5)), lookup(key("a")), "the entry was never recalled");
    cache.renewLease(LEASE + 1, now + 1_000_000_000);
    advance(Duration.ofMillis(1));
    assertTrue(lookup(key("a")).isEmpty(), "the renewal was for another lease");
  }

  @Test
  void lateResponseIsNotCachedIfItsKeyWasReleased() {
    startLease(Duration.ofMillis(300));
    MetadataCache.PendingRequest slow = cache.beginRequest(key("a"));
    put("b", 6, 2);
    cache.recall(List.of(6L));
    assertTrue(
        cache.takeUnusedKeys().get(0).getInvalidationKeysList().contains(1L),
        "the parent's key must be released");

    cache.complete(slow, response(5), delegation(1, 1L, 5L), TTL);

    assertTrue(lookup(key("a")).isEmpty(), "the server would never recall this entry");
  }

  /// Caches only a dentry delegation, as for a directory whose timestamps change constantly.
  private void putDentry(String name, long inode, long sequence) {
    MetadataCache.PendingRequest pending = cache.beginRequest(key(name));
    DelegationInfo granted = delegation(sequence, 1L, inode).orElseThrow();
    cache.putAuxiliary(pending, dentryKey(name), response(inode), granted, TTL);
    cache.complete(pending, response(inode), Optional.empty(), TTL);
  }

  private static Message dentryKey(String name) {
    return FileRef.newBuilder().addNames(name).build();
  }

  @Test
  void dentryDelegationServesOnlyLookupsThatAcceptIt() {
    startLease(Duration.ofMillis(300));
    putDentry("a", 5, 1);
    assertEquals(Optional.of(response(5)), cache.lookup(key("a"), Optional.of(dentryKey("a"))));
    assertTrue(lookup(key("a")).isEmpty(), "the timestamps may be stale");
    cache.recall(List.of(5L));
    assertTrue(cache.lookup(key("a"), Optional.of(dentryKey("a"))).isEmpty());
  }

  @Test
  void dentryDelegationsCountTowardCapacity() {
    startLease(Duration.ofMillis(300));
    for (int i = 0; i < 100_000; i++) {
      putDentry("n" + i, 10 + i, 1 + i);
    }
    assertTrue(cache.counts().bytes() <= MAX_BYTES, cache.counts()::toString);
  }

  /// Downstream caches, such as the kernel's, need the expiry time.
  @Test
  void reportsLeaseExpiryOfResponse() {
    startLease(Duration.ofMillis(300));
    put("a", 5, 1);
    Message served = lookup(key("a")).orElseThrow();
    assertEquals(Duration.ofMillis(300).toNanos(), cache.leasedUntilNanos(key("a"), served) - now);
    advance(Duration.ofMillis(100));
    assertEquals(Duration.ofMillis(200).toNanos(), cache.leasedUntilNanos(key("a"), served) - now);
    assertEquals(now, cache.leasedUntilNanos(key("b"), served));

    cache.recall(List.of(5L));
    assertEquals(now, cache.leasedUntilNanos(key("a"), served));
    put("a", 6, 2);
    assertEquals(
        now,
        cache.leasedUntilNanos(key("a"), served),
        "a newer entry must not extend the old response");
    Message later = lookup(key("a")).orElseThrow();
    advance(Duration.ofMillis(200));
    assertEquals(now, cache.leasedUntilNanos(key("a"), later));
  }

  @Test
  void leaseIsHeldUntilDownstreamCachesExpire() {
    startLease(Duration.ofMillis(300));
    put("a", 5, 1);
    now = cache.leasedUntilNanos(key("a"), response(5)) - 1;
    cache.renewLease(LEASE, now + 1_000_000);
    assertFalse(cache.tryEndLease());
    advance(Duration.ofNanos(1));
    assertTrue(cache.tryEndLease());
    assertTrue(lookup(key("a")).isEmpty());
  }

  @Test
  void recallInvalidatesEntries() {
    startLease(Duration.ofMillis(300));
    put("a", 5, 1);
    put("b", 6, 2);
    cache.recall(List.of(5L));
    assertTrue(lookup(key("a")).isEmpty());
    assertEquals(Optional.of(response(6)), lookup(key("b")));
    cache.recall(List.of(1L));
    assertTrue(lookup(key("b")).isEmpty());
  }

  @Test
  void responseRacingWithRecallIsNotCached() {
    startLease(Duration.ofMillis(300));
    MetadataCache.PendingRequest pending = cache.beginRequest(key("a"));
    MetadataCache.PendingRequest other = cache.beginRequest(key("b"));
    cache.recall(List.of(5L));
    cache.complete(pending, response(5), delegation(1, 1L, 5L), TTL);
    cache.complete(other, response(6), delegation(2, 1L, 6L), TTL);
    assertTrue(lookup(key("a")).isEmpty());
    assertEquals(Optional.of(response(6)), lookup(key("b")));
  }

  /// Lookups are lock-free and read the clock between finding an entry and validating it. The fake
  /// clock starts a new lease at that point.
  @Test
  void lookupRacingWithNewLeaseMisses() {
    Queue<Runnable> onClockRead = new ArrayDeque<>();
    MetadataCache raced =
        new MetadataCache(
            MAX_BYTES,
            Duration.ZERO,
            () -> {
              Optional.ofNullable(onClockRead.poll()).ifPresent(Runnable::run);
              return now;
            });
    raced.startLease(LEASE, now + 1);
    raced.complete(raced.beginRequest(key("a")), response(2), delegation(1, 2L), TTL);
    assertTrue(raced.lookup(key("a"), Optional.empty()).isPresent());
    advance(Duration.ofSeconds(1));
    onClockRead.add(() -> raced.startLease(LEASE + 1, now + 1));

    assertEquals(Optional.empty(), raced.lookup(key("a"), Optional.empty()));
  }

  @Test
  void responseFromEarlierLeaseIsNotCached() {
    startLease(Duration.ofMillis(300));
    MetadataCache.PendingRequest pending = cache.beginRequest(key("a"));
    cache.startLease(LEASE + 1, now + 1_000_000_000);
    cache.complete(pending, response(5), delegation(1, 1L, 5L), TTL);
    assertTrue(lookup(key("a")).isEmpty());
  }

  @Test
  void servesStaleEntriesWithinConfiguredBound() {
    MetadataCache staleCache = new MetadataCache(1 << 20, Duration.ofSeconds(3), () -> now);
    staleCache.complete(staleCache.beginRequest(key("a")), response(5), Optional.empty(), TTL);
    advance(Duration.ofMillis(2_999));
    assertEquals(Optional.of(response(5)), staleCache.lookup(key("a"), Optional.empty()));
    advance(Duration.ofMillis(1));
    assertTrue(staleCache.lookup(key("a"), Optional.empty()).isEmpty());

    staleCache.complete(staleCache.beginRequest(key("a")), response(5), Optional.empty(), TTL);
    MetadataCache.PendingRequest inFlight = staleCache.beginRequest(key("b"));
    staleCache.afterMutation();
    staleCache.complete(inFlight, response(6), Optional.empty(), TTL);
    assertTrue(
        staleCache.lookup(key("a"), Optional.empty()).isEmpty(),
        "the client must read its own writes");
    assertTrue(
        staleCache.lookup(key("b"), Optional.empty()).isEmpty(),
        "the response may predate the mutation");
  }

  @Test
  void ttlStartsWhenRequestIsSent() {
    startLease(Duration.ofMinutes(1));
    MetadataCache.PendingRequest pending = cache.beginRequest(key("a"));
    advance(Duration.ofSeconds(1));
    cache.complete(pending, response(5), delegation(1, 1L, 5L), TTL);
    advance(TTL.minusSeconds(1).minusNanos(1));
    assertEquals(Optional.of(response(5)), lookup(key("a")));
    advance(Duration.ofNanos(1));
    assertTrue(lookup(key("a")).isEmpty());
  }

  @Test
  void evictsOldestUnusedEntryAndReleasesItsKey() {
    startLease(Duration.ofMinutes(1));
    put("first", 2, 1);
    int inode = 3;
    while (cache.counts().bytes() < (1 << 20) - 2_000) {
      put("n" + inode, inode, inode);
      inode++;
    }
    assertTrue(lookup(key("first")).isPresent());
    for (int i = 0; i < 10; i++) {
      put("m" + i, 1_000_000 + i, 1_000_000);
    }
    assertTrue(cache.counts().bytes() <= 1 << 20);
    assertTrue(lookup(key("first")).isPresent());
    assertTrue(lookup(key("n3")).isEmpty());
    List<DelegationInfo> released = cache.takeUnusedKeys();
    assertTrue(
        released.contains(
            DelegationInfo.newBuilder().setSequence(3).addInvalidationKeys(3).build()),
        released::toString);
    assertEquals(List.of(), cache.takeUnusedKeys());
  }
}
