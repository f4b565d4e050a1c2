package io.skerry.metadata.backup;

import java.io.IOException;

/// A backup is corrupt, truncated or encrypted with an unknown master key.
final class InvalidBackupException extends IOException {
  private static final long serialVersionUID = 1;

  private final String reason;

  InvalidBackupException(String backup, String reason) {
    super("backup " + backup + ": " + reason + "; nothing was restored");
    this.reason = reason;
  }

  InvalidBackupException(String backup, String reason, Exception cause) {
    this(backup, reason);
    initCause(cause);
  }

  String reason() {
    return reason;
  }
}
