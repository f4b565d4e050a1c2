package io.skerry.metadata.model.object;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Name;

/// The owner of a name in the root of the bucket namespace, and the directory that it exports (ADR
/// 0067). The row outlives the bucket, so that no other user can take the name.
public record BucketName(int namespace, Name name, int uid, Export export) implements Row {
  /// A symbolic link that has or had the name.
  ///
  /// @param link the link's inode number; 0 if the bucket is not an export
  /// @param privileged whether the link may be bound to a directory that its owner cannot reach
  /// @param namespace that of the directory; 0 until the link is bound, and -1 if there is none
  /// @param directory the directory's inode number
  public record Export(long link, boolean privileged, int namespace, long directory) {
    public static final Export NONE = new Export(0, false, 0, 0);

    public boolean isBound() {
      return namespace != 0;
    }
  }

  public static RowKey<BucketName> key(int namespace, Name name) {
    return new KeyBytes().int32(namespace).raw(name.utf8()).key(Table.BUCKET_NAME);
  }

  @Override
  public RowKey<BucketName> key() {
    return key(namespace, name);
  }
}
