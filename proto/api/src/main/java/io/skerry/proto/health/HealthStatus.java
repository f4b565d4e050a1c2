package io.skerry.proto.health;

import io.skerry.proto.types.Labeled;

/// The overall health of a cluster, in order of severity.
public enum HealthStatus implements Labeled {
  /// All policies are satisfied.
  OK,
  /// There are problems, but files can still be read and written.
  DEGRADED,
  /// Some files cannot be written or read.
  FAILED;

  @Override
  public String toString() {
    return label();
  }
}
