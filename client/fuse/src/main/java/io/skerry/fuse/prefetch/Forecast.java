package io.skerry.fuse.prefetch;

import io.skerry.proto.types.FileType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// What programs will open next, by what they have listed and opened.
///
/// @param <D> names a directory
final class Forecast<D> {
  /// Of the listings that were used last; some 15 MB.
  static final int ENTRIES_MAX = 100_000;

  /// What a listing takes by itself, in entries.
  private static final int LISTING_ENTRIES = 4;

  /// In directories that are listed ahead, if they are like the last one. More would push each
  /// other out of the library's memory.
  private static final int ENTRIES_AHEAD = 8_000;

  private final SequencedMap<D, Listed> listings = new LinkedHashMap<>(16, 0.75f, true);
  private final Pace files = new Pace();
  private final Pace directories = new Pace();
  private int entries;
  private int lastSize = 1;

  private record Listed(Run files, Run directories) {
    int size() {
      return LISTING_ENTRIES + files.size() + directories.size();
    }

    Run of(FileType type) {
      return type == FileType.DIRECTORY ? directories : files;
    }
  }

  /// A program begins to read a directory.
  synchronized void listing(D directory) {
    Listed begun = new Listed(new Run(), new Run());
    Listed former = listings.put(directory, begun);
    grown(begun.size() - (former == null ? 0 : former.size()));
  }

  /// It is given an entry; nothing is noted without {@link #listing}.
  synchronized void listed(D directory, String name, long inode, FileType type) {
    Listed listed = listings.get(directory);
    boolean opened = type == FileType.REGULAR || type == FileType.DIRECTORY;
    if (listed != null && opened && listed.size() < ENTRIES_MAX) {
      int before = listed.size();
      listed.of(type).add(name, inode);
      lastSize = listed.size();
      grown(lastSize - before);
    }
  }

  private void grown(int by) {
    entries += by;
    while (entries > ENTRIES_MAX) {
      entries -= listings.pollFirstEntry().getValue().size();
    }
  }

  /// A program opens an entry; answers which others of that type to ask for now.
  synchronized List<Run.Entry> opens(D directory, long inode, FileType type, long nowNanos) {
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
