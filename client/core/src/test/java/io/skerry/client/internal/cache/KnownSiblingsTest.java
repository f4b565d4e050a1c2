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

/// P2: when a client may say by itself that a name is free.
class KnownSiblingsTest {
  private static final Duration LIFE = CacheableQuery.LOOKUP.ttl();
  private static final long LEASE = 7;
  private static final long MARK = -5;

  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way
  private final MetadataCache cache = new MetadataCache(1 << 20, LIFE, () -> now);

  @BeforeEach
  void lease() {
    cache.startLease(LEASE, now + Duration.ofHours(1).toNanos());
  }

  private static RemotePath path(String name) {
    return new RemotePath("demo", List.of("d", name));
  }

  private MetadataCache.PendingRequest ask() {
    return cache.beginRequest(SELF.key(stat(path("any").reference())));
  }

  /// The directory had the name "old" only.
  private void answer(MetadataCache.PendingRequest asked) {
    DelegationInfo granted =
        DelegationInfo.newBuilder().setSequence(1).addInvalidationKeys(MARK).build();
    SiblingDigests all =
        SiblingDigests.newBuilder().setDirectory(5).addDigests(new Name("old").digest()).build();
    cache.putAuxiliary(
        asked, CacheKeys.siblingsKey(path("any").reference()).orElseThrow(), all, granted, LIFE);
    cache.abandon(asked);
  }

  private boolean free(String name) {
    return cache.lookup(SELF.key(stat(path(name).reference())), Optional.empty()).isPresent();
  }

  private SelfInvalidationInfo make(String name) {
    return cache.selfInvalidate(SELF, path(name), SelfInvalidation.Kind.ADDING);
  }

  @Test
  void onlyWhileTheNamesAreDelegatedWhateverAgeIsAllowed() {
    assertEquals(0, make("early").getDirectory());
    answer(ask());
    assertTrue(free("new"));
    assertFalse(free("old"));
    cache.recall(List.of(MARK));
    assertFalse(free("new"));

    cache.startLease(LEASE + 1, now + 10);
    answer(ask());
    assertTrue(free("new"));
    now += 10;
    assertFalse(free("new"));
  }

  @Test
  void anOwnNameOutlastsEveryAnswerThatWasAskedForBeforeItWasMade() {
    answer(ask());
    SelfInvalidationInfo foreseen = make("new");
    assertEquals(5, foreseen.getDirectory());
    assertFalse(free("new"));
    assertEquals(0, make("new").getDirectory(), "the first one would end it for both");
    now += LIFE.toNanos() / 2;
    MetadataCache.PendingRequest slow = ask();
    cache.completeSelfInvalidation(foreseen);

    now += LIFE.toNanos() - 1;
    answer(slow);
    assertEquals(5, make("another").getDirectory());
    assertTrue(free("third"));
    assertFalse(free("new"));

    now += 2;
    answer(ask());
    make("fourth");
    assertTrue(free("new"), "the service has said so since");
    assertFalse(free("another"), "it may still be made");
  }

  @Test
  void aNameThatIsTakenForAnotherIsNotForeseenSoTheServiceAsksBack() {
    answer(ask());
    StatRequest other = stat(path("Aa").reference());
    assertEquals(CacheKeys.fileHash(other), CacheKeys.fileHash(path("BB")));
    StatReply found =
        StatReply.newBuilder().setAttributes(Attributes.newBuilder().setInode(9)).build();
    DelegationInfo granted =
        DelegationInfo.newBuilder().setSequence(2).addInvalidationKeys(9).build();
    cache.complete(cache.beginRequest(SELF.key(other)), found, Optional.of(granted), LIFE);

    StatRequest missing = stat(path("BB").reference());
    assertTrue(
        ((StatReply) cache.lookup(SELF.key(missing), Optional.empty()).orElseThrow()).getAbsent());
    assertEquals(SelfInvalidationInfo.getDefaultInstance(), make("BB"));
    assertEquals(Optional.of(found), cache.lookup(SELF.key(other), Optional.empty()));
  }

  private static StatRequest stat(FileRef file) {
    return StatRequest.newBuilder().setFile(file).build();
  }
}
