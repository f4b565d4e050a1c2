package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A reader that records the delegation keys a response depends on, including those of inodes and
/// names that do not exist. Queries therefore need not declare their dependencies and cannot omit
/// any.
public final class ReadSet implements StateReader {
  private final StateReader rows;
  private final Set<DelegationKey> dependencies = new LinkedHashSet<>();
  private boolean readHistory;

  public ReadSet(StateReader rows) {
    this.rows = rows;
  }

  /// Returns whether the response may be delegated. Reads of history never are: they depend on the
  /// permissions of live files, whose writers would have to wait for recalls.
  public boolean isDelegable() {
    return !readHistory;
  }

  @Override
  public StateReader forHistory() {
    readHistory = true;
    return rows.forHistory();
  }

  /// Returns the keys of everything read so far.
  public Set<DelegationKey> dependencies() {
    return dependencies;
  }

  /// Returns the keys for a client that caches only the directory's location and traversal
  /// permissions. They remain valid when entries of the directory change.
  public Set<DelegationKey> dentryDependencies(InodeId directory) {
    Set<DelegationKey> narrowed = new LinkedHashSet<>();
    for (DelegationKey dependency : dependencies) {
      narrowed.add(
          dependency.invalidationKey() == directory.value()
              ? dependency.asTraversal()
              : dependency);
    }
    return narrowed;
  }

  /// Returns the keys of [#dentryDependencies] plus the directory's siblings key.
  public Set<DelegationKey> siblingDependencies(InodeId directory) {
    Set<DelegationKey> all = dentryDependencies(directory);
    dependencies.stream()
        .filter(dependency -> dependency.invalidationKey() == directory.value())
        .forEach(dependency -> all.add(dependency.asSiblings()));
    return all;
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    Optional<R> row = rows.get(key);
    // A negative lookup depends on the whole directory.
    if (key.table() == Table.DENTRY && row.isPresent()) {
      dependencies.add(DelegationKey.name(key));
    } else {
      DelegationKey.of(key).ifPresent(dependencies::add);
    }
    return row;
  }

  @Override
  public Optional<Inode> getForTraversal(RowKey<Inode> directory) {
    Optional<Inode> row = rows.get(directory);
    dependencies.add(
        row.isPresent()
            ? DelegationKey.traversal(directory)
            : DelegationKey.of(directory).orElseThrow());
    return row.map(Inode::forTraversal);
  }

  @Override
  public <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    keys.forEach(key -> DelegationKey.of(key).ifPresent(dependencies::add));
    return rows.getAll(keys);
  }

  @Override
  public boolean isUnchanged(ListingDependencies listed) {
    if (!rows.isUnchanged(listed)) {
      return false;
    }
    dependencies.add(new DelegationKey(listed.namespace(), listed.directory().value()));
    listed
        .children()
        .forEach(id -> dependencies.add(new DelegationKey(listed.namespace(), id.value())));
    return true;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    DelegationKey.of(range.table(), range.prefix()).ifPresent(dependencies::add);
    return rows.scan(range, limit);
  }
}
