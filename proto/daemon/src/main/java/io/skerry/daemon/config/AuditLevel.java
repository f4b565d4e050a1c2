package io.skerry.daemon.config;

/// Selects the requests that the audit log records.
public enum AuditLevel {
  /// Denied requests and administrative changes.
  ADMIN,
  /// Also every change to a file or directory.
  WRITES,
  /// Also opens, listings and all other reads.
  ALL
}
