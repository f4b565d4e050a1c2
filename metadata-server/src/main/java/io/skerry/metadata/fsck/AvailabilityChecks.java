package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.chunk.FileKeys;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Reports every file with unreadable data, once per hard link (ADR 0082).
final class AvailabilityChecks {
  private final FsckContext sight;
  private final ChunkAvailability reach;
  private Optional<Extent> last = Optional.empty();

  // Totals for the current file, or for all chunks retained for backups.
  private final Map<ChunkAvailability.Kind, Long> bytes =
      new EnumMap<>(ChunkAvailability.Kind.class);
  private final Map<ChunkAvailability.Kind, Set<String>> nodes =
      new EnumMap<>(ChunkAvailability.Kind.class);

  AvailabilityChecks(FsckContext sight, Set<Integer> without) {
    this.sight = sight;
    this.reach = new ChunkAvailability(sight.state(), without);
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Extent>(RowRange.all(Table.EXTENT, new byte[0]), this::extent, this::endFile),
        new TableScan<RetainedChunk>(RetainedChunk.all(), this::held, this::endHeld));
  }

  private void extent(Extent row) {
    if (last.filter(it -> it.namespace() == row.namespace() && it.inode().equals(row.inode()))
        .isEmpty()) {
      endFile();
    }
    last = Optional.of(row);
    // A missing chunk row is reported by ContentChecks.
    Optional<Chunk> chunk = sight.state().get(Chunk.key(row.chunk()));
    if (chunk.isPresent()) {
      count(chunk.get(), row.length());
      if (FileKeys.lost(sight.state(), row.namespace(), chunk.get().fileKey())) {
        bytes.merge(ChunkAvailability.Kind.ERASED, (long) row.length(), Long::sum);
      }
    }
  }

  /// Keys are not checked, because backups contain their own.
  private void held(RetainedChunk row) {
    sight.state().get(Chunk.key(row.chunk())).ifPresent(chunk -> count(chunk, chunk.length()));
  }

  private void count(Chunk chunk, long length) {
    for (ChunkAvailability.Trouble trouble : reach.troubles(chunk)) {
      bytes.merge(trouble.kind(), length, Long::sum);
      Set<String> names = nodes.computeIfAbsent(trouble.kind(), kind -> new TreeSet<>());
      trouble.nodes().forEach(node -> names.add(node.name()));
    }
  }

  private void endFile() {
    Optional<String> what = taken();
    if (what.isPresent()) {
      Optional<Inode> file = last.flatMap(row -> sight.inode(row.namespace(), row.inode()));
      file.stream()
          .flatMap(inode -> sight.names(inode).stream())
          .forEach(name -> sight.add(new FsckFinding(name, what.get())));
    }
  }

  private void endHeld() {
    taken().ifPresent(what -> sight.add(new FsckFinding("data retained only for backups", what)));
  }

  /// Describes the accumulated problems and resets the totals.
  private Optional<String> taken() {
    List<String> parts = new ArrayList<>();
    bytes.forEach((kind, count) -> parts.add(words(kind, count)));
    bytes.clear();
    nodes.clear();
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
  }

  private String words(ChunkAvailability.Kind kind, long count) {
    String names = String.join(", ", nodes.getOrDefault(kind, new TreeSet<>()));
    return switch (kind) {
      case UNSURE ->
          count + " bytes may still be on " + names + " (being replaced); read the file to check";
      case AWAY -> count + " bytes are unavailable, stored on " + names;
      case LOST -> "no good replica is known for " + count + " bytes";
      case FORMER ->
          "old replicas of %d bytes may still be on %s; deleting the file discards them"
              .formatted(count, names);
      case ERASED -> "the encryption key for " + count + " bytes was erased";
    };
  }
}
