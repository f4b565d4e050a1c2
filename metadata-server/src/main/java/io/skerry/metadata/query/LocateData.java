package io.skerry.metadata.query;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Determines where the data of a file or tree is, in bounded pages. Each page reads one consistent
/// snapshot.
///
/// @param readableOnly whether to skip the files that the caller may not read
/// @param maxRows approximate number of entries and extents per page
public record LocateData(
    Caller caller, FileTarget tree, Cursor cursor, boolean readableOnly, int maxRows) {

  /// A position in a tree.
  ///
  /// @param names relative path of an entry
  /// @param offset the first byte of that entry that has not been counted
  public record Cursor(List<Name> names, long offset) {
    public static final Cursor START = new Cursor(List.of(), 0);
    private static final long END_OF_FILE = Long.MAX_VALUE;

    public Cursor {
      names = List.copyOf(names);
    }
  }

  /// The totals of one page.
  ///
  /// @param damagedBytes the data that is not local and has no intact copy
  /// @param storedChunks the chunks with an intact copy in a store; at most `maxRows`
  /// @param inaccessible entries that were skipped for lack of permission
  /// @param next empty after the last page
  public record Page(
      long localBytes,
      long externalBytes,
      Map<Integer, Long> bytesByStore,
      long damagedBytes,
      List<ChunkId> storedChunks,
      long inaccessible,
      Optional<Cursor> next) {}

  public Page execute(StateReader live) throws RejectedException {
    StateReader state = HistoryView.of(live);
    return new Scan(state, new TreeTraversal(state, caller, tree, cursor.names())).run();
  }

  private final class Scan {
    private final StateReader state;
    private final TreeTraversal traversal;
    private final Map<Integer, Long> bytesByStore = new TreeMap<>();
    private final Set<ChunkId> stored = new LinkedHashSet<>();
    private long localBytes;
    private long externalBytes;
    private long damagedBytes;
    private long unreadable;
    private int rows;

    Scan(StateReader state, TreeTraversal traversal) {
      this.state = state;
      this.traversal = traversal;
    }

    Page run() {
      long offset =
          traversal.start().map(it -> count(it, cursor.offset())).orElse(Cursor.END_OF_FILE);
      while (rows < maxRows) {
        Optional<Inode> entry = traversal.next();
        if (entry.isEmpty()) {
          return page(Optional.empty());
        }
        rows++;
        offset = count(entry.get(), 0);
      }
      return page(Optional.of(new Cursor(traversal.cursor(), offset)));
    }

    /// Counts a file from an offset until the page is full, and returns the offset reached.
    private long count(Inode file, long offset) {
      if (file.type() != FileType.REGULAR || offset >= file.size()) {
        return Cursor.END_OF_FILE;
      } else if (readableOnly && !traversal.canRead(file)) {
        unreadable++;
        return Cursor.END_OF_FILE;
      }
      int limit = Math.max(1, maxRows - rows);
      List<Extent> extents = state.scan(Extent.from(file.namespace(), file.id(), offset), limit);
      extents.forEach(this::count);
      rows += extents.size();
      return extents.size() < limit ? Cursor.END_OF_FILE : extents.getLast().end();
    }

    private void count(Extent extent) {
      Chunk chunk = state.get(Chunk.key(extent.chunk())).orElseThrow();
      long bytes = extent.length();
      chunk.intactCopies().forEach(copy -> bytesByStore.merge(copy.store(), bytes, Long::sum));
      if (!chunk.intactCopies().isEmpty()) {
        stored.add(chunk.id());
      }
      if (StoredCopies.isOnlyInStores(state, chunk)) {
        externalBytes += bytes;
        damagedBytes += chunk.intactCopies().isEmpty() ? bytes : 0;
      } else {
        localBytes += bytes;
      }
    }

    private Page page(Optional<Cursor> next) {
      return new Page(
          localBytes,
          externalBytes,
          bytesByStore,
          damagedBytes,
          List.copyOf(stored),
          unreadable + traversal.inaccessible(),
          next);
    }
  }
}
