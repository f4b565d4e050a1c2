package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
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
  private final Set<DelegationKey> subjects = new LinkedHashSet<>();

  public ReadSet(StateReader rows) {
    this.rows = rows;
  }

  /// Returns the keys of everything read so far.
  public Set<DelegationKey> subjects() {
    return subjects;
  }

  /// Returns the keys for a client that caches only the directory's location and traversal
  /// permissions. They remain valid when entries of the directory change.
  public Set<DelegationKey> subjectsOfPlace(InodeId directory) {
    Set<DelegationKey> place = new LinkedHashSet<>();
    for (DelegationKey subject : subjects) {
      place.add(subject.mark() == directory.value() ? subject.asWay() : subject);
    }
    return place;
  }

  /// Returns the keys of [#dentryDependencies] plus the directory's siblings key.
  public Set<DelegationKey> subjectsOfSiblings(InodeId directory) {
    Set<DelegationKey> all = subjectsOfPlace(directory);
    subjects.stream()
        .filter(subject -> subject.mark() == directory.value())
        .forEach(subject -> all.add(subject.asSiblings()));
    return all;
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    Optional<R> row = rows.get(key);
    // A negative lookup depends on the whole directory.
    if (key.table() == Table.DENTRY && row.isPresent()) {
      subjects.add(DelegationKey.name(key));
    } else {
      DelegationKey.of(key).ifPresent(subjects::add);
    }
    return row;
  }

  @Override
  public Optional<Inode> way(RowKey<Inode> directory) {
    Optional<Inode> row = rows.get(directory);
    subjects.add(
        row.isPresent() ? DelegationKey.way(directory) : DelegationKey.of(directory).orElseThrow());
    return row.map(Inode::asWay);
  }

  @Override
  public <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    keys.forEach(key -> DelegationKey.of(key).ifPresent(subjects::add));
    return rows.getAll(keys);
  }

  @Override
  public boolean unchanged(ListingDependencies listed) {
    if (!rows.unchanged(listed)) {
      return false;
    }
    subjects.add(new DelegationKey(listed.namespace(), listed.directory().value()));
    listed
        .children()
        .forEach(id -> subjects.add(new DelegationKey(listed.namespace(), id.value())));
    return true;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    DelegationKey.of(range.table(), range.prefix()).ifPresent(subjects::add);
    return rows.scan(range, limit);
  }
}
