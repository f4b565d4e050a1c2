package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Keeps a name in the root of the bucket namespace with its owner after the bucket is gone,
/// because clients may go on writing to it. Derived from row changes, so it binds every command.
public final class BucketNames {
  private BucketNames() {}

  /// Returns the rejection for changes that take another user's name.
  public static Optional<Outcome> refusal(Overlay changes, StateReader before, Caller caller) {
    if (caller.superuser() || changes.changed(Table.DENTRY).isEmpty()) {
      return Optional.empty();
    }
    return changes.changed(Table.DENTRY).values().stream()
        .flatMap(Optional::stream)
        .map(Dentry.class::cast)
        .filter(it -> isBucketName(changes, it) && before.get(it.key()).isEmpty())
        .flatMap(it -> before.get(BucketName.key(it.namespace(), it.name())).stream())
        .filter(it -> it.uid() != caller.uid())
        .findFirst()
        .map(it ->
            Outcome.rejected(
                ErrorCode.ALREADY_EXISTS,
                "The bucket name %s stays with user %s, who had it before"
                    .formatted(it.name(), caller.names().user(it.uid()))));
  }

  /// Records the owners of the buckets that a command removed, and the exports that it added.
  public static void track(
      Overlay changes,
      StateReader before,
      List<Dentry> removed,
      List<Dentry> added,
      Caller caller) {
    for (Dentry entry : removed) {
      boolean bucket = entry.type() == FileType.DIRECTORY || entry.type() == FileType.SYMBOLIC_LINK;
      if (bucket && isBucketName(changes, entry)) {
        put(changes, entry, before.get(entry.childKey()).orElseThrow(), export(changes, entry));
      }
    }
    for (Dentry entry : added) {
      long link = entry.child().value();
      // A link that returns from the trash keeps its directory.
      if (entry.type() == FileType.SYMBOLIC_LINK
          && isBucketName(changes, entry)
          && export(changes, entry).link() != link) {
        var unbound = new BucketName.Export(link, caller.isAdministrator(), 0, 0);
        put(changes, entry, changes.get(entry.childKey()).orElseThrow(), unbound);
      }
    }
  }

  private static boolean isBucketName(StateReader state, Dentry entry) {
    return entry.parent().equals(InodeId.ROOT)
        && state
            .get(Namespace.key(entry.namespace()))
            .filter(it -> it.name().equals(BucketNamespace.NAME))
            .isPresent()
        && state.hasFormat(FormatLevel.RELEASE_0_2);
  }

  private static BucketName.Export export(StateReader state, Dentry entry) {
    return state
        .get(BucketName.key(entry.namespace(), entry.name()))
        .map(BucketName::export)
        .orElse(BucketName.Export.NONE);
  }

  private static void put(Overlay state, Dentry entry, Inode bucket, BucketName.Export export) {
    state.put(new BucketName(entry.namespace(), entry.name(), bucket.ownership().uid(), export));
  }
}
