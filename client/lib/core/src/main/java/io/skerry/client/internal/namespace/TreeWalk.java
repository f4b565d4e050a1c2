package io.skerry.client.internal.namespace;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileStatus;
import io.skerry.client.TreeEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.Timers;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Prefetches the first pages of the directories that a depth-first traversal will visit next (ADR
/// 0031). Prefetching stops when the caller stops iterating.
///
/// Each subdirectory is listed under the inode that its parent's listing showed. Replacing it or an
/// ancestor, for example with a symbolic link, therefore fails with STALE.
public final class TreeWalk {
  static final int MAX_CALLS = 16;
  static final int MAX_PAGES = 1_024;

  /// Soft limit on the entries and locations in prefetched pages; requests in flight may exceed it.
  static final int MAX_BUFFERED = 20_000;

  /// Limit on the unvisited entries that the ancestors of a directory keep in memory. The outermost
  /// ancestors drop theirs and fetch them again later.
  static final int MAX_RETAINED = 40_000;

  private static final int MAX_QUEUED_BYTES = 16 << 20;

  /// Approximate memory of an entry without its path.
  private static final int ENTRY_BYTES = 256;

  /// The traversal never waits for a free thread: it runs unstarted prefetches itself.
  public static final Executor THREADS = Timers.newPool("skerry-walk", 2 * MAX_CALLS, MAX_PAGES);

  private final Pages pages;
  private final int levels;
  private final Executor threads;

  // Keyed by tree position: the entry index at each level.
  private final NavigableMap<long[], String> queued = new TreeMap<>(Arrays::compare);
  private final NavigableMap<long[], Prefetch> prefetches = new TreeMap<>(Arrays::compare);

  /// Grows as the traversal advances, because many callers stop at the first file.
  private int maxPages;

  private int buffered;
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
    return new Entries(null, new long[0], directory);
  }

  /// Advances to a position, discards earlier prefetches and returns the one for that position.
  private synchronized Optional<Prefetch> advanceTo(long[] position) {
    Optional<Prefetch> current = Optional.ofNullable(prefetches.get(position));
    Map<long[], Prefetch> passed = prefetches.headMap(position, true);
    passed.values().forEach(page -> buffered -= page.weight);
    passed.clear();
    queued.headMap(position, true).clear();
    maxPages = Math.min(MAX_PAGES, maxPages + MAX_CALLS);
    startPrefetches();
    return current;
  }

  /// Queues the subdirectories in a page for prefetching.
  ///
  /// @param first index of the page's first entry in its directory
  private synchronized void queueSubdirectories(long[] position, long first, DirectoryPage page)
      throws SkerryException {
    long index = first;
    for (FileStatus entry : page.entries()) {
      if (entry.isDirectory() && position.length + 1 < levels) {
        long[] child = childPosition(position, index);
        if (!prefetches.containsKey(child)) {
          queued.put(child, pinned(entry));
          int bytes = ENTRY_BYTES + entry.path().length() + Long.BYTES * child.length;
          while (queued.size() > MAX_QUEUED_BYTES / bytes) {
            queued.pollLastEntry(); // it will be listed on demand
          }
        }
      }
      index++;
    }
    startPrefetches();
  }

  private static String pinned(FileStatus directory) throws SkerryException {
    RemotePath path = RemotePath.parse(directory.path());
    return path.names().isEmpty() ? directory.path() : path.expecting(directory.inode()).text();
  }

  /// Returns how many times an entry of this directory counts toward the limits.
  private static int entryWeight(String directory) {
    return 1 + directory.length() / ENTRY_BYTES;
  }

  private static long[] childPosition(long[] position, long index) {
    long[] child = Arrays.copyOf(position, position.length + 1);
    child[position.length] = index;
    return child;
  }

  private synchronized void startPrefetches() {
    while (!queued.isEmpty()
        && calls < MAX_CALLS
        && prefetches.size() < maxPages
        && buffered < MAX_BUFFERED) {
      Map.Entry<long[], String> next = queued.pollFirstEntry();
      Prefetch page = new Prefetch(next.getKey(), next.getValue());
      try {
        threads.execute(page.call);
      } catch (RejectedExecutionException e) {
        return; // it will be listed on demand
      }
      prefetches.put(next.getKey(), page);
      calls++;
    }
  }

  /// The prefetch of a directory's first page.
  private final class Prefetch {
    private final String directory;
    private final FutureTask<DirectoryPage> call;
    private int weight;

    Prefetch(long[] position, String directory) {
      this.directory = directory;
      call = new FutureTask<>(() -> fetch(position));
    }

    private DirectoryPage fetch(long[] position) throws SkerryException {
      try {
        DirectoryPage page = pages.after(directory, "");
        synchronized (TreeWalk.this) {
          if (equals(prefetches.get(position))) {
            weight =
                page.entries().size() * entryWeight(directory)
                    + page.locations().values().stream().mapToInt(List::size).sum();
            buffered += weight;
            queueSubdirectories(position, 0, page);
          }
        }
        return page;
      } finally {
        synchronized (TreeWalk.this) {
          calls--;
          startPrefetches();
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
    private final Entries parent;
    private final long index;
    private final FileStatus status;
    private final Optional<List<ContentLocation>> locations;

    Entry(Entries parent, long index, FileStatus status, DirectoryPage page) {
      this.parent = parent;
      this.index = index;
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
      parent.trimAncestors();
      return new Entries(parent, childPosition(parent.position, index), pinned(status));
    }
  }

  /// Iterates over one directory, with one page in memory at a time.
  private final class Entries implements Iterator<TreeEntry> {
    private final @Nullable Entries parent;
    private final long[] position;
    private final String directory;
    private final Deque<TreeEntry> remaining = new ArrayDeque<>();
    private Optional<String> moreAfter = Optional.empty();
    private long count;

    Entries(@Nullable Entries parent, long[] position, String directory) throws SkerryException {
      this.parent = parent;
      this.position = position;
      this.directory = directory;
      // If the parent was listed again, this position may now be another directory.
      Optional<DirectoryPage> fetched =
          advanceTo(position).filter(it -> it.directory.equals(directory)).flatMap(Prefetch::await);
      addPage(fetched.isPresent() ? fetched.get() : pages.after(directory, ""));
    }

    private void trimAncestors() {
      long retained = 0;
      for (Entries level = this; level != null; level = level.parent) {
        if (retained > MAX_RETAINED && level.remaining.size() > 1) {
          TreeEntry next = level.remaining.remove(); // hasNext may have promised it
          level.count -= level.remaining.size();
          level.remaining.clear();
          level.remaining.add(next);
          level.moreAfter = Optional.of(next.status().name());
        }
        retained += (long) level.remaining.size() * entryWeight(level.directory);
      }
    }

    private void addPage(DirectoryPage page) throws SkerryException {
      queueSubdirectories(position, count, page);
      for (FileStatus status : page.entries()) {
        remaining.add(new Entry(this, count++, status, page));
      }
      moreAfter = page.hasMore() ? Optional.of(page.last()) : Optional.empty();
    }

    @Override
    public boolean hasNext() {
      while (remaining.isEmpty() && moreAfter.isPresent()) {
        try {
          addPage(pages.after(directory, moreAfter.get()));
        } catch (SkerryException e) {
          throw new UncheckedIOException(e);
        }
      }
      return !remaining.isEmpty();
    }

    @Override
    public TreeEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return remaining.remove();
    }
  }
}
