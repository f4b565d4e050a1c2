package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Keeps count of the holes of files, from what one command does to their sizes and extents.
public final class Holes {
  /// By how many bytes the extents of each file have grown.
  private final Map<RowKey<Inode>, Long> filled = new TreeMap<>();

  /// @param bytes negative for an extent that goes
  public void fill(Extent extent, long bytes) {
    filled.merge(Inode.key(extent.namespace(), extent.inode()), bytes, Long::sum);
  }

  /// Puts the counts into the inodes that the command has written.
  public void settle(Overlay own, StateReader before) {
    for (Optional<Row> row : List.copyOf(own.changed(Table.INODE).values())) {
      row.map(Inode.class::cast)
          .filter(file -> file.type() == FileType.REGULAR)
          .ifPresent(file -> settle(file, own, before));
    }
  }

  private void settle(Inode file, Overlay own, StateReader before) {
    long holes = 0;
    if (file.size() > 0) {
      Optional<Inode> was = before.get(file.key());
      long stored = was.map(old -> old.size() - old.extras().holeBytes()).orElse(0L);
      holes = Math.max(0, file.size() - stored - filled.getOrDefault(file.key(), 0L));
    }
    if (holes != file.extras().holeBytes()) {
      own.put(file.withExtras(file.extras().withHoleBytes(holes)));
    }
  }
}
