package io.skerry.client.s3;

/// What S3 stores with an object, in the gateway's own text formats. Each value is an extended
/// attribute of the file and therefore survives writes by other clients. Empty means absent.
///
/// @param headers content type, user metadata and similar headers, kept in `user.s3.meta`
/// @param tags kept in `user.s3.tags`
public record ObjectMetadata(String headers, String tags) {
  public static final ObjectMetadata NONE = new ObjectMetadata("", "");
}
