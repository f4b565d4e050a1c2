package io.skerry.client.internal.namespace;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileStatus;
import io.skerry.client.TreeEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.time.Timers;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;

/// Prefetches the first pages of the directories that a depth-first traversal will visit next (ADR
/// 0122). Prefetching stops when the caller stops iterating.
public final class TreeWalk {
  static final int MAX_CALLS = 16;
  static final int MAX_PAGES = 1_024;

  /// Soft limit on the entries and locations in prefetched pages; requests in flight may exceed it.
  static final int MAX_HELD = 20_000;

  /// The traversal never waits for a free thread: it runs unstarted prefetches itself.
  public static final Executor THREADS = Timers.daemons("skerry-walk", 2 * MAX_CALLS, MAX_PAGES);

  private final Pages pages;
  private final int levels;
  private final Executor threads;

  // Keyed by tree position: the entry index at each level.
  private final NavigableMap<long[], String> known = new TreeMap<>(Arrays::compare);
  private final NavigableMap<long[], Ahead> ahead = new TreeMap<>(Arrays::compare);

  /// Grows as the traversal advances, because many callers stop at the first file.
  private int maxPages;

  private int held;
  private int calls;

  public interface Pages {
    DirectoryPage after(String directory, String name) throws SkerryException;
  }

  /// @param levels depth to prefetch; deeper directories are fetched on demand
  public TreeWalk(Pages pages, int levels, Executor threads) {
    this.pages = pages;
    this.levels = levels;
    this.threads = threads;
  }

  public Iterator<TreeEntry> begin(String directory) throws SkerryException {
    return new Entries(new long[0], directory);
  }

  /// Advances to a position, discards earlier prefetches and returns the one for that position.
  private synchronized Optional<Ahead> reached(long[] place) {
    Optional<Ahead> there = Optional.ofNullable(ahead.get(place));
    Map<long[], Ahead> passed = ahead.headMap(place, true);
    passed.values().forEach(page -> held -= page.weight);
    passed.clear();
    known.headMap(place, true).clear();
    maxPages = Math.min(MAX_PAGES, maxPages + MAX_CALLS);
    goAhead();
    return there;
  }

  /// Queues the subdirectories in a page for prefetching.
  ///
  /// @param first index of the page's first entry in its directory
  private synchronized void found(long[] place, long first, DirectoryPage page) {
    long number = first;
    for (FileStatus entry : page.entries()) {
      if (entry.isDirectory() && place.length + 1 < levels) {
        long[] its = below(place, number);
        if (!ahead.containsKey(its)) {
          known.put(its, entry.path());
        }
      }
      number++;
    }
    goAhead();
  }

  private static long[] below(long[] place, long number) {
    long[] below = Arrays.copyOf(place, place.length + 1);
    below[place.length] = number;
    return below;
  }

  private synchronized void goAhead() {
    while (!known.isEmpty() && calls < MAX_CALLS && ahead.size() < maxPages && held < MAX_HELD) {
      Map.Entry<long[], String> next = known.pollFirstEntry();
      Ahead page = new Ahead(next.getKey(), next.getValue());
      try {
        threads.execute(page.call);
      } catch (RejectedExecutionException e) {
        return; // it will be listed on demand
      }
      ahead.put(next.getKey(), page);
      calls++;
    }
  }

  /// The prefetch of a directory's first page.
  private final class Ahead {
    private final String directory;
    private final FutureTask<DirectoryPage> call;
    private int weight;

    Ahead(long[] place, String directory) {
      this.directory = directory;
      call = new FutureTask<>(() -> fetch(place));
    }

    private DirectoryPage fetch(long[] place) throws SkerryException {
      try {
        DirectoryPage page = pages.after(directory, "");
        synchronized (TreeWalk.this) {
          if (equals(ahead.get(place))) {
            weight =
                page.entries().size()
                    + page.locations().values().stream().mapToInt(List::size).sum();
            held += weight;
            found(place, 0, page);
          }
        }
        return page;
      } finally {
        synchronized (TreeWalk.this) {
          calls--;
          goAhead();
        }
      }
    }

    /// Returns the page, or empty on failure. The error may be outdated, so the caller repeats the
    /// request.
    Optional<DirectoryPage> await() {
      call.run();
      try {
        return Optional.of(call.get()); // bounded by the request deadline
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      } catch (ExecutionException e) {
        return Optional.empty();
      }
    }
  }

  private final class Entry implements TreeEntry {
    private final long[] place;
    private final FileStatus status;
    private final Optional<List<ContentLocation>> locations;

    Entry(long[] place, FileStatus status, DirectoryPage page) {
      this.place = place;
      this.status = status;
      this.locations = Optional.ofNullable(page.locations().get(status.name()));
    }

    @Override
    public FileStatus status() {
      return status;
    }

    @Override
    public Optional<List<ContentLocation>> locations() {
      return locations;
    }

    @Override
    public Iterator<TreeEntry> entries() throws SkerryException {
      return new Entries(place, status.path());
    }
  }

  /// Iterates over one directory, with one page in memory at a time.
  private final class Entries implements Iterator<TreeEntry> {
    private final long[] place;
    private final String directory;
    private final Queue<TreeEntry> left = new ArrayDeque<>();
    private Optional<String> moreAfter = Optional.empty();
    private long count;

    Entries(long[] place, String directory) throws SkerryException {
      this.place = place;
      this.directory = directory;
      // If the parent was listed again, this position may now be another directory.
      Optional<DirectoryPage> fetched =
          reached(place).filter(it -> it.directory.equals(directory)).flatMap(Ahead::await);
      take(fetched.isPresent() ? fetched.get() : pages.after(directory, ""));
    }

    private void take(DirectoryPage page) {
      found(place, count, page);
      for (FileStatus status : page.entries()) {
        left.add(new Entry(below(place, count++), status, page));
      }
      moreAfter = page.more() ? Optional.of(page.last()) : Optional.empty();
    }

    @Override
    public boolean hasNext() {
      while (left.isEmpty() && moreAfter.isPresent()) {
        try {
          take(pages.after(directory, moreAfter.get()));
        } catch (SkerryException e) {
          throw new UncheckedIOException(e);
        }
      }
      return !left.isEmpty();
    }

    @Override
    public TreeEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return left.remove();
    }
  }
}
