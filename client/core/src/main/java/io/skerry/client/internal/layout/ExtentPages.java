package io.skerry.client.internal.layout;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Caches a reader's extent pages, newest first, and sizes the next request. Each extent costs the
/// server two rows and a grant, so random reads fetch small pages and sequential reads increasingly
/// large ones (ADR 0137). Guarded by the reader's lock.
public final class ExtentPages {
  /// This many extents cost about as much as the request overhead.
  static final int FEW = 64;

  static final int MANY = 1_024;
  private static final int GROWTH = 4;

  /// Limit across all pages. Each page counts as at least `MIN_PAGE_SIZE`.
  private static final int MAX_KEPT = 4 * MANY;

  private final Deque<ExtentPage> pages = new ArrayDeque<>();

  public Optional<ExtentPage> first(Predicate<ExtentPage> wanted) {
    for (ExtentPage page : pages) {
      if (wanted.test(page)) {
        return Optional.of(page);
      }
    }
    return Optional.empty();
  }

  public List<ExtentPage> all(Predicate<ExtentPage> wanted) {
    return pages.stream().filter(wanted).toList();
  }

  /// Returns the number of extents to request at an uncached position.
  public int wantedAt(long position) {
    return first(page -> page.to() == position)
        .map(before -> Math.min(MANY, GROWTH * weight(before)))
        .orElse(FEW);
  }

  /// Returns the number of extents to request when reloading a page.
  public static int wantedAgain(ExtentPage page) {
    return page.extents().size() <= FEW ? FEW : MANY;
  }

  private static int weight(ExtentPage page) {
    return Math.max(FEW, page.extents().size());
  }

  /// Adds a page, replacing one with the same start and evicting the oldest if necessary.
  public void keep(ExtentPage loaded) {
    pages.removeIf(page -> page.from() == loaded.from());
    pages.addFirst(loaded);
    int kept = pages.stream().mapToInt(ExtentPages::weight).sum();
    while (kept > MAX_KEPT && pages.size() > 1) {
      kept -= weight(pages.removeLast());
    }
  }

  /// Replaces a page, unless it has been evicted.
  public void replace(ExtentPage old, ExtentPage renewed) {
    if (pages.contains(old)) {
      keep(renewed);
    }
  }

  /// Marks the grants for a position as expired.
  public void expire(long position) {
    List<ExtentPage> kept =
        pages.stream().map(page -> page.covers(position) ? page.expired() : page).toList();
    pages.clear();
    pages.addAll(kept);
  }
}
