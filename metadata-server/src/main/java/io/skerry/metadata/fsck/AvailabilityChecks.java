package io.skerry.metadata.fsck;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.cluster.Namespaces;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Reports every file with unreadable data, once per hard link (ADR 0020).
final class AvailabilityChecks {
  private final FsckContext context;
  private final ChunkAvailability availability;
  private final CopyFindings copies;
  private Optional<Extent> last = Optional.empty();

  /// The first history row of the current file that has a problem.
  private Optional<HistoryRow> affected = Optional.empty();

  // Totals for the current file, or for all chunks retained for backups.
  private final Map<ChunkAvailability.Kind, Long> bytes =
      new EnumMap<>(ChunkAvailability.Kind.class);
  private final Map<ChunkAvailability.Kind, Set<String>> holders =
      new EnumMap<>(ChunkAvailability.Kind.class);

  AvailabilityChecks(FsckContext context, Set<Integer> excludedNodes, CopyFindings copies) {
    this.context = context;
    this.copies = copies;
    this.availability = new ChunkAvailability(context.state(), excludedNodes);
  }

  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<Extent>(RowRange.all(Table.EXTENT), this::checkExtent, this::endFile),
        new TableScan<HistoryRow>(
            HistoryRow.of(RowRange.all(Table.EXTENT)), this::checkHistory, this::endHistory),
        new TableScan<RetainedChunk>(RetainedChunk.all(), this::checkRetained, this::endRetained));
  }

  private void checkExtent(Extent row) {
    if (last.filter(it -> it.namespace() == row.namespace() && it.inode().equals(row.inode()))
        .isEmpty()) {
      endFile();
    }
    last = Optional.of(row);
    // A missing chunk row is reported by ContentChecks.
    context.get(Chunk.key(row.chunk())).ifPresent(chunk -> countExtent(chunk, row));
  }

  /// Chunks that current files also reference have been reported under those files.
  private void checkHistory(HistoryRow row) {
    if (!(row.value().orElse(null) instanceof Extent extent)) {
      return;
    }
    if (affected
        .filter(it ->
            it.namespace() == row.namespace()
                && HistoryRow.inodeOf(it.original()) == extent.inode().value())
        .isEmpty()) {
      endHistory();
    }
    context
        .get(Chunk.key(extent.chunk()))
        .filter(Chunk::isHistoryOnly)
        .ifPresent(chunk -> countExtent(chunk, extent));
    if (affected.isEmpty() && !bytes.isEmpty()) {
      affected = Optional.of(row);
    }
  }

  private void endHistory() {
    affected.ifPresent(row ->
        context.add(new FsckFinding(context.describe(row), drainDescription().orElseThrow())));
    affected = Optional.empty();
  }

  private void countExtent(Chunk chunk, Extent extent) {
    if (Namespaces.isDeleted(context.state(), extent.namespace())) {
      return;
    }
    count(chunk, extent.length());
    if (FileKeys.isDestroyed(context.state(), extent.namespace(), chunk.fileKey())) {
      bytes.merge(ChunkAvailability.Kind.ERASED, (long) extent.length(), Long::sum);
    }
  }

  /// Keys are not checked, because backups contain their own.
  private void checkRetained(RetainedChunk row) {
    context.get(Chunk.key(row.chunk())).ifPresent(chunk -> count(chunk, chunk.length()));
  }

  private void count(Chunk chunk, long length) {
    if (chunk.copies().stream()
        .anyMatch(copy -> !copies.isDamaged(copy) && !copies.isUnavailable(copy.store()))) {
      return;
    }
    List<ChunkAvailability.Problem> problems = availability.problems(chunk);
    Map<ChunkAvailability.Kind, List<String>> found = new EnumMap<>(ChunkAvailability.Kind.class);
    problems.forEach(it -> found.put(it.kind(), it.nodes().stream().map(Node::name).toList()));
    if (!problems.isEmpty() && !chunk.copies().isEmpty()) {
      found.remove(ChunkAvailability.Kind.LOST);
      for (StoredCopy copy : chunk.copies()) {
        ChunkAvailability.Kind kind =
            copies.isDamaged(copy)
                ? ChunkAvailability.Kind.COPY_DAMAGED
                : ChunkAvailability.Kind.STORE_UNAVAILABLE;
        found.computeIfAbsent(kind, _ -> new ArrayList<>()).add(copies.storeName(copy.store()));
      }
    }
    found.forEach((kind, names) -> {
      bytes.merge(kind, length, Long::sum);
      holders.computeIfAbsent(kind, _ -> new TreeSet<>()).addAll(names);
    });
  }

  private void endFile() {
    Optional<String> description = drainDescription();
    if (description.isPresent()) {
      Optional<Inode> file = last.flatMap(row -> context.inode(row.namespace(), row.inode()));
      file.stream()
          .flatMap(inode -> context.paths(inode).stream())
          .forEach(name -> context.add(new FsckFinding(name, description.get())));
    }
  }

  private void endRetained() {
    drainDescription()
        .ifPresent(description ->
            context.add(new FsckFinding("data retained only for backups", description)));
  }

  /// Describes the accumulated problems and resets the totals.
  private Optional<String> drainDescription() {
    List<String> parts = new ArrayList<>();
    bytes.forEach((kind, count) -> parts.add(describe(kind, count)));
    bytes.clear();
    holders.clear();
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
  }

  private String describe(ChunkAvailability.Kind kind, long count) {
    String names = String.join(", ", holders.getOrDefault(kind, new TreeSet<>()));
    return switch (kind) {
      case UNCERTAIN ->
          count + " bytes may still be on " + names + " (being replaced); read the file to check";
      case UNAVAILABLE -> count + " bytes are unavailable, stored on " + names;
      case LOST -> "no good replica is known for " + count + " bytes";
      case OLD_REPLICAS ->
          "old replicas of %d bytes may still be on %s; deleting the file discards them"
              .formatted(count, names);
      case STORE_UNAVAILABLE -> count + " bytes are in store " + names + ", which is unavailable";
      case COPY_DAMAGED -> count + " bytes are missing or corrupt in store " + names;
      case ERASED -> "the encryption key for " + count + " bytes was erased";
    };
  }
}
