package io.skerry.metadata.security;

/// A version of a namespace's key is not in memory: it was destroyed for good, or this server has
/// not heard of it yet, or not heard that nothing is wrapped by it any more.
public final class KeyUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean destroyed;

  private KeyUnavailableException(String message, boolean destroyed) {
    super(message, null, false, false);
    this.destroyed = destroyed;
  }

  static KeyUnavailableException destroyed(String namespace) {
    return new KeyUnavailableException(
        "the key of /" + namespace + " was destroyed: what was written under it is gone", true);
  }

  static KeyUnavailableException unknown(String namespace) {
    return new KeyUnavailableException("the key of /" + namespace + " is being changed", false);
  }

  /// Whether it never comes back.
  public boolean destroyed() {
    return destroyed;
  }
}
