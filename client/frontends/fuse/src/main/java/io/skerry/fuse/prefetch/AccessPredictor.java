package io.skerry.fuse.prefetch;

import io.skerry.proto.types.FileType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Predicts which entries will be opened next from recent listings and opens. Thread-safe.
///
/// @param <D> the directory key type
final class AccessPredictor<D> {
  /// Total number of entries in the LRU cache of listings; about 15 MB.
  static final int MAX_ENTRIES = 100_000;

  static final int MAX_DIRECTORY_DEPTH = 32;
  private static final int MAX_FILE_DEPTH = 64;

  /// Files are predicted a quarter of the depth at a time, so that they share a request.
  private static final int BATCHES_PER_DEPTH = 4;

  /// Fixed overhead of a listing, measured in entries.
  private static final int LISTING_OVERHEAD = 4;

  /// Entry budget for prefetched directories, whose sizes are estimated from the last listing. More
  /// would thrash the metadata cache.
  private static final int MAX_PREFETCH_ENTRIES = 8_000;

  private final SequencedMap<D, Listing> listings = new LinkedHashMap<>(16, 0.75f, true);
  private final AccessRateTracker files = new AccessRateTracker(MAX_FILE_DEPTH);
  private final AccessRateTracker directories = new AccessRateTracker(MAX_DIRECTORY_DEPTH);
  private int entries;
  private int lastSize = 1;

  private record Listing(ListingScan files, ListingScan directories) {
    int size() {
      return LISTING_OVERHEAD + files.size() + directories.size();
    }

    ListingScan of(FileType type) {
      return type == FileType.DIRECTORY ? directories : files;
    }
  }

  /// Records the start of a directory listing.
  synchronized void onListingStart(D directory) {
    Listing fresh = new Listing(new ListingScan(), new ListingScan());
    Listing previous = listings.put(directory, fresh);
    growAndEvict(fresh.size() - (previous == null ? 0 : previous.size()));
  }

  /// Records an entry returned to the application. Ignored without a preceding {@link
  /// #onListingStart}.
  synchronized void onEntryListed(D directory, String name, long inode, FileType type) {
    Listing listing = listings.get(directory);
    boolean prefetchable = type == FileType.REGULAR || type == FileType.DIRECTORY;
    if (listing != null && prefetchable && listing.size() < MAX_ENTRIES) {
      int before = listing.size();
      listing.of(type).add(name, inode);
      lastSize = listing.size();
      growAndEvict(lastSize - before);
    }
  }

  private void growAndEvict(int delta) {
    entries += delta;
    while (entries > MAX_ENTRIES) {
      entries -= listings.pollFirstEntry().getValue().size();
    }
  }

  /// Records an open and returns the entries of the same type to prefetch.
  synchronized List<ListingScan.Entry> onOpen(
      D directory, long inode, FileType type, long nowNanos) {
    Listing listing = listings.get(directory);
    if (listing == null || !listing.of(type).recordOpen(inode)) {
      return List.of();
    }
    int depth =
        type == FileType.DIRECTORY
            ? Math.min(directories.recordAccess(nowNanos), MAX_PREFETCH_ENTRIES / lastSize)
            : files.recordAccess(nowNanos);
    return listing
        .of(type)
        .predict(depth, type == FileType.DIRECTORY ? 1 : depth / BATCHES_PER_DEPTH);
  }
}
