package io.skerry.metadata.backup;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.store.StoreKeys.BackupKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Transforms the rows of a backup for a cluster that has nothing but one external store. Every
/// chunk loses its replicas and shards, and is read from that store until it has been recalled.
///
/// @param common the transformation that applies to every restore
/// @param store the store's row, with the location at which the backup was found
/// @param stored the backups that the store holds
/// @param standalone present if the cluster becomes a standalone server
public record StoreRestoredRows(
    RestoredRows common,
    ExternalStore store,
    Set<BackupKey> stored,
    Optional<StandaloneTarget> standalone) {
  public StoreRestoredRows {
    stored = Set.copyOf(stored);
  }

  /// Returns the row to store in the restored cluster, or empty if the row is dropped.
  public Optional<Row> transform(Row row) {
    return switch (row) {
      case Backup backup -> retained(backup);
      case ExternalStore other -> Optional.of(other.id() == store.id() ? store : other);
      case PlacementGroup _ -> Optional.empty();
      case Node node -> replaced(node);
      case Namespace namespace ->
          Optional.of(standalone.map(it -> it.adapt(namespace)).orElse(namespace));
      case Chunk chunk when chunk.partOf().isPresent() || chunk.liveBytes() == 0 ->
          Optional.empty();
      case Chunk chunk when !chunk.isInline() -> Optional.of(onlyInStore(chunk));
      case Counter counter when countsShards(counter.kind()) -> Optional.empty();
      default -> common.transform(row);
    };
  }

  /// A backup's own row was read before it was complete.
  private Optional<Row> retained(Backup backup) {
    if (backup.id() == common.backup()) {
      return Optional.of(
          backup.completed(Math.max(backup.expiresAtMillis(), common.untilMillis())));
    }
    boolean exists =
        backup.complete()
            && backup.store() == store.id()
            && stored.contains(StoredBackups.keyOf(backup));
    return exists ? Optional.of(backup) : Optional.empty();
  }

  /// An old node may still be running, with replicas in placement groups that no longer exist. It
  /// is removed, so that its certificate is rejected, unless a new node takes its name.
  private Optional<Row> replaced(Node node) {
    return standalone.filter(it -> it.nodes().contains(node.name())).isPresent()
        ? Optional.empty()
        : Optional.of(node.withAdminState(Node.AdminState.REMOVED));
  }

  /// The backup did not protect copies in other stores from deletion. A chunk without a copy in
  /// this store was already lost, and has only damaged copies.
  private Chunk onlyInStore(Chunk chunk) {
    List<StoredCopy> copies = chunk.copyIn(store.id()).map(List::of).orElse(chunk.copies());
    return chunk
        .withCopies(copies.isEmpty() ? List.of(StoredCopy.absent(store.id(), chunk)) : copies)
        .asExternal();
  }

  private static boolean countsShards(Counter.Kind kind) {
    return kind == Counter.Kind.ERASURE_CODED_BYTES || kind == Counter.Kind.TRANSCODE_REMAINING;
  }
}
