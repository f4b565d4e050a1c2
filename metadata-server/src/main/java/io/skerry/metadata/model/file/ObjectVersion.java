package io.skerry.metadata.model.file;

/// The place of an object's content, or of a delete marker, in the history of its S3 key.
///
/// @param sequence orders the versions of a key; 0 for content that predates versioning
/// @param isNull whether it was written while versioning was suspended
public record ObjectVersion(long sequence, boolean isNull) {
  /// Content that was written outside a versioned directory.
  public static final ObjectVersion NONE = new ObjectVersion(0, false);

  public static final String NULL_ID = "null";

  /// Returns the S3 version ID.
  public String id() {
    return isNull || sequence == 0 ? NULL_ID : Long.toString(sequence);
  }
}
