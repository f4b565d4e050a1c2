package io.skerry.metadata.backup;

import java.io.IOException;

/// A backup is corrupt, truncated or encrypted with an unknown master key.
final class InvalidBackupException extends IOException {
  private static final long serialVersionUID = 1;

  static final String OTHER_KEY = "encrypted with a different master key";

  private final String reason;

  InvalidBackupException(String backup, String reason) {
    super("backup " + backup + ": " + reason + "; nothing was restored");
    this.reason = reason;
  }

  InvalidBackupException(String backup, String reason, Exception cause) {
    this(backup, reason);
    initCause(cause);
  }

  /// Returns whether the backup may be intact.
  boolean needsAnotherKey() {
    return reason.equals(OTHER_KEY);
  }

  String reason() {
    return reason;
  }
}
