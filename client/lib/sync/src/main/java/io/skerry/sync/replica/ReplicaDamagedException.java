package io.skerry.sync.replica;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Stored data is missing, corrupt or has been tampered with. The cluster is not affected.
public final class ReplicaDamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  ReplicaDamagedException(String reason) {
    this(reason, null);
  }

  ReplicaDamagedException(String reason, @Nullable Throwable cause) {
    super(
        "the offline replica is damaged: "
            + reason
            + "; restore its directory from a backup, or open an empty one to download the files",
        cause);
  }
}
