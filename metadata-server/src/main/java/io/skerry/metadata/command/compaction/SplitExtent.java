package io.skerry.metadata.command.compaction;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Splits an extent that is too large for a worker's memory, without moving data. Outcome: 1, or 0
/// if the extent has changed in the meantime.
public record SplitExtent(Extent extent, int maxBytes) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Optional<Inode> file =
        state.get(Inode.key(extent.namespace(), extent.inode())).filter(Inode::isAccessibleById);
    if (file.isEmpty() || state.get(extent.key()).filter(extent::equals).isEmpty()) {
      return Outcome.done(0L);
    }
    for (long from = extent.offset(); from < extent.end(); from += maxBytes) {
      state.put(extent.slice(from, Math.min(from + maxBytes, extent.end())));
    }
    state.put(file.get().withNextLayout());
    return Outcome.done(1L);
  }
}
