package io.skerry.daemon.runtime;

/// A server, or an offline command such as `init`, cannot run. The message is one line for the
/// operator: what is wrong and what to do.
public final class StartRefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  public StartRefusedException(String message) {
    super(message.replace('\n', ' '));
  }

  public StartRefusedException(String message, Throwable cause) {
    super(message.replace('\n', ' '), cause);
  }

  /// The message, which is never null.
  public String line() {
    return String.valueOf(getMessage());
  }
}
