package io.skerry.fuse.protocol;

import java.util.Optional;

/// A request that is answered by an error number.
public final class FuseException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Errno errno;
  private final String reason;

  public FuseException(Errno errno) {
    this(errno, "");
  }

  /// For what is not supported.
  ///
  /// @param reason for the log, where each stands once: without names of files or other such things
  public FuseException(Errno errno, String reason) {
    // Most are ordinary answers, such as a name that is not there: no stack is walked for them.
    super(errno.name(), null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.errno = errno;
    this.reason = reason;
  }

  public Errno errno() {
    return errno;
  }

  /// Empty for an ordinary answer.
  public Optional<String> reason() {
    return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
  }
}
