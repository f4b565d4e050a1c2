package io.skerry.metadata.rules.account;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.MentionScan;
import io.skerry.metadata.model.account.MentionedId;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Maintains a data group's index of the IDs that its files mention. Commands add to it as they
/// change rows, and a background scan adds the rows from before the upgrade that introduced it.
public final class Mentions {
  /// In the order of the scan. A row only moves to a later table, or is recorded when it moves.
  private static final List<RowRange<? extends Row>> SCANNED =
      List.of(
          RowRange.all(Table.INODE),
          RowRange.all(Table.ACL),
          HistoryRow.of(RowRange.all(Table.INODE)),
          RowRange.all(Table.TOMBSTONE),
          RowRange.all(Table.DELETED_DIRECTORY));

  private static final int PAGE_ROWS = 2_000;

  private Mentions() {}

  /// Records the IDs in a command's changes.
  public static void track(Overlay changes) {
    if ((changes.changed(Table.INODE).isEmpty() && changes.changed(Table.ACL).isEmpty())
        || !changes.hasFormat(FormatLevel.RELEASE_0_2)) {
      return;
    }
    Set<MentionedId> found = new LinkedHashSet<>();
    changes.changed(Table.INODE).values().forEach(row -> row.ifPresent(it -> of(it, found::add)));
    changes
        .changed(Table.ACL)
        .forEach((key, row) ->
            row.filter(_ -> changes.before(key).isEmpty()).ifPresent(it -> of(it, found::add)));
    found.forEach(it -> record(changes, it));
  }

  /// Returns whether [#scan] has work to do.
  public static boolean isScanDue(StateReader state) {
    return state.hasFormat(FormatLevel.RELEASE_0_2) && position(state).isPresent();
  }

  /// Records the IDs in the next page of rows that the index may lack.
  public static void scan(Overlay state) {
    if (isScanDue(state)) {
      RowPage page = RowPage.read(state, SCANNED, position(state).orElseThrow(), PAGE_ROWS);
      page.rows().forEach(row -> of(row, it -> record(state, it)));
      state.put(new MentionScan(page.next()));
    }
  }

  /// Reports the IDs in the index and in the rows that it may lack, some of them repeatedly.
  ///
  /// @return false if more than about `maxRows` rows have not been scanned yet
  public static boolean read(StateReader state, int maxRows, Consumer<MentionedId> found) {
    state.scanAll(MentionedId.all()).forEach(found);
    Optional<RowKey<?>> next = position(state);
    for (int rows = 0; next.isPresent() && rows < maxRows; ) {
      RowPage page = RowPage.read(state, SCANNED, next.get(), PAGE_ROWS);
      page.rows().forEach(row -> of(row, found));
      rows += page.rows().size();
      next = page.next();
    }
    return next.isEmpty();
  }

  private static Optional<RowKey<?>> position(StateReader state) {
    return state
        .get(MentionScan.singletonKey())
        .map(MentionScan::next)
        .orElseGet(() -> Optional.of(RowPage.start(SCANNED)));
  }

  private static void record(Overlay state, MentionedId id) {
    if (state.get(id.key()).isEmpty()) {
      state.put(id);
    }
  }

  /// Reports the IDs to which a row gives access.
  public static void of(Row row, Consumer<MentionedId> found) {
    switch (row) {
      case Inode inode -> {
        found.accept(new MentionedId(inode.namespace(), false, inode.ownership().uid()));
        found.accept(new MentionedId(inode.namespace(), true, inode.ownership().gid()));
      }
      case Acl acl ->
          acl.entries().stream()
              .filter(it -> it.tag().isNamed())
              .map(it -> new MentionedId(acl.namespace(), it.tag() == Acl.Tag.GROUP, it.id()))
              .forEach(found);
      case HistoryRow history -> history.value().ifPresent(it -> of(it, found));
      case Tombstone tombstone -> of(tombstone.last(), found);
      case DeletedDirectory directory -> of(directory.last(), found);
      case Namespace namespace -> {
        Roles roles = namespace.roles();
        Stream.concat(Stream.of(namespace.uid()), roles.users().keySet().stream())
            .forEach(uid -> found.accept(new MentionedId(namespace.id(), false, uid)));
        Stream.concat(Stream.of(namespace.gid()), roles.groups().keySet().stream())
            .forEach(gid -> found.accept(new MentionedId(namespace.id(), true, gid)));
      }
      default -> {}
    }
  }
}
