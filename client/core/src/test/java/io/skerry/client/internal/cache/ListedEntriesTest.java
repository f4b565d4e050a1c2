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

/// P2 for what a listing of directory 2, with the files 5 and 6, says of single entries.
class ListedEntriesTest {
  private static final long WAY = 1L << 62;
  private static final Duration LIFE = CacheableQuery.LIST.ttl();

  private long now;
  private final MetadataCache cache = new MetadataCache(1 << 20, Duration.ZERO, () -> now);
  private final RemotePath directory = new RemotePath("demo", List.of()).from(new StartInode(2));
  private final MetadataCache.PendingRequest asked;

  ListedEntriesTest() {
    cache.startLease(7, Long.MAX_VALUE);
    asked =
        cache.beginRequest(
            SELF.key(ListRequest.newBuilder().setDirectory(directory.reference()).build()));
  }

  private static DelegationInfo on(Long... marks) {
    return DelegationInfo.newBuilder()
        .setSequence(1)
        .addAllInvalidationKeys(List.of(marks))
        .build();
  }

  private void answer(ListReply.Builder page) {
    for (long inode : List.of(5L, 6L)) {
      page.addEntriesBuilder().setName("f" + inode).getAttributesBuilder().setInode(inode);
    }
    cache.putListedEntries(asked, page.build());
    cache.complete(asked, page.build(), CacheableQuery.LIST.delegated().apply(page.build()), LIFE);
  }

  private List<String> known() {
    return Stream.of("f5", "f6").filter(this::known).toList();
  }

  private boolean known(String name) {
    return cache
        .lookup(
            SELF.key(StatRequest.newBuilder().setFile(directory.child(name).reference()).build()))
        .isPresent();
  }

  @Test
  void whoIsGivenAnOldPageHasTimeToLookAtItsEntries() {
    answer(ListReply.newBuilder().setDelegation(on(2L, 5L, 6L)));
    now += LIFE.plusSeconds(9).toNanos();
    assertEquals(List.of("f5", "f6"), known());
  }

  @Test
  void anEntryAnswersWhoFollowsLinksUnlessItIsOne() {
    ListReply.Builder page = ListReply.newBuilder().setDelegation(on(2L, 4L, 5L, 6L));
    page.addEntriesBuilder()
        .setName("link")
        .getAttributesBuilder()
        .setInode(4)
        .setType(FileType.SYMBOLIC_LINK);
    answer(page);
    assertTrue(known("link"));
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
  void eachHangsOnItselfAndOnTheWay() {
    answer(ListReply.newBuilder().setDelegation(on(WAY, 2L, 5L, 6L)).setListingKey(2));
    cache.recall(List.of(2L));
    assertEquals(List.of("f5", "f6"), known());
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), known());
    cache.recall(List.of(WAY));
    assertEquals(List.of(), known());
  }

  @Test
  void entriesDependOnTheDirectoryUnlessTheResponseExemptsIt() {
    answer(ListReply.newBuilder().setDelegation(on(2L, 5L, 6L)));
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), known());
    cache.recall(List.of(2L));
    assertEquals(List.of(), known());
  }

  @Test
  void onlyThoseAtRestAreKept() {
    answer(ListReply.newBuilder().setEntryDelegation(on(WAY, 6L)));
    assertEquals(List.of("f6"), known());
  }

  @Test
  void noneIsKeptWithoutAGrant() {
    answer(ListReply.newBuilder());
    assertEquals(List.of(), known());
  }

  @Test
  void norIfARecallHasCrossedThePage() {
    cache.recall(List.of(6L));
    answer(ListReply.newBuilder().setEntryDelegation(on(WAY, 6L)));
    assertEquals(List.of(), known());
  }

  @Test
  void whoRemovesOneGivesItBackWithTheDirectory() {
    answer(ListReply.newBuilder().setDelegation(on(WAY, 2L, 5L, 6L)).setListingKey(2));
    SelfInvalidationInfo foreseen =
        cache.selfInvalidate(SELF, directory.child("f5"), SelfInvalidation.Kind.REMOVING);
    assertEquals(Set.of(2L, 5L), Set.copyOf(foreseen.getReleased(0).getInvalidationKeysList()));
    assertEquals(List.of("f6"), known());
  }
}
