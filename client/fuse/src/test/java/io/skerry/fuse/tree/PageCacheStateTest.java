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
    pages.show(5);
  }

  private void read(int page, int thread) {
    try (PageCacheState.Fill fill = pages.fill(page(page), thread)) {
      fill.answered(SIZE);
    }
  }

  private static Range page(long index) {
    return new Range(index * PAGE, (index + 1) * PAGE);
  }

  private boolean kept() {
    return pages.dropAtOpen(ONE).isEmpty();
  }

  private static List<Range> drops(StalePages old) {
    List<Range> told = new ArrayList<>();
    old.drop(told::add);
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
    pages.written(new Range(0, 10), ONE);
    assertTrue(kept());
    pages.committed(6);
    pages.show(6);
    assertTrue(kept());
    assertEquals(6, pages.version());
    assertEquals(List.of(), drops(pages::dropAll));

    pages.committed(8);
    pages.show(8);
    assertEquals(0, pages.version());
    assertFalse(kept(), "somebody has committed in between");
  }

  @Test
  void whoComesBeforeAnOpenHasDroppedThemDropsThemToo() {
    read(0, ONE);
    pages.show(6);
    Runnable first = pages.dropAtOpen(ONE).orElseThrow();
    assertFalse(kept());
    assertEquals(List.of(Range.ALL), drops(pages::dropAll));
    assertTrue(kept());
    first.run();
    assertTrue(kept());
  }

  @Test
  void aDropDoesNotCountForAChangeAfterItsBeginning() {
    read(1, ONE);
    pages.show(6);
    Runnable early = pages.dropAtOpen(ONE).orElseThrow();
    read(1, ONE);
    pages.show(7);
    early.run();
    assertTrue(pages.endIsOld());
    assertFalse(kept());
  }

  @Test
  void aPageThatAnotherThreadHasReadBetweenADropAndAWriteMayLackThat() {
    read(0, ONE);
    pages.show(6);
    pages.dropAtOpen(OTHER).orElseThrow().run();
    read(0, OTHER);
    pages.written(new Range(0, 10), ONE);
    pages.dropAtOpen(ONE).orElseThrow().run();

    read(0, ONE);
    pages.written(new Range(0, 10), ONE);
    assertTrue(kept(), "he has read it himself");
    read(0, OTHER);
    pages.written(new Range(0, 10), ONE);
    assertTrue(kept(), "nothing was dropped since the write before");
  }

  @Test
  void theEndIsDroppedOnceIfItWasReadBeforeAChange() {
    read(0, ONE);
    pages.show(6);
    assertFalse(pages.endIsOld());
    read(1, ONE);
    assertEquals(List.of(), drops(pages::dropEnd));
    pages.outdate();
    assertTrue(pages.endIsOf(ONE));
    assertFalse(pages.endIsOf(OTHER));
    assertEquals(List.of(new Range(SIZE, 2 * PAGE)), drops(pages::dropEnd));
    assertEquals(List.of(), drops(pages::dropEnd));
    assertFalse(kept(), "the first page is still there");
  }

  @Test
  void anEndThatTheKernelAsksForAgainHasBeenDropped() {
    read(1, ONE);
    pages.show(6);
    read(0, ONE);
    assertTrue(pages.endIsOld());
    read(1, OTHER);
    assertFalse(pages.endIsOld());
  }

  @Test
  void aLockAfterAChangeMakesVoidOldSizesOnce() {
    assertEquals(List.of(), drops(pages::dropAll));
    pages.show(6);
    assertEquals(List.of(Range.NONE), drops(pages::dropAll));
    assertEquals(List.of(), drops(pages::dropAll));
  }

  @Test
  void dropsWaitForReadsAndThoseThatAreNeedlessByThenAreLeftOut() throws Exception {
    read(1, ONE);
    PageCacheState.Fill fill = pages.fill(page(1), ONE);
    pages.show(6);
    List<Range> told = new CopyOnWriteArrayList<>();
    Thread lock = Thread.ofPlatform().start(() -> pages.dropAll(told::add));
    awaitWaiting(lock);
    Thread look = Thread.ofPlatform().start(() -> pages.dropEnd(told::add));
    awaitWaiting(look);
    assertEquals(List.of(), told);
    fill.close();
    lock.join();
    look.join();
    assertEquals(List.of(Range.ALL), told);
  }
}
