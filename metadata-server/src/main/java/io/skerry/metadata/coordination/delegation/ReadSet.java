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

/// A view that notes what an answer is made from, inodes and names that are not there included: no
/// query has to say it, and none can forget to.
public final class ReadSet implements StateReader {
  private final StateReader rows;
  private final Set<DelegationKey> subjects = new LinkedHashSet<>();

  public ReadSet(StateReader rows) {
    this.rows = rows;
  }

  /// What was looked at so far.
  public Set<DelegationKey> subjects() {
    return subjects;
  }

  /// The same for an answer of which only the place of a directory is kept, and who may go through
  /// it: names may come and go there.
  public Set<DelegationKey> subjectsOfPlace(InodeId directory) {
    Set<DelegationKey> place = new LinkedHashSet<>();
    for (DelegationKey subject : subjects) {
      place.add(subject.mark() == directory.value() ? subject.asWay() : subject);
    }
    return place;
  }

  /// The same, and that the directory has no other names.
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
    // That there is no such name is known by whoever knows all names.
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
