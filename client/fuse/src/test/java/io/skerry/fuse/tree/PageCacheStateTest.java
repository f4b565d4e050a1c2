package io.skerry.fuse.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.fuse.protocol.StalePages;
import io.skerry.fuse.protocol.StalePages.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Orders of events that a busy kernel brings about now and then.
@Timeout(60)
final class PageCacheStateTest {
  private static final int ONE = 11;
  private static final int OTHER = 12;
  private static final int PAGE = 4_096;
  private static final int SIZE = PAGE + 100;

  private final PageCacheState pages = new PageCacheState();

  @BeforeEach
  void open() {
    pages.switchVersion(5);
  }

  private void read(int page, int thread) {
    try (PageCacheState.Fill fill = pages.beginFill(page(page), thread)) {
      fill.markServed(SIZE);
    }
  }

  private static Range page(long index) {
    return new Range(index * PAGE, (index + 1) * PAGE);
  }

  private boolean kept() {
    return pages.invalidateOnOpen(ONE).isEmpty();
  }

  private static List<Range> drops(StalePages old) {
    List<Range> told = new ArrayList<>();
    old.invalidate(told::add);
    return told;
  }

  private static void awaitWaiting(Thread thread) {
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
  }

  @Test
  void ownWritesAndCommitsLeaveThePagesGood() {
    read(0, OTHER);
    pages.recordWrite(new Range(0, 10), ONE);
    assertTrue(kept());
    pages.recordCommit(6);
    pages.switchVersion(6);
    assertTrue(kept());
    assertEquals(6, pages.version());
    assertEquals(List.of(), drops(pages::invalidateStale));

    pages.recordCommit(8);
    pages.switchVersion(8);
    assertEquals(0, pages.version());
    assertFalse(kept(), "somebody has committed in between");
  }

  @Test
  void whoComesBeforeAnOpenHasDroppedThemDropsThemToo() {
    read(0, ONE);
    pages.switchVersion(6);
    Runnable first = pages.invalidateOnOpen(ONE).orElseThrow();
    assertFalse(kept());
    assertEquals(List.of(Range.ALL), drops(pages::invalidateStale));
    assertTrue(kept());
    first.run();
    assertTrue(kept());
  }

  @Test
  void aDropDoesNotCountForAChangeAfterItsBeginning() {
    read(1, ONE);
    pages.switchVersion(6);
    Runnable early = pages.invalidateOnOpen(ONE).orElseThrow();
    read(1, ONE);
    pages.switchVersion(7);
    early.run();
    assertTrue(pages.hasStaleEof());
    assertFalse(kept());
  }

  @Test
  void aPageThatAnotherThreadHasReadBetweenADropAndAWriteMayLackThat() {
    read(0, ONE);
    pages.switchVersion(6);
    pages.invalidateOnOpen(OTHER).orElseThrow().run();
    read(0, OTHER);
    pages.recordWrite(new Range(0, 10), ONE);
    pages.invalidateOnOpen(ONE).orElseThrow().run();

    read(0, ONE);
    pages.recordWrite(new Range(0, 10), ONE);
    assertTrue(kept(), "he has read it himself");
    read(0, OTHER);
    pages.recordWrite(new Range(0, 10), ONE);
    assertTrue(kept(), "nothing was dropped since the write before");
  }

  @Test
  void theEndIsDroppedOnceIfItWasReadBeforeAChange() {
    read(0, ONE);
    pages.switchVersion(6);
    assertFalse(pages.hasStaleEof());
    read(1, ONE);
    assertEquals(List.of(), drops(pages::invalidateEof));
    pages.markStale();
    assertTrue(pages.isEofThread(ONE));
    assertFalse(pages.isEofThread(OTHER));
    assertEquals(List.of(new Range(SIZE, 2 * PAGE)), drops(pages::invalidateEof));
    assertEquals(List.of(), drops(pages::invalidateEof));
    assertFalse(kept(), "the first page is still there");
  }

  @Test
  void anEndThatTheKernelAsksForAgainHasBeenDropped() {
    read(1, ONE);
    pages.switchVersion(6);
    read(0, ONE);
    assertTrue(pages.hasStaleEof());
    read(1, OTHER);
    assertFalse(pages.hasStaleEof());
  }

  @Test
  void aLockAfterAChangeMakesVoidOldSizesOnce() {
    assertEquals(List.of(), drops(pages::invalidateStale));
    pages.switchVersion(6);
    assertEquals(List.of(Range.NONE), drops(pages::invalidateStale));
    assertEquals(List.of(), drops(pages::invalidateStale));
  }

  @Test
  void dropsWaitForReadsAndThoseThatAreNeedlessByThenAreLeftOut() throws Exception {
    read(1, ONE);
    PageCacheState.Fill fill = pages.beginFill(page(1), ONE);
    pages.switchVersion(6);
    List<Range> told = new CopyOnWriteArrayList<>();
    Thread lock = Thread.ofPlatform().start(() -> pages.invalidateStale(told::add));
    awaitWaiting(lock);
    Thread look = Thread.ofPlatform().start(() -> pages.invalidateEof(told::add));
    awaitWaiting(look);
    assertEquals(List.of(), told);
    fill.close();
    lock.join();
    look.join();
    assertEquals(List.of(Range.ALL), told);
  }
}
