package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.UnconvertedEntries;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Converts the last states of deleted inodes, which decide who may read their history.
record DeletedInodes(Overlay state, int namespace) {
  /// Copies the converted permissions of an entry in the trash, for the time after its purge.
  void update(Inode trashed) {
    state
        .get(Tombstone.key(namespace, trashed.id()))
        .ifPresent(it -> state.put(new Tombstone(like(trashed, it.last()))));
    state
        .get(DeletedDirectory.key(namespace, trashed.id()))
        .ifPresent(
            it -> state.put(new DeletedDirectory(like(trashed, it.last()), it.versionsPending())));
  }

  private Inode like(Inode model, Inode last) {
    Acls acls = new Acls(state, namespace);
    acls.retain(model.extras().acl());
    acls.release(last.extras().acl());
    return last.withOwnership(model.ownership())
        .withExtras(last.extras().withAcl(model.extras().acl()))
        .withSharing(model.sharing());
  }

  /// Leaves the access to a page of deleted inodes to their ACLs. Returns the last ID, if any.
  Optional<Long> withholdTombstones(long after, int limit) {
    RowRange<Tombstone> all = RowRange.inNamespace(Table.TOMBSTONE, namespace);
    List<Tombstone> page =
        state.scan(all.startingAt(Tombstone.key(namespace, new InodeId(after + 1))), limit);
    page.forEach(row -> withheld(row.last()).ifPresent(it -> state.put(new Tombstone(it))));
    return page.reversed().stream().findFirst().map(it -> it.last().id().value());
  }

  /// Like [#withholdTombstones].
  Optional<Long> withholdDirectories(long after, int limit) {
    List<DeletedDirectory> page =
        state.scan(
            DeletedDirectory.of(namespace)
                .startingAt(DeletedDirectory.key(namespace, new InodeId(after + 1))),
            limit);
    for (DeletedDirectory row : page) {
      withheld(row.last())
          .ifPresent(it -> state.put(new DeletedDirectory(it, row.versionsPending())));
    }
    return page.reversed().stream().findFirst().map(it -> it.last().id().value());
  }

  private Optional<Inode> withheld(Inode last) {
    return Optional.of(last)
        .filter(it -> UnconvertedEntries.contains(state, it))
        .map(it -> it.withSharing(it.sharing().withOffer(Sharing.Offer.WITHHELD)));
  }
}
