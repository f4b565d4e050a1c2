package io.skerry.sync;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// An endpoint cannot be reached. This ends the pass; a later pass continues the work.
public final class OfflineException extends IOException {
  private static final long serialVersionUID = 1L;

  public OfflineException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
