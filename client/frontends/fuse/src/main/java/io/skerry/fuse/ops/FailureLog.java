package io.skerry.fuse.ops;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Logs error details that an errno cannot convey. Rate-limited so that applications cannot flood
/// the log.
final class FailureLog {
  /// Limit on distinct "not supported" messages. Reached only if the kernel passes arbitrary flags
  /// through.
  static final int MAX_REASONS = 200;

  /// Minimum interval between messages for the same error code.
  static final Duration MIN_INTERVAL = Duration.ofSeconds(10);

  private static final Set<Errno> LOGGED_ERRNOS =
      EnumSet.of(Errno.EIO, Errno.EOPNOTSUPP, Errno.ENOSPC);

  private final Consumer<String> log;
  private final LongSupplier nanos;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();
  private final Map<ErrorCode, LastLogged> lastFailed = new EnumMap<>(ErrorCode.class);
  private final Map<ErrorCode, LastLogged> lastIgnored = new EnumMap<>(ErrorCode.class);

  FailureLog(Consumer<String> log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  /// When an error was last logged, and how many occurrences were suppressed since.
  private record LastLogged(long nanos, long suppressed) {}

  /// Logs an unsupported request, once per operation and reason.
  void logUnsupported(Operation operation, FuseException failure) {
    if (failure.reason().isEmpty() || logged.size() >= MAX_REASONS) {
      return;
    }
    String message = format(operation, failure.errno(), failure.reason().get());
    if (logged.add(message)) {
      log.accept("not supported, " + message);
    }
  }

  /// Logs a client library error unless its errno is self-explanatory.
  void logFailure(Operation operation, SkerryException failure) {
    Errno errno = ErrnoMapper.errno(failure.errorCode());
    if (LOGGED_ERRNOS.contains(errno) || hasHiddenCause(failure)) {
      logRateLimited(
          lastFailed, failure.errorCode(), "failed, " + format(operation, errno, reason(failure)));
    }
  }

  /// EACCES does not reveal a refused credential, nor EROFS where a mirror's primary is.
  private static boolean hasHiddenCause(SkerryException failure) {
    ErrorCode code = failure.errorCode();
    return code == ErrorCode.UNAUTHENTICATED
        || (code == ErrorCode.READ_ONLY && !failure.reason().equals(code.text()));
  }

  /// Logs why the mount itself has refused a request with ENOLCK.
  void logRefusedLock(String reason) {
    logRateLimited(lastFailed, ErrorCode.LOCKED, "refused, returned ENOLCK: " + printable(reason));
  }

  /// Logs why the mount itself has refused to read a file with EACCES.
  void logRefusedRead(String reason) {
    logRateLimited(
        lastFailed, ErrorCode.NOT_PERMITTED, "refused, returned EACCES: " + printable(reason));
  }

  /// Logs an error that is not returned to any application.
  void logIgnored(String consequence, SkerryException failure) {
    logRateLimited(lastIgnored, failure.errorCode(), consequence + ": " + reason(failure));
  }

  private static String reason(SkerryException failure) {
    return printable(String.valueOf(failure.getMessage()));
  }

  /// Replaces control characters, since file names may contain line breaks.
  private static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
  }

  private synchronized void logRateLimited(
      Map<ErrorCode, LastLogged> last, ErrorCode code, String message) {
    long now = nanos.getAsLong();
    LastLogged previous = last.get(code);
    if (previous != null && now - previous.nanos() < MIN_INTERVAL.toNanos()) {
      last.put(code, new LastLogged(previous.nanos(), previous.suppressed() + 1));
      return;
    }
    last.put(code, new LastLogged(now, 0));
    long suppressed = previous == null ? 0 : previous.suppressed();
    log.accept(
        suppressed == 0 ? message : message + " (" + suppressed + " similar messages suppressed)");
  }

  private static String format(Operation operation, Errno errno, String reason) {
    return "returned " + errno + ": " + operation.getClass().getSimpleName() + ": " + reason;
  }
}
