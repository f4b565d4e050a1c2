package io.skerry.fuse.protocol;

import java.util.Optional;

/// Fails a FUSE request with an errno.
public final class FuseException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Errno errno;
  private final String reason;

  public FuseException(Errno errno) {
    this(errno, "");
  }

  /// Creates an exception for an unsupported feature.
  ///
  /// @param reason logged once per distinct value, so it must not contain file names or similar
  ///   variable text
  public FuseException(Errno errno, String reason) {
    // Most of these are routine results such as ENOENT, so skip the stack trace.
    super(errno.name(), null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.errno = errno;
    this.reason = reason;
  }

  public Errno errno() {
    return errno;
  }

  /// Returns the reason to log; empty for routine errors.
  public Optional<String> reason() {
    return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
  }
}
