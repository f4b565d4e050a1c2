package io.skerry.store;

import java.io.IOException;

/// A failed request to an external store. The message names the store and, where one is known, the
/// remedy. It contains no credentials.
public final class StoreException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  /// Why a request failed.
  public enum Kind {
    /// The store works, but does not have the object.
    NOT_FOUND,
    /// The object is shorter than the requested range.
    TRUNCATED,
    /// The key already has other content.
    EXISTS,
    /// The credentials are missing or wrong, or lack a permission.
    DENIED,
    /// The store's marker names another incarnation of the cluster, so this one may only read.
    NOT_OWNER,
    /// Any other failure. It says nothing about the object.
    UNAVAILABLE
  }

  /// @param reason completes the sentence "store NAME (URL): ..."
  public StoreException(Kind kind, StoreDescriptor store, String reason) {
    this(kind, store.describe() + ": " + reason);
  }

  /// @param message must name the store
  public StoreException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  static StoreException notFound(StoreDescriptor store, String key) {
    return new StoreException(Kind.NOT_FOUND, store, "object " + key + " is missing");
  }

  static StoreException truncated(StoreDescriptor store, String key) {
    return new StoreException(Kind.TRUNCATED, store, "object " + key + " is truncated");
  }

  static StoreException exists(StoreDescriptor store, String key) {
    return new StoreException(Kind.EXISTS, store, "object " + key + " exists with other content");
  }

  public Kind kind() {
    return kind;
  }

  /// Whether the object is missing or truncated, as opposed to the store not working.
  public boolean isDamage() {
    return kind == Kind.NOT_FOUND || kind == Kind.TRUNCATED;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
