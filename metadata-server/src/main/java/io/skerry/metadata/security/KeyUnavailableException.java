package io.skerry.metadata.security;

/// Thrown when a namespace key version is not in memory. Either it was permanently destroyed, or
/// this server has not yet caught up with a key rotation.
public final class KeyUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean destroyed;

  private KeyUnavailableException(String message, boolean destroyed) {
    super(message, null, false, false);
    this.destroyed = destroyed;
  }

  static KeyUnavailableException destroyed(String namespace) {
    return new KeyUnavailableException(
        "the key of /" + namespace + " was destroyed; data encrypted with it is unrecoverable",
        true);
  }

  static KeyUnavailableException notLoaded(String namespace) {
    return new KeyUnavailableException(
        "the key of /" + namespace + " is being loaded or rotated", false);
  }

  /// Returns whether the key is permanently unavailable.
  public boolean destroyed() {
    return destroyed;
  }
}
