package io.skerry.metadata.query;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds what still depends on the keys that a re-encryption replaces. For administrators: it
/// checks no permissions.
public record OldKeyUsage(StateReader state, Reencryption progress) {
  private static final int MAX_FILES = 100;
  private static final int MAX_ALLOCATIONS = 100_000;
  private static final int HISTORY_PAGE = 1_024;
  private static final int MAX_PATH_CHARS = 4_096;

  /// A queued file that workers alone cannot finish.
  public record BlockedFile(String path, String reason) {}

  /// The restore points that one page of history rows serves with data under old keys.
  ///
  /// @param versions the paths of file versions
  /// @param found whether there is such data, possibly of a restore point that is being reclaimed
  /// @param last the row after which to continue; empty at the end
  public record HistoryPage(
      Set<String> snapshots, Set<String> versions, boolean found, Optional<HistoryIndex> last) {}

  /// Returns what the whole re-encryption is waiting for, with the remedy.
  public Optional<String> obstacle() {
    if (progress.isComplete()) {
      return Optional.empty();
    }
    if (namespace().isErased()) {
      return Optional.of(
          "a namespace key, which was erased: "
              + ShellCommand.of("skerry key rotate /%s", namespace().name()));
    }
    ClusterMap map = ClusterMap.of(state);
    if (map.nodes().stream().noneMatch(node -> node.role() == Role.WORKER && node.up())) {
      return Optional.of("a worker: skerry server worker --config FILE");
    }
    return BackgroundWriteHeadroom.isSufficient(map, namespace().policy())
        ? Optional.empty()
        : Optional.of("storage nodes that are up and have 10% free space: skerry node list");
  }

  /// Returns the blocked files among the first 100 of the queue.
  public List<BlockedFile> blockedFiles() {
    List<BlockedFile> blocked = new ArrayList<>();
    if (progress.pendingFiles() > 0) {
      for (PendingReencryption queued :
          state.scan(PendingReencryption.of(progress.namespace()), MAX_FILES)) {
        state
            .get(queued.inodeKey())
            .ifPresent(file ->
                reason(queued, file).ifPresent(it -> blocked.add(new BlockedFile(path(file), it))));
      }
    }
    return blocked;
  }

  private Optional<String> reason(PendingReencryption queued, Inode file) {
    int id = file.namespace();
    if (!file.isAccessibleById()) {
      return Optional.of("deleted; waiting for the gc job");
    }
    if (FileKeys.previous(state, id, file.fileKey()) != 0) {
      return Optional.of("may be open for writing under an old key; close or reopen it");
    }
    if (!queued.failure().isEmpty()) {
      return Optional.of(
          "cannot be rewritten; if this persists, replace or delete it: " + queued.failure());
    }
    return state.scan(Extent.from(id, file.id(), queued.offset()), 1).stream()
        .filter(extent -> FileKeys.isDestroyed(state, id, keyOf(extent)))
        .findFirst()
        .map(_ -> "its key was erased; delete it");
  }

  /// Returns the number of old keys that sessions have preallocated for files yet to be created.
  public long reservedKeys() {
    return state.scan(Allocation.all(), MAX_ALLOCATIONS).stream()
        .filter(it -> it.isFileKey() && it.namespace() == progress.namespace())
        .filter(it -> progress.isOld(it.chunk().low()))
        .count();
  }

  /// Examines a page of history. Data that restore points share with current files is not in it.
  ///
  /// @param after the previous page's last row
  public HistoryPage history(Optional<HistoryIndex> after) {
    RowRange<HistoryRow> all = HistoryRow.of(Extent.of(progress.namespace()));
    List<HistoryRow> page =
        state.scan(after.map(it -> all.after(it.historyKey())).orElse(all), HISTORY_PAGE);
    List<Snapshot> candidates = RestorePointLookup.snapshots(state, progress.namespace());
    Set<String> snapshots = new TreeSet<>();
    Set<String> versions = new TreeSet<>();
    boolean found = false;
    Optional<HistoryIndex> last = after;
    for (int i = 0; i < page.size() && versions.size() < MAX_FILES; i++) {
      HistoryRow row = page.get(i);
      if (row.value().orElse(null) instanceof Extent extent && progress.isOld(keyOf(extent))) {
        found = true;
        // A row serves the restore points since the previous row of the same key.
        long since =
            last.filter(it -> it.original().equals(row.original()))
                .map(HistoryIndex::generation)
                .orElse(0L);
        Predicate<RestorePoint> served =
            it ->
                it.generation() > since
                    && it.generation() <= row.generation()
                    && it.covers(extent.inode().value());
        candidates.stream().filter(served).forEach(it -> snapshots.add(it.name().value()));
        state.scanAll(FileVersion.of(extent.namespace(), extent.inode())).stream()
            .filter(served)
            .flatMap(it -> it.names().stream())
            .distinct()
            .forEach(it -> versions.add(path(it.directory().value(), it.name().value())));
      }
      last = Optional.of(row.indexRow());
    }
    return new HistoryPage(snapshots, versions, found, page.isEmpty() ? Optional.empty() : last);
  }

  /// Returns the IDs of backups with data under old keys. While any such data exists, all have it.
  public List<Long> backups(HistoryPage page) {
    return state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE).pins().stream()
        .map(BackupPins.Pin::backup)
        .filter(id -> page.found() || !progress.isComplete() || id <= progress.lastBackup())
        .toList();
  }

  private long keyOf(Extent extent) {
    return state.get(Chunk.key(extent.chunk())).orElseThrow().fileKey();
  }

  private Namespace namespace() {
    return state.get(Namespace.key(progress.namespace())).orElseThrow();
  }

  private String path(Inode file) {
    return file.links() == 0
        ? "(inode " + file.id().value() + ": in the trash, deleted or being uploaded)"
        : path(file.parent(), file.extras().name());
  }

  /// Follows deleted directories by their former names, as the paths of file versions do.
  private String path(long directory, String name) {
    int id = progress.namespace();
    StringBuilder path = new StringBuilder("/" + name);
    for (long next = directory; next != InodeId.ROOT.value(); ) {
      Optional<Inode> parent =
          Optional.of(next)
              .filter(it -> it != 0)
              .map(InodeId::new)
              .flatMap(it ->
                  state
                      .get(Inode.key(id, it))
                      .filter(live -> live.links() > 0)
                      .or(() ->
                          state.get(DeletedDirectory.key(id, it)).map(DeletedDirectory::last)));
      if (parent.isEmpty() || path.length() > MAX_PATH_CHARS) {
        return (parent.isEmpty() ? "(deleted directory)" : "...") + path;
      }
      path.insert(0, "/" + parent.get().extras().name());
      next = parent.get().parent();
    }
    return "/" + namespace().name() + path;
  }
}
