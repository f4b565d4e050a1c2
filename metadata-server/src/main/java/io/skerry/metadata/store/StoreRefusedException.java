package io.skerry.metadata.store;

/// Thrown when a store is unreadable or belongs to another cluster, group or incarnation. The store
/// is left unmodified. The message is one line that names the directory and the remedy.
public final class StoreRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StoreRefusedException(String message, Throwable cause) {
    super(message, cause);
  }

  public StoreRefusedException(String message) {
    super(message);
  }
}
