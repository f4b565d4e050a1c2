package io.skerry.metadata.backup;

import java.io.IOException;

/// A backup is corrupt, truncated or encrypted with an unknown master key.
final class InvalidBackupException extends IOException {
  private static final long serialVersionUID = 1;

  private final String reason;
  private final boolean needsAnotherKey;

  InvalidBackupException(String backup, String reason) {
    this(backup, reason, /* needsAnotherKey= */ false);
  }

  private InvalidBackupException(String backup, String reason, boolean needsAnotherKey) {
    super("backup " + backup + ": " + reason + "; nothing was restored");
    this.reason = reason;
    this.needsAnotherKey = needsAnotherKey;
  }

  InvalidBackupException(String backup, String reason, Exception cause) {
    this(backup, reason);
    initCause(cause);
  }

  static InvalidBackupException ofOtherKey(String backup, Exception cause) {
    var e =
        new InvalidBackupException(
            backup, "encrypted with a different master key", /* needsAnotherKey= */ true);
    e.initCause(cause);
    return e;
  }

  /// Returns whether the backup may be intact.
  boolean needsAnotherKey() {
    return needsAnotherKey;
  }

  String reason() {
    return reason;
  }
}
