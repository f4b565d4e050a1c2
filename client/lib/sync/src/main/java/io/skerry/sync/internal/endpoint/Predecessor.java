package io.skerry.sync.internal.endpoint;

/// What happened to a file before another one took its name. A scan cannot show this.
public enum Predecessor {
  /// Nothing was observed, as after a save.
  UNKNOWN,
  /// It was deleted.
  DELETED,
  /// It was made owner-only.
  CLOSED
}
