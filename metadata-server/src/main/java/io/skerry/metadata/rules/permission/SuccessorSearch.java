package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the entries that took the place of those in one restore point: under the same name, in a
/// directory that was created again, or where [Successor] rows lead. Not thread-safe.
final class SuccessorSearch {
  private static final int MAX_DEPTH = 8_192;
  private static final int MAX_DIRECTORIES = 32;

  private final StateReader live;
  private final int namespace;
  private final long generation;
  private final Map<Long, List<InodeId>> directories = new TreeMap<>();

  /// @param linked the successors that have a name
  /// @param deleted the deleted successors that their owner has not replaced
  /// @param complete false if there were too many to record
  record Result(List<Inode> linked, List<Successor> deleted, boolean complete) {}

  SuccessorSearch(StateReader live, int namespace, long generation) {
    this.live = live;
    this.namespace = namespace;
    this.generation = generation;
    directories.put(InodeId.ROOT.value(), List.of(InodeId.ROOT));
  }

  /// Returns the successors of a name, which may include its original inode.
  Result find(VersionName name, FileType type) {
    boolean isDirectory = type == FileType.DIRECTORY;
    List<Inode> linked = new ArrayList<>(entries(directories(name.directory()), name, type));
    List<Successor> deleted = new ArrayList<>();
    List<Successor> rows = live.scanAll(Successor.of(namespace, name));
    for (Successor row : rows) {
      if (row.generation() >= generation && row.holder().isDirectory() == isDirectory) {
        InodeId parent = row.location().directory();
        List<Inode> present =
            entries(
                isDirectory && !parent.equals(name.directory())
                    ? List.of(parent)
                    : directories(parent),
                row.location(),
                type);
        linked.addAll(present);
        if (row.holder().deleted()
            && present.stream().noneMatch(it -> it.ownership().uid() == row.holder().uid())) {
          deleted.add(row);
        }
      }
    }
    return new Result(linked, deleted, rows.size() < Successor.MAX_PER_ORIGIN);
  }

  /// Returns the secondary hard links that a file has had since the restore point.
  Stream<VersionName> links(InodeId file, int limit) {
    RowRange<LinkName> range = LinkName.of(namespace, file);
    Stream<LinkName> past =
        live.scan(HistoryRow.of(range), limit).stream()
            .filter(it -> it.generation() >= generation)
            .flatMap(it -> it.value().stream())
            .map(LinkName.class::cast);
    return Stream.concat(past, live.scan(range, limit).stream())
        .map(it -> new VersionName(it.parent(), it.name()));
  }

  private List<Inode> entries(List<InodeId> parents, VersionName name, FileType type) {
    return parents.stream()
        .flatMap(it -> live.get(Dentry.key(namespace, it, name.name())).stream())
        .filter(it -> it.type() == type)
        .flatMap(it -> live.get(it.childKey()).stream())
        .toList();
  }

  /// Returns a directory and its successors.
  private List<InodeId> directories(InodeId directory) {
    List<Inode> chain = new ArrayList<>();
    InodeId next = directory;
    while (directories.putIfAbsent(next.value(), List.of(next)) == null
        && chain.size() < MAX_DEPTH) {
      Optional<Inode> found = named(next);
      if (found.isPresent()) {
        chain.add(found.get());
        next = new InodeId(found.get().parent());
      }
    }
    for (Inode ancestor : chain.reversed()) {
      Result found = find(VersionName.of(ancestor), FileType.DIRECTORY);
      Set<InodeId> ids = new LinkedHashSet<>(List.of(ancestor.id()));
      found.linked().forEach(it -> ids.add(it.id()));
      found.deleted().forEach(it -> ids.add(it.holder().id()));
      directories.put(ancestor.id().value(), ids.stream().limit(MAX_DIRECTORIES).toList());
    }
    return directories.getOrDefault(directory.value(), List.of());
  }

  /// Returns a directory with its earliest known name since the restore point.
  Optional<Inode> named(InodeId id) {
    RowKey<Inode> key = Inode.key(namespace, id);
    return live.scan(HistoryRow.from(key, generation), 1).stream()
        .findFirst()
        .flatMap(HistoryRow::value)
        .map(Inode.class::cast)
        .or(() -> live.get(Tombstone.key(namespace, id)).map(Tombstone::last))
        .or(() -> live.get(DeletedDirectory.key(namespace, id)).map(DeletedDirectory::last))
        .or(() -> live.get(key))
        .filter(it -> it.parent() != 0 && !it.extras().name().isEmpty());
  }
}
