package io.skerry.client.s3;

/// The digests of an object or part, which the server stores until the content changes.
///
/// @param etag without quotes; empty lets the server derive one that ends in `-1`, which S3 clients
///   do not take for an MD5 digest
/// @param checksum in the gateway's own format, up to 128 characters; empty if there is none
public record ContentTag(String etag, String checksum) {
  public static final ContentTag NONE = new ContentTag("", "");
}
