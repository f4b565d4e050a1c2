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

/// Tests interleavings of page cache events that occur occasionally under load.
@Timeout(60)
final class PageCacheStateTest {
  private static final int THREAD = 11;
  private static final int OTHER_THREAD = 12;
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

  private boolean openKeepsCache() {
    return pages.invalidateOnOpen(THREAD).isEmpty();
  }

  private static List<Range> invalidatedRanges(StalePages stale) {
    List<Range> invalidated = new ArrayList<>();
    stale.invalidate(invalidated::add);
    return invalidated;
  }

  private static void awaitWaiting(Thread thread) {
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
  }

  @Test
  void localWritesAndCommitsKeepPagesValid() {
    read(0, OTHER_THREAD);
    pages.recordWrite(new Range(0, 10), THREAD);
    assertTrue(openKeepsCache());
    pages.recordCommit(6);
    pages.switchVersion(6);
    assertTrue(openKeepsCache());
    assertEquals(6, pages.version());
    assertEquals(List.of(), invalidatedRanges(pages::invalidateStale));

    pages.recordCommit(8);
    pages.switchVersion(8);
    assertEquals(0, pages.version());
    assertFalse(openKeepsCache(), "another client committed in between");
  }

  @Test
  void pagesStayStaleUntilAnInvalidationCompletes() {
    read(0, THREAD);
    pages.switchVersion(6);
    Runnable first = pages.invalidateOnOpen(THREAD).orElseThrow();
    assertFalse(openKeepsCache());
    assertEquals(List.of(Range.ALL), invalidatedRanges(pages::invalidateStale));
    assertTrue(openKeepsCache());
    first.run();
    assertTrue(openKeepsCache());
  }

  @Test
  void invalidationDoesNotCoverLaterChange() {
    read(1, THREAD);
    pages.switchVersion(6);
    Runnable early = pages.invalidateOnOpen(THREAD).orElseThrow();
    read(1, THREAD);
    pages.switchVersion(7);
    early.run();
    assertTrue(pages.hasStaleEof());
    assertFalse(openKeepsCache());
  }

  @Test
  void concurrentReadBetweenInvalidationAndWriteMakesPageStale() {
    read(0, THREAD);
    pages.switchVersion(6);
    pages.invalidateOnOpen(OTHER_THREAD).orElseThrow().run();
    read(0, OTHER_THREAD);
    pages.recordWrite(new Range(0, 10), THREAD);
    pages.invalidateOnOpen(THREAD).orElseThrow().run();

    read(0, THREAD);
    pages.recordWrite(new Range(0, 10), THREAD);
    assertTrue(openKeepsCache(), "the writing thread read the page itself");
    read(0, OTHER_THREAD);
    pages.recordWrite(new Range(0, 10), THREAD);
    assertTrue(openKeepsCache(), "no invalidation since the previous write");
  }

  @Test
  void staleEofPageIsInvalidatedOnce() {
    read(0, THREAD);
    pages.switchVersion(6);
    assertFalse(pages.hasStaleEof());
    read(1, THREAD);
    assertEquals(List.of(), invalidatedRanges(pages::invalidateEof));
    pages.markStale();
    assertTrue(pages.isEofThread(THREAD));
    assertFalse(pages.isEofThread(OTHER_THREAD));
    assertEquals(List.of(new Range(SIZE, 2 * PAGE)), invalidatedRanges(pages::invalidateEof));
    assertEquals(List.of(), invalidatedRanges(pages::invalidateEof));
    assertFalse(openKeepsCache(), "the first page is still stale");
  }

  @Test
  void rereadingEofPageClearsStaleness() {
    read(1, THREAD);
    pages.switchVersion(6);
    read(0, THREAD);
    assertTrue(pages.hasStaleEof());
    read(1, OTHER_THREAD);
    assertFalse(pages.hasStaleEof());
  }

  @Test
  void lockAfterChangeInvalidatesSizeOnce() {
    assertEquals(List.of(), invalidatedRanges(pages::invalidateStale));
    pages.switchVersion(6);
    assertEquals(List.of(Range.NONE), invalidatedRanges(pages::invalidateStale));
    assertEquals(List.of(), invalidatedRanges(pages::invalidateStale));
  }

  @Test
  void invalidationsWaitForReadsAndRedundantOnesAreSkipped() throws Exception {
    read(1, THREAD);
    PageCacheState.Fill fill = pages.beginFill(page(1), THREAD);
    pages.switchVersion(6);
    List<Range> invalidated = new CopyOnWriteArrayList<>();
    Thread lock = Thread.ofPlatform().start(() -> pages.invalidateStale(invalidated::add));
    awaitWaiting(lock);
    Thread stat = Thread.ofPlatform().start(() -> pages.invalidateEof(invalidated::add));
    awaitWaiting(stat);
    assertEquals(List.of(), invalidated);
    fill.close();
    lock.join();
    stat.join();
    assertEquals(List.of(Range.ALL), invalidated);
  }
}
