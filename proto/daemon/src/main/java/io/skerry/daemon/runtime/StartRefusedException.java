package io.skerry.daemon.runtime;

import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.transport.net.HostPort;
import org.jspecify.annotations.Nullable;

/// A server, or an offline command such as `init`, cannot run. The message is one line for the
/// operator: what is wrong and what to do. Programs must use [#code] instead.
public final class StartRefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final RefusalCode code;
  private final transient Subject subject;

  public StartRefusedException(RefusalCode code, Subject subject, String message) {
    this(code, subject, message, null);
  }

  public StartRefusedException(
      RefusalCode code, Subject subject, String message, @Nullable Throwable cause) {
    super(message.replace('\n', ' '), cause);
    this.code = code;
    this.subject = subject;
  }

  /// Creates the refusal for an address that cannot be bound.
  public static StartRefusedException portUnavailable(
      HostPort listen, String message, Throwable cause) {
    return new StartRefusedException(
        RefusalCode.PORT_UNAVAILABLE,
        new Subject(Subject.Kind.ADDRESS, listen.toString()),
        message,
        cause);
  }

  public RefusalCode code() {
    return code;
  }

  /// Returns what is unusable: a local path, an address, the server itself, or, for an offline
  /// command, the cluster.
  public Subject subject() {
    return subject;
  }

  /// Returns the message followed by the code.
  public String line() {
    return code.tag(String.valueOf(getMessage()));
  }
}
