package io.skerry.metadata.store;

/// Thrown when an open database fails. Its state is then undefined, and the process should exit.
public final class StoreFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StoreFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
