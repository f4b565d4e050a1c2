package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.session.WriteDelegation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the write delegations that a request conflicts with, from the rows that it reads and
/// changes. Queries and commands therefore need no checks of their own. Not thread-safe.
public final class WriteConflicts {
  private final StateReader state;
  private final Predicate<WriteDelegation> isOwn;
  private final Set<WriteDelegationId> found = new LinkedHashSet<>();
  private int loadedNamespace = -1;
  private List<WriteDelegation> loaded = List.of();

  /// @param isOwn selects the delegations of the request's sender
  public WriteConflicts(StateReader state, Predicate<WriteDelegation> isOwn) {
    this.state = state;
    this.isOwn = isOwn;
  }

  /// Records a command's changes. Moving or deleting a directory, or changing its permissions, also
  /// affects the entries below it.
  public void onChanges(Overlay changes) {
    changes.keys().forEach(key -> onKey(key.table(), key.bytes()));
    if (!loaded.isEmpty()) {
      for (RowKey<Inode> key : changes.traversalChanges()) {
        add(HistoryRow.namespaceOf(key), it -> it.dependsOn(HistoryRow.inodeOf(key)));
      }
    }
  }

  /// @throws WriteConflictException if a conflict has been found
  public void requireNone() {
    if (!found.isEmpty()) {
      throw new WriteConflictException(found);
    }
  }

  void onGet(RowKey<?> key, Optional<? extends Row> row) {
    onKey(key.table(), key.bytes());
    if (row.orElse(null) instanceof Dentry entry) {
      onInode(entry.namespace(), entry.child().value());
    }
  }

  void onScan(RowRange<?> range, List<? extends Row> rows) {
    onKey(range.table(), range.prefix());
    for (Row row : rows) {
      if (row instanceof Dentry entry) {
        onInode(entry.namespace(), entry.child().value());
      }
    }
  }

  void onAllFiles(int namespace) {
    add(namespace, _ -> true);
  }

  void onInode(int namespace, long inode) {
    add(namespace, it -> it.covers(inode));
  }

  private void onKey(Table table, byte[] key) {
    if (table.hasHistory() && key.length >= Integer.BYTES + Long.BYTES) {
      onInode(HistoryRow.namespaceOf(key), HistoryRow.inodeOf(key));
    }
  }

  private void add(int namespace, Predicate<WriteDelegation> conflicts) {
    if (namespace != loadedNamespace) {
      loaded = state.writeDelegations(namespace);
      loadedNamespace = namespace;
    }
    for (WriteDelegation delegation : loaded) {
      if (!isOwn.test(delegation) && conflicts.test(delegation)) {
        found.add(WriteDelegationId.of(namespace, delegation));
      }
    }
  }
}
