package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// The former path and permissions of a deleted directory that has file versions below it.
///
/// @param last the inode just before it lost its name; its access ACL remains readable
/// @param versionsPending whether the background purge has to create versions of its files
public record DeletedDirectory(Inode last, boolean versionsPending) implements Row {
  /// The parent of directories whose file versions are waiting to be deleted.
  public static final long DISCARDED = 0;

  public static RowKey<DeletedDirectory> key(int namespace, InodeId id) {
    return new KeyBytes().inode(namespace, id).key(Table.DELETED_DIRECTORY);
  }

  public static RowRange<DeletedDirectory> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.DELETED_DIRECTORY);
  }

  @Override
  public RowKey<DeletedDirectory> key() {
    return key(last.namespace(), last.id());
  }

  public DeletedDentry dentry() {
    return new DeletedDentry(
        last.namespace(), last.parent(), new Name(last.extras().name()), last.id());
  }

  public DeletedDirectory discarded() {
    return new DeletedDirectory(last.withName(DISCARDED, last.extras().name()), false);
  }
}
