package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import java.util.List;
import java.util.Optional;

/// A view that throws [WriteConflictException] instead of returning rows that another client's
/// write delegation covers. Reads of history are exempt. Not thread-safe.
public final class ConflictCheckingView implements View {
  private final View view;
  private final WriteConflicts conflicts;

  /// @param client identifies the reader, whose own delegations are ignored
  public ConflictCheckingView(View view, long client) {
    this.view = view;
    this.conflicts = new WriteConflicts(view, it -> it.client() == client);
  }

  @Override
  public long index() {
    return view.index();
  }

  @Override
  public StateReader forHistory() {
    return view;
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    Optional<R> row = view.get(key);
    conflicts.onGet(key, row);
    conflicts.requireNone();
    return row;
  }

  @Override
  public <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    List<Optional<R>> rows = view.getAll(keys);
    for (int i = 0; i < keys.size(); i++) {
      conflicts.onGet(keys.get(i), rows.get(i));
    }
    conflicts.requireNone();
    return rows;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    List<R> rows = view.scan(range, limit);
    conflicts.onScan(range, rows);
    conflicts.requireNone();
    return rows;
  }

  @Override
  public boolean isUnchanged(ListingDependencies listed) {
    conflicts.onInode(listed.namespace(), listed.directory().value());
    listed.children().forEach(child -> conflicts.onInode(listed.namespace(), child.value()));
    conflicts.requireNone();
    return view.isUnchanged(listed);
  }

  @Override
  public void dependOnAllFiles(int namespace) {
    conflicts.onAllFiles(namespace);
    conflicts.requireNone();
  }

  @Override
  public void close() {
    view.close();
  }
}
