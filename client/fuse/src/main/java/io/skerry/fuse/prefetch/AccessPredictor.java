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

  /// Fixed overhead of a listing, measured in entries.
  private static final int LISTING_ENTRIES = 4;

  /// Entry budget for prefetched directories, whose sizes are estimated from the last listing. More
  /// would thrash the metadata cache.
  private static final int ENTRIES_AHEAD = 8_000;

  private final SequencedMap<D, Listed> listings = new LinkedHashMap<>(16, 0.75f, true);
  private final AccessRateTracker files = new AccessRateTracker();
  private final AccessRateTracker directories = new AccessRateTracker();
  private int entries;
  private int lastSize = 1;

  private record Listed(ListingScan files, ListingScan directories) {
    int size() {
      return LISTING_ENTRIES + files.size() + directories.size();
    }

    ListingScan of(FileType type) {
      return type == FileType.DIRECTORY ? directories : files;
    }
  }

  /// Records the start of a directory listing.
  synchronized void listing(D directory) {
    Listed begun = new Listed(new ListingScan(), new ListingScan());
    Listed former = listings.put(directory, begun);
    grown(begun.size() - (former == null ? 0 : former.size()));
  }

  /// Records an entry returned to the application. Ignored without a preceding {@link
  /// #onListingStart}.
  synchronized void listed(D directory, String name, long inode, FileType type) {
    Listed listed = listings.get(directory);
    boolean opened = type == FileType.REGULAR || type == FileType.DIRECTORY;
    if (listed != null && opened && listed.size() < MAX_ENTRIES) {
      int before = listed.size();
      listed.of(type).add(name, inode);
      lastSize = listed.size();
      grown(lastSize - before);
    }
  }

  private void grown(int by) {
    entries += by;
    while (entries > MAX_ENTRIES) {
      entries -= listings.pollFirstEntry().getValue().size();
    }
  }

  /// Records an open and returns the entries of the same type to prefetch.
  synchronized List<ListingScan.Entry> opens(
      D directory, long inode, FileType type, long nowNanos) {
    Listed listed = listings.get(directory);
    if (listed == null || !listed.of(type).reach(inode)) {
      return List.of();
    }
    int width =
        type == FileType.DIRECTORY
            ? Math.min(directories.step(nowNanos), ENTRIES_AHEAD / lastSize)
            : files.step(nowNanos);
    return listed.of(type).next(width);
  }
}
