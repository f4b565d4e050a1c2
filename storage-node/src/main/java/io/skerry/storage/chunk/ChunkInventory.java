package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// A snapshot of the chunks that the node stores durably. Valid only within {@link
/// ChunkStore#withInventory}. Not thread-safe.
public interface ChunkInventory {
  /// Returns whether the totals are valid. They are not while duplicates may exist on several
  /// disks.
  boolean hasTotals();

  /// Returns the digest of a metadata group's chunks in a placement group.
  ChunkDigest total(int pg, int group);

  /// Returns the placement groups that contain chunks of this metadata group, in ascending order.
  List<Integer> placementGroups(int group);

  /// Returns the chunk, or empty if it is absent or its row is unreadable.
  Optional<ChunkRecord> find(ChunkKey key);

  /// Returns a metadata group's chunks in a placement group with IDs in `[from, to)`, in ascending
  /// order.
  ///
  /// @param maxRows maximum number of rows to scan
  Page range(int pg, int group, ChunkId from, ChunkId to, int maxRows);

  /// Consecutive chunks.
  ///
  /// @param until the first ID not covered, if the scan stopped before the end of the range
  record Page(List<ChunkRecord> chunks, Optional<ChunkId> until) {
    public Page {
      chunks = List.copyOf(chunks);
    }
  }
}
