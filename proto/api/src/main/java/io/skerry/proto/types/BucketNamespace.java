package io.skerry.proto.types;

/// The names on which S3 gateways and metadata servers agree.
public final class BucketNamespace {
  /// The namespace whose top-level directories and symbolic links are the buckets.
  public static final String NAME = "s3";

  /// The extended attribute of a bucket's directory that holds its CORS rules.
  public static final String CORS_ATTRIBUTE = "user.s3.cors";

  private BucketNamespace() {}
}
