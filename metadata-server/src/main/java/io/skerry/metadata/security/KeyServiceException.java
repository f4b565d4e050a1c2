package io.skerry.metadata.security;

/// A key service does not answer, or does not do what it was asked for. What is in memory goes on.
public final class KeyServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// @param message for a person: which service, and what came of it
  public KeyServiceException(String message, Throwable cause) {
    super(message, cause);
  }
}
