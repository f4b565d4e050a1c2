package io.skerry.client.internal.cache;

import static io.skerry.client.internal.cache.Principal.OWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.StatRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// P2 for what a listing of directory 2, with the files 5 and 6, says of single entries.
class ListedEntriesTest {
  private static final long WAY = 1L << 62;
  private static final Duration LIFE = CacheableQuery.LIST.life();

  private long now;
  private final MetadataCache cache = new MetadataCache(1 << 20, Duration.ZERO, () -> now);
  private final RemotePath directory = new RemotePath("demo", List.of()).from(new StartInode(2));
  private final MetadataCache.Question asked;

  ListedEntriesTest() {
    cache.begun(7, Long.MAX_VALUE);
    asked =
        cache.ask(OWN.key(ListRequest.newBuilder().setDirectory(directory.reference()).build()));
  }

  private static Delegated on(Long... marks) {
    return Delegated.newBuilder().setNumber(1).addAllInodes(List.of(marks)).build();
  }

  private void answer(ListReply.Builder page) {
    for (long inode : List.of(5L, 6L)) {
      page.addEntriesBuilder().setName("f" + inode).getAttributesBuilder().setInode(inode);
    }
    cache.listed(asked, page.build());
    cache.answered(asked, page.build(), CacheableQuery.LIST.delegated().apply(page.build()), LIFE);
  }

  private List<String> known() {
    return Stream.of("f5", "f6").filter(this::known).toList();
  }

  private boolean known(String name) {
    return cache
        .find(OWN.key(StatRequest.newBuilder().setFile(directory.child(name).reference()).build()))
        .isPresent();
  }

  @Test
  void whoIsGivenAnOldPageHasTimeToLookAtItsEntries() {
    answer(ListReply.newBuilder().setDelegated(on(2L, 5L, 6L)));
    now += LIFE.plusSeconds(9).toNanos();
    assertEquals(List.of("f5", "f6"), known());
  }

  @Test
  void anEntryAnswersWhoFollowsLinksUnlessItIsOne() {
    ListReply.Builder page = ListReply.newBuilder().setDelegated(on(2L, 4L, 5L, 6L));
    page.addEntriesBuilder()
        .setName("link")
        .getAttributesBuilder()
        .setInode(4)
        .setType(FileType.SYMBOLIC_LINK);
    answer(page);
    assertTrue(known("link"));
    assertFalse(cache.find(OWN.key(following("link").build())).isPresent());
    assertTrue(cache.find(OWN.key(following("f5").build())).isPresent());
    assertFalse(cache.find(OWN.key(following("f5").setRights(2).build())).isPresent());
  }

  private StatRequest.Builder following(String name) {
    return StatRequest.newBuilder()
        .setFile(directory.child(name).reference().toBuilder().setFollow(true));
  }

  @Test
  void eachHangsOnItselfAndOnTheWay() {
    answer(ListReply.newBuilder().setDelegated(on(WAY, 2L, 5L, 6L)).setDirectory(2));
    cache.recall(List.of(2L));
    assertEquals(List.of("f5", "f6"), known());
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), known());
    cache.recall(List.of(WAY));
    assertEquals(List.of(), known());
  }

  @Test
  void entriesDependOnTheDirectoryUnlessTheResponseExemptsIt() {
    answer(ListReply.newBuilder().setDelegated(on(2L, 5L, 6L)));
    cache.recall(List.of(5L));
    assertEquals(List.of("f6"), known());
    cache.recall(List.of(2L));
    assertEquals(List.of(), known());
  }

  @Test
  void onlyThoseAtRestAreKept() {
    answer(ListReply.newBuilder().setResting(on(WAY, 6L)));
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
    answer(ListReply.newBuilder().setResting(on(WAY, 6L)));
    assertEquals(List.of(), known());
  }

  @Test
  void whoRemovesOneGivesItBackWithTheDirectory() {
    answer(ListReply.newBuilder().setDelegated(on(WAY, 2L, 5L, 6L)).setDirectory(2));
    Foreseen foreseen = cache.foresee(OWN, directory.child("f5"), SelfInvalidation.Kind.REMOVING);
    assertEquals(Set.of(2L, 5L), Set.copyOf(foreseen.getReturned(0).getInodesList()));
    assertEquals(List.of("f6"), known());
  }
}
