package io.skerry.localcluster;

/// An operation on a local cluster has failed. The message is one line for the user.
public final class LocalClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean usage;

  private LocalClusterException(String message, boolean usage) {
    super(message);
    this.usage = usage;
  }

  static LocalClusterException of(String message) {
    return new LocalClusterException(message, false);
  }

  static LocalClusterException usage(String message) {
    return new LocalClusterException(message, true);
  }

  /// Returns whether the cause is an invalid argument, not the state of the cluster.
  public boolean isUsage() {
    return usage;
  }
}
