package io.skerry.proto.types;

/// How an audited request ended.
public enum AuditOutcome implements Labeled {
  DONE,
  /// The caller was not authenticated or lacked the permission.
  DENIED,
  /// Any other error. After a timeout, the change may have been applied.
  FAILED;

  @Override
  public String toString() {
    return label();
  }
}
