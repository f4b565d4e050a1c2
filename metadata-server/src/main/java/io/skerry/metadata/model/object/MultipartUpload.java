package io.skerry.metadata.model.object;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.proto.types.InodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// An S3 multipart upload. A completed one remains for a day, so that completion can be repeated.
///
/// @param uid the user that started it
/// @param activeNanos when it last changed
/// @param completion present once parts can no longer change
public record MultipartUpload(
    Id id,
    int uid,
    long createdNanos,
    long activeNanos,
    ObjectMetadata metadata,
    String checksumAlgorithm,
    Optional<Completion> completion)
    implements Row {
  /// Identifies an upload.
  ///
  /// @param bucket a directory, which may no longer exist
  /// @param number unique in the namespace
  public record Id(int namespace, InodeId bucket, String objectKey, long number) {
    public RowKey<MultipartUpload> key() {
      return new KeyBytes()
          .inode(namespace, bucket)
          .raw(objectKey.getBytes(StandardCharsets.UTF_8))
          .int8(0)
          .int64(number)
          .key(Table.MULTIPART_UPLOAD);
    }

    /// Returns the range of the upload's parts with a higher number than `after`.
    public RowRange<UploadPart> parts(int after) {
      return new RowRange<>(
          Table.UPLOAD_PART,
          new KeyBytes().int32(namespace).int64(number).build(),
          UploadPart.key(namespace, number, after + 1).bytes());
    }
  }

  /// The progress of joining the parts.
  ///
  /// @param etag the object's ETag, which identifies the list of parts; empty for an upload that
  ///   was aborted and whose parts are being deleted
  /// @param checksum the object's checksum, which a gateway cannot compute again without the parts
  /// @param inode the unlinked file that receives the data; 0 if there is none
  /// @param offset the byte offset in that file at which the next part belongs
  /// @param result the outcome of the completed upload; empty until then
  public record Completion(
      String etag,
      String checksum,
      long inode,
      long offset,
      List<ObjectAttributes.PartRun> parts,
      List<Long> result) {
    public static final Completion ABORTED = new Completion("", "", 0, 0, List.of(), List.of());

    public Completion {
      parts = List.copyOf(parts);
      result = List.copyOf(result);
    }
  }

  /// Returns the range of a bucket's uploads, by key and then by age.
  public static RowRange<MultipartUpload> of(int namespace, InodeId bucket) {
    return new KeyBytes().inode(namespace, bucket).range(Table.MULTIPART_UPLOAD);
  }

  @Override
  public RowKey<MultipartUpload> key() {
    return id.key();
  }

  public boolean isAborted() {
    return completion.filter(it -> it.etag().isEmpty()).isPresent();
  }

  public boolean isCompleted() {
    return completion.filter(it -> !it.result().isEmpty()).isPresent();
  }

  /// Returns the unlinked file that this row owns.
  public Optional<InodeId> inode() {
    return completion.filter(it -> it.inode() != 0).map(it -> new InodeId(it.inode()));
  }

  public MultipartUpload changedAt(long nanos, Optional<Completion> changed) {
    return new MultipartUpload(id, uid, createdNanos, nanos, metadata, checksumAlgorithm, changed);
  }
}
