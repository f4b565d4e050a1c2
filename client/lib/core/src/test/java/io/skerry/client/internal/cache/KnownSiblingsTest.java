package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import io.skerry.proto.rpc.SiblingDigests;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P2: tests when cached sibling digests may serve a negative lookup.
class KnownSiblingsTest {
  private static final Duration TTL = CacheableQuery.LOOKUP.ttl();
  private static final long LEASE = 7;
  private static final long INVALIDATION_KEY = -5;

  private long now = Long.MAX_VALUE - 5; // overflows during the test
  private final MetadataCache cache = new MetadataCache(1 << 20, TTL, () -> now);

  @BeforeEach
  void startLease() {
    cache.startLease(LEASE, now + Duration.ofHours(1).toNanos());
  }

  private static RemotePath path(String name) {
    return new RemotePath("demo", List.of("d", name));
  }

  private MetadataCache.PendingRequest beginRequest() {
    return cache.beginRequest(SELF.key(stat(path("any").reference())));
  }

  /// Completes the request with the digests of a directory that contains only "old".
  private void respond(MetadataCache.PendingRequest pending) {
    DelegationInfo granted =
        DelegationInfo.newBuilder().setSequence(1).addInvalidationKeys(INVALIDATION_KEY).build();
    SiblingDigests digests =
        SiblingDigests.newBuilder().setDirectory(5).addDigests(new Name("old").digest()).build();
    cache.putAuxiliary(
        pending,
        CacheKeys.siblingsKey(path("any").reference()).orElseThrow(),
        digests,
        granted,
        TTL);
    cache.abandon(pending);
  }

  private boolean isKnownAbsent(String name) {
    return cache.lookup(SELF.key(stat(path(name).reference())), Optional.empty()).isPresent();
  }

  private SelfInvalidationInfo beginCreate(String name) {
    return cache.selfInvalidate(SELF, path(name), SelfInvalidation.Kind.ADDING);
  }

  @Test
  void negativeLookupRequiresDelegationRegardlessOfStaleness() {
    assertEquals(0, beginCreate("early").getDirectory());
    respond(beginRequest());
    assertTrue(isKnownAbsent("new"));
    assertFalse(isKnownAbsent("old"));
    cache.recall(List.of(INVALIDATION_KEY));
    assertFalse(isKnownAbsent("new"));

    cache.startLease(LEASE + 1, now + 10);
    respond(beginRequest());
    assertTrue(isKnownAbsent("new"));
    now += 10;
    assertFalse(isKnownAbsent("new"));
  }

  @Test
  void locallyCreatedNameOverridesEarlierRequests() {
    respond(beginRequest());
    SelfInvalidationInfo selfInvalidation = beginCreate("new");
    assertEquals(5, selfInvalidation.getDirectory());
    assertFalse(isKnownAbsent("new"));
    assertEquals(
        0, beginCreate("new").getDirectory(), "a name allows only one pending self-invalidation");
    now += TTL.toNanos() / 2;
    MetadataCache.PendingRequest slow = beginRequest();
    cache.completeSelfInvalidation(selfInvalidation);

    now += TTL.toNanos() - 1;
    respond(slow);
    assertEquals(5, beginCreate("another").getDirectory());
    assertTrue(isKnownAbsent("third"));
    assertFalse(isKnownAbsent("new"));

    now += 2;
    respond(beginRequest());
    beginCreate("fourth");
    assertTrue(isKnownAbsent("new"), "a newer response reported the name as absent");
    assertFalse(isKnownAbsent("another"), "the create is still in flight");
  }

  @Test
  void hashCollisionDisablesSelfInvalidation() {
    respond(beginRequest());
    StatRequest other = stat(path("Aa").reference());
    assertEquals(CacheKeys.fileHash(other), CacheKeys.fileHash(path("BB")));
    StatReply found =
        StatReply.newBuilder().setAttributes(Attributes.newBuilder().setInode(9)).build();
    DelegationInfo granted =
        DelegationInfo.newBuilder().setSequence(2).addInvalidationKeys(9).build();
    cache.complete(cache.beginRequest(SELF.key(other)), found, Optional.of(granted), TTL);

    StatRequest missing = stat(path("BB").reference());
    assertTrue(
        ((StatReply) cache.lookup(SELF.key(missing), Optional.empty()).orElseThrow()).getAbsent());
    assertEquals(SelfInvalidationInfo.getDefaultInstance(), beginCreate("BB"));
    assertEquals(Optional.of(found), cache.lookup(SELF.key(other), Optional.empty()));
  }

  private static StatRequest stat(FileRef file) {
    return StatRequest.newBuilder().setFile(file).build();
  }
}
