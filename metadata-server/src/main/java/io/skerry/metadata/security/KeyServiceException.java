package io.skerry.metadata.security;

/// Thrown when an external key service is unreachable or rejects a request. Cached keys remain
/// usable.
public final class KeyServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// @param message a user-facing message that names the service and the error
  public KeyServiceException(String message, Throwable cause) {
    super(message, cause);
  }
}
