package io.skerry.fuse.prefetch;

import io.skerry.proto.types.FileType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// What programs will open next, by what they have listed and opened.
///
/// @param <D> names a directory
final class AccessPredictor<D> {
  /// Of the listings that were used last; some 15 MB.
  static final int MAX_ENTRIES = 100_000;

  /// What a listing takes by itself, in entries.
  private static final int LISTING_ENTRIES = 4;

  /// In directories that are listed ahead, if they are like the last one. More would push each
  /// other out of the library's memory.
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

  /// A program begins to read a directory.
  synchronized void listing(D directory) {
    Listed begun = new Listed(new ListingScan(), new ListingScan());
    Listed former = listings.put(directory, begun);
    grown(begun.size() - (former == null ? 0 : former.size()));
  }

  /// It is given an entry; nothing is noted without {@link #listing}.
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

  /// A program opens an entry; answers which others of that type to ask for now.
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
