package io.skerry.provision;

import io.skerry.proto.health.RefusalCode;

/// A cluster or node cannot be set up as requested. The message is one line for the user.
public final class ProvisionException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean usage;

  private ProvisionException(String message, boolean usage) {
    super(message);
    this.usage = usage;
  }

  /// Returns an exception for a failure that the state of the machine or cluster causes.
  public static ProvisionException of(String message) {
    return new ProvisionException(message, false);
  }

  /// Returns an exception for a server that cannot start. Its message ends with the code.
  public static ProvisionException refusal(RefusalCode code, String message) {
    return of(code.tag(message));
  }

  /// Returns an exception for an invalid argument.
  public static ProvisionException usage(String message) {
    return new ProvisionException(message, true);
  }

  /// Returns whether the cause is an invalid argument, not the state of the cluster.
  public boolean isUsage() {
    return usage;
  }
}
