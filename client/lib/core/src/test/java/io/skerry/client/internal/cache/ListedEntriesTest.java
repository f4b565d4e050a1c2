package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import io.skerry.proto.rpc.StatRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// P2 for entries cached from a listing. The directory is inode 2 and contains inodes 5 and 6.
class ListedEntriesTest {
  private static final long PATH_KEY = 1L << 62;
  private static final Duration TTL = CacheableQuery.LIST.ttl();

  private long now;
  private final MetadataCache cache = new MetadataCache(1 << 20, Duration.ZERO, () -> now);
  private final RemotePath directory = new RemotePath("demo", List.of()).from(new StartInode(2));
  private final MetadataCache.PendingRequest pending;

  ListedEntriesTest() {
    cache.startLease(7, Long.MAX_VALUE);
    pending =
        cache.beginRequest(
            SELF.key(ListRequest.newBuilder().setDirectory(directory.reference()).build()));
  }

  private static DelegationInfo delegation(Long... keys) {
    return DelegationInfo.newBuilder().setSequence(1).addAllInvalidationKeys(List.of(keys)).build();
  }

  private void respond(ListReply.Builder page) {
    for (long inode : List.of(5L, 6L)) {
      page.addEntriesBuilder().setName("f" + inode).getAttributesBuilder().setInode(inode);
    }
    cache.putListedEntries(pending, page.build());
    cache.complete(pending, page.build(), CacheableQuery.LIST.delegated().apply(page.build()), TTL);
  }

  private List<String> cached() {
    return Stream.of("f5", "f6").filter(this::cached).toList();
  }

  private boolean cached(String name) {
    return cache
        .lookup(
            SELF.key(StatRequest.newBuilder().setFile(directory.child(name).reference()).build()))
        .isPresent();
  }

  @Test
  void entriesOutliveListingTtl() {
    respond(ListReply.newBuilder().setDelegation(delegation(2L, 5L, 6L)));
    now += TTL.plusSeconds(9).toNanos();
    assertEquals(List.of("f5", "f6"), cached());
  }

  @Test
  void onlyNonSymlinkEntriesServeFollowingLookups() {
    ListReply.Builder page = ListReply.newBuilder().setDelegation(delegation(2L, 4L, 5L, 6L));
    page.addEntriesBuilder()
        .setName("link")
        .getAttributesBuilder()
        .setInode(4)
        .setType(FileType.SYMBOLIC_LINK);
    respond(page);
    assertTrue(cached("link"));
    assertFalse(cache.lookup(SELF.key(following("link").build())).isPresent());
    assertTrue(cache.lookup(SELF.key(following("f5").build())).isPresent());
    assertFalse(
        cache.lookup(SELF.key(following("f5").setRequiredPermissions(2).build())).isPresent());
  }

  private StatRequest.Builder following(String name) {
    return StatRequest.newBuilder()
        .setFile(directory.child(name).reference().toBuilder().setFollow(true));
  }

  @Test
  void entryDependsOnItsInodeAndPath() {
    respond(
        ListReply.newBuilder().setDelegation(delegation(PATH_KEY, 2L, 5L, 6L)).setListingKey(2));
    cache.recall(List.of(2L));
    assertEquals(List.of("f5", "f6"), cached());
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), cached());
    cache.recall(List.of(PATH_KEY));
    assertEquals(List.of(), cached());
  }

  @Test
  void entriesDependOnTheDirectoryUnlessTheResponseExemptsIt() {
    respond(ListReply.newBuilder().setDelegation(delegation(2L, 5L, 6L)));
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), cached());
    cache.recall(List.of(2L));
    assertEquals(List.of(), cached());
  }

  @Test
  void onlyDelegatedEntriesAreCached() {
    respond(ListReply.newBuilder().setEntryDelegation(delegation(PATH_KEY, 6L)));
    assertEquals(List.of("f6"), cached());
  }

  @Test
  void nothingIsCachedWithoutDelegation() {
    respond(ListReply.newBuilder());
    assertEquals(List.of(), cached());
  }

  @Test
  void nothingIsCachedIfRecallRacesWithListing() {
    cache.recall(List.of(6L));
    respond(ListReply.newBuilder().setEntryDelegation(delegation(PATH_KEY, 6L)));
    assertEquals(List.of(), cached());
  }

  @Test
  void removalReleasesEntryAndDirectoryKeys() {
    respond(
        ListReply.newBuilder().setDelegation(delegation(PATH_KEY, 2L, 5L, 6L)).setListingKey(2));
    SelfInvalidationInfo selfInvalidation =
        cache.selfInvalidate(SELF, directory.child("f5"), SelfInvalidation.Kind.REMOVING);
    assertEquals(
        Set.of(2L, 5L), Set.copyOf(selfInvalidation.getReleased(0).getInvalidationKeysList()));
    assertEquals(List.of("f6"), cached());
  }
}
