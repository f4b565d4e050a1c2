package io.skerry.metadata.fsck;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/// What a check of the external stores found that the metadata does not record. Thread-safe.
public final class CopyFindings {
  private final Set<ChunkId> missingPacks = new LinkedHashSet<>();
  private final Set<PackRange> corruptCopies = new LinkedHashSet<>();
  private final Set<Integer> unavailableStores = new LinkedHashSet<>();
  private final IntFunction<String> storeNames;

  public CopyFindings(IntFunction<String> storeNames) {
    this.storeNames = storeNames;
  }

  /// Returns the chunks in a pack that cannot be read from storage nodes.
  ///
  /// @param excludedNodes storage nodes to treat as down
  public static List<Chunk> dependentChunks(
      StateReader state, Set<Integer> excludedNodes, Pack pack) {
    ChunkAvailability availability = new ChunkAvailability(state, excludedNodes);
    return StoredCopies.chunksIn(state, pack.id()).stream()
        .filter(chunk -> !availability.problems(chunk).isEmpty())
        .toList();
  }

  public synchronized void addMissing(Pack pack) {
    missingPacks.add(pack.id());
  }

  public synchronized void addCorrupt(PackRange copy) {
    corruptCopies.add(copy);
  }

  public synchronized void addUnavailable(int store) {
    unavailableStores.add(store);
  }

  public synchronized boolean isUnavailable(int store) {
    return unavailableStores.contains(store);
  }

  synchronized boolean isDamaged(StoredCopy copy) {
    return copy.damaged()
        || missingPacks.contains(copy.pack())
        || corruptCopies.contains(copy.range());
  }

  String storeName(int store) {
    return storeNames.apply(store);
  }
}
