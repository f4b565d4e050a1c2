package io.skerry.client.internal.layout;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The pages of extents that a reader keeps, the newest first, and how long the next one should be.
/// Each extent costs the service two rows and a grant, so who jumps about asks for few, and who
/// reads on for more each time (ADR 0137). Guarded by the reader.
public final class ExtentPages {
  /// Extents that cost about as much as the call that fetches them.
  static final int FEW = 64;

  static final int MANY = 1_024;
  private static final int GROWTH = 4;

  /// Extents of all pages together; one that has less than a few counts as a few.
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

  /// How many extents to ask for at a position that no page reaches.
  public int wantedAt(long position) {
    return first(page -> page.to() == position)
        .map(before -> Math.min(MANY, GROWTH * weight(before)))
        .orElse(FEW);
  }

  /// How many to ask for to get a page again.
  public static int wantedAgain(ExtentPage page) {
    return page.extents().size() <= FEW ? FEW : MANY;
  }

  private static int weight(ExtentPage page) {
    return Math.max(FEW, page.extents().size());
  }

  /// In place of one with the same beginning; the oldest go.
  public void keep(ExtentPage loaded) {
    pages.removeIf(page -> page.from() == loaded.from());
    pages.addFirst(loaded);
    int kept = pages.stream().mapToInt(ExtentPages::weight).sum();
    while (kept > MAX_KEPT && pages.size() > 1) {
      kept -= weight(pages.removeLast());
    }
  }

  /// Does nothing if the old one has gone meanwhile.
  public void replace(ExtentPage old, ExtentPage renewed) {
    if (pages.contains(old)) {
      keep(renewed);
    }
  }

  /// The grants for this position are not to be used any more.
  public void expire(long position) {
    List<ExtentPage> kept =
        pages.stream().map(page -> page.covers(position) ? page.expired() : page).toList();
    pages.clear();
    pages.addAll(kept);
  }
}
