package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Maintains each file's hole size from a command's changes to sizes and extents.
public final class Holes {
  /// The change in total extent length per file.
  private final Map<RowKey<Inode>, Long> mappedDelta = new TreeMap<>();

  /// @param bytes negative for a removed extent
  public void recordMapped(Extent extent, long bytes) {
    mappedDelta.merge(Inode.key(extent.namespace(), extent.inode()), bytes, Long::sum);
  }

  /// Updates the hole size of each file that the command modified.
  public void apply(Overlay overlay, StateReader before) {
    for (Optional<Row> row : List.copyOf(overlay.changed(Table.INODE).values())) {
      row.map(Inode.class::cast)
          .filter(file -> file.type() == FileType.REGULAR)
          .ifPresent(file -> apply(file, overlay, before));
    }
  }

  private void apply(Inode file, Overlay overlay, StateReader before) {
    long holes = 0;
    if (file.size() > 0) {
      Optional<Inode> previous = before.get(file.key());
      long stored = previous.map(old -> old.size() - old.extras().holeBytes()).orElse(0L);
      holes = Math.max(0, file.size() - stored - mappedDelta.getOrDefault(file.key(), 0L));
    }
    if (holes != file.extras().holeBytes()) {
      overlay.put(file.withExtras(file.extras().withHoleBytes(holes)));
    }
  }
}
