package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import java.util.List;

/// Checks write delegations against their sessions, the inode counter and their bitmaps.
record WriteDelegationChecks(FsckContext context) {
  List<TableScan<?>> passes() {
    return List.of(
        new TableScan<>(WriteDelegations.all(), this::checkDelegations),
        new TableScan<UsedInodes>(RowRange.all(Table.USED_INODES), this::checkBitmap));
  }

  private void checkDelegations(WriteDelegations row) {
    long lastInode = context.state().counter(Counter.Kind.INODE, row.namespace());
    for (WriteDelegation held : row.held()) {
      String subject = "write delegation " + held.id() + " of namespace " + row.namespace();
      context.require(
          context.get(Session.key(held.session())).isPresent(), subject, "has no session");
      context.require(
          held.ranges().stream().allMatch(it -> it.first() + it.count() - 1 <= lastInode),
          subject,
          "is ahead of the inode counter");
    }
  }

  private void checkBitmap(UsedInodes row) {
    context.require(
        context.state().writeDelegations(row.namespace()).stream()
            .anyMatch(it -> it.id() == row.delegation()),
        row.key().toString(),
        "belongs to no write delegation");
  }
}
