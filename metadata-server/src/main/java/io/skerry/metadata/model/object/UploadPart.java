package io.skerry.metadata.model.object;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.InodeId;

/// Owns the unlinked file that holds a part of a [MultipartUpload], with its size and ETag.
///
/// @param upload the number of the upload
public record UploadPart(int namespace, long upload, int number, InodeId inode) implements Row {
  public static final int MAX_NUMBER = 10_000;

  public static RowKey<UploadPart> key(int namespace, long upload, int number) {
    return new KeyBytes().int32(namespace).int64(upload).int32(number).key(Table.UPLOAD_PART);
  }

  @Override
  public RowKey<UploadPart> key() {
    return key(namespace, upload, number);
  }

  public RowKey<Inode> inodeKey() {
    return Inode.key(namespace, inode);
  }
}
