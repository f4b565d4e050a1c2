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
  static final Duration PAUSE = Duration.ofSeconds(10);

  private static final Set<Errno> UNEXPLAINED =
      EnumSet.of(Errno.EIO, Errno.EOPNOTSUPP, Errno.ENOSPC);

  private final Consumer<String> log;
  private final LongSupplier nanos;
  private final Set<String> said = ConcurrentHashMap.newKeySet();
  private final Map<ErrorCode, Line> lastFailed = new EnumMap<>(ErrorCode.class);
  private final Map<ErrorCode, Line> lastPassedOver = new EnumMap<>(ErrorCode.class);

  FailureLog(Consumer<String> log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  /// When an error was last logged, and how many occurrences were suppressed since.
  private record Line(long nanos, long leftOut) {}

  /// Logs an unsupported request, once per operation and reason.
  void refused(Operation operation, FuseException failure) {
    if (failure.reason().isEmpty() || said.size() >= MAX_REASONS) {
      return;
    }
    String line = line(operation, failure.errno(), failure.reason().get());
    if (said.add(line)) {
      log.accept("not supported, " + line);
    }
  }

  /// Logs a client library error unless its errno is self-explanatory.
  void failed(Operation operation, SkerryException failure) {
    Errno errno = ErrnoMapper.errno(failure.errorCode());
    if (UNEXPLAINED.contains(errno)) {
      sparingly(
          lastFailed, failure.errorCode(), "failed, " + line(operation, errno, reason(failure)));
    }
  }

  /// Logs an error that is not returned to any application.
  void passedOver(String consequence, SkerryException failure) {
    sparingly(lastPassedOver, failure.errorCode(), consequence + ": " + reason(failure));
  }

  /// Replaces control characters, since file names may contain line breaks.
  private static String reason(SkerryException failure) {
    return String.valueOf(failure.getMessage()).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
  }

  private synchronized void sparingly(Map<ErrorCode, Line> last, ErrorCode code, String line) {
    long now = nanos.getAsLong();
    Line before = last.get(code);
    if (before != null && now - before.nanos() < PAUSE.toNanos()) {
      last.put(code, new Line(before.nanos(), before.leftOut() + 1));
      return;
    }
    last.put(code, new Line(now, 0));
    long leftOut = before == null ? 0 : before.leftOut();
    log.accept(leftOut == 0 ? line : line + " (" + leftOut + " similar messages suppressed)");
  }

  private static String line(Operation operation, Errno errno, String reason) {
    return "returned " + errno + ": " + operation.getClass().getSimpleName() + ": " + reason;
  }
}
