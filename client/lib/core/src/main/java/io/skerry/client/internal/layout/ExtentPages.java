package io.skerry.client.internal.layout;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Caches a reader's extent pages, newest first, and sizes the next request. Each extent costs the
/// server two rows and a grant, so random reads fetch small pages and sequential reads increasingly
/// large ones (ADR 0015). Guarded by the reader's lock.
public final class ExtentPages {
  /// This many extents cost about as much as the request overhead.
  static final int MIN_PAGE_SIZE = 64;

  static final int MAX_PAGE_SIZE = 1_024;
  private static final int GROWTH = 4;

  /// Limit across all pages. Each page counts as at least `MIN_PAGE_SIZE`.
  private static final int MAX_CACHED_EXTENTS = 4 * MAX_PAGE_SIZE;

  private final Deque<ExtentPage> pages = new ArrayDeque<>();

  public Optional<ExtentPage> first(Predicate<ExtentPage> filter) {
    for (ExtentPage page : pages) {
      if (filter.test(page)) {
        return Optional.of(page);
      }
    }
    return Optional.empty();
  }

  public List<ExtentPage> all(Predicate<ExtentPage> filter) {
    return pages.stream().filter(filter).toList();
  }

  /// Returns the number of extents to request at an uncached position.
  public int pageSizeAt(long position) {
    return first(page -> page.to() == position)
        .map(before -> Math.min(MAX_PAGE_SIZE, GROWTH * weight(before)))
        .orElse(MIN_PAGE_SIZE);
  }

  /// Returns the number of extents to request when reloading a page.
  public static int reloadSize(ExtentPage page) {
    return page.extents().size() <= MIN_PAGE_SIZE ? MIN_PAGE_SIZE : MAX_PAGE_SIZE;
  }

  private static int weight(ExtentPage page) {
    return Math.max(MIN_PAGE_SIZE, page.extents().size());
  }

  /// Adds a page, replacing one with the same start and evicting the oldest if necessary.
  public void put(ExtentPage loaded) {
    pages.removeIf(page -> page.from() == loaded.from());
    pages.addFirst(loaded);
    int total = pages.stream().mapToInt(ExtentPages::weight).sum();
    while (total > MAX_CACHED_EXTENTS && pages.size() > 1) {
      total -= weight(pages.removeLast());
    }
  }

  /// Replaces a page, unless it has been evicted.
  public void replace(ExtentPage old, ExtentPage renewed) {
    if (pages.contains(old)) {
      put(renewed);
    }
  }

  /// Marks the grants for a position as expired.
  public void expire(long position) {
    List<ExtentPage> updated =
        pages.stream().map(page -> page.canRead(position) ? page.expired() : page).toList();
    pages.clear();
    pages.addAll(updated);
  }
}
