package io.skerry.client.internal.admin;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;

/// The pause between two queries about work that continues on the servers.
final class Polling {
  private static final long INTERVAL_MILLIS = 250;

  private Polling() {}

  /// @param work what is awaited, for the error message
  /// @throws SkerryException UNAVAILABLE if the thread is interrupted
  static void pause(String work) throws SkerryException {
    try {
      Thread.sleep(INTERVAL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SkerryException(
          ErrorCode.UNAVAILABLE, "", "interrupted; " + work + " continues in the background", e);
    }
  }
}
