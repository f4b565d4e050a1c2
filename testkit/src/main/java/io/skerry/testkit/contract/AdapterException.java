package io.skerry.testkit.contract;

import java.io.IOException;

/// A failed operation, with a reason that is independent of the front end.
public final class AdapterException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  public AdapterException(Reason reason, Throwable cause) {
    super(reason + ": " + cause, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /// The reason for a failure.
  public enum Reason {
    MISSING,
    EXISTS,
    NOT_A_DIRECTORY,
    IS_A_DIRECTORY,
    NOT_EMPTY,
    DENIED,
    NOT_PERMITTED,
    LINK_LOOP,
    NOT_A_LINK,
    NAME_TOO_LONG,
    INVALID,
    NO_DATA,
    OVER_QUOTA,
    OTHER_NAMESPACE,
    /// A failure that the contract does not specify.
    OTHER
  }
}
