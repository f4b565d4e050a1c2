package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests that failures are logged with their reasons and cannot flood the log.
final class FailureLogTest {
  private static final Operation SYNC = new Operation.Sync(1);

  private final List<String> lines = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final FailureLog log = new FailureLog(lines::add, nanos::get);

  @Test
  void unsupportedReasonsAreDeduplicatedAndBounded() {
    log.logUnsupported(SYNC, new FuseException(Errno.EBADF));
    log.logUnsupported(SYNC, new FuseException(Errno.EINVAL, "reason"));
    log.logUnsupported(SYNC, new FuseException(Errno.EINVAL, "reason"));
    assertEquals(List.of("not supported, returned EINVAL: Sync: reason"), lines);
    for (int i = 0; i < 2 * FailureLog.MAX_REASONS; i++) {
      log.logUnsupported(SYNC, new FuseException(Errno.EINVAL, "flags " + i));
    }
    assertEquals(FailureLog.MAX_REASONS, lines.size());
  }

  @Test
  void ignoredErrorIsLoggedEvenIfRoutine() {
    for (int i = 0; i < 2; i++) {
      log.logIgnored("slower", SkerryException.of(ErrorCode.PERMISSION_DENIED, "/a\nb"));
    }
    assertEquals(List.of("slower: /a?b: Permission denied"), lines);
  }

  @Test
  void ignoredErrorDoesNotSuppressFailure() {
    log.logIgnored("slower", SkerryException.of(ErrorCode.SESSION_LOST, "/a"));
    log.logFailure(SYNC, SkerryException.of(ErrorCode.SESSION_LOST, "/b"));
    assertEquals(
        List.of("slower: /a: Session lost", "failed, returned EIO: Sync: /b: Session lost"), lines);
  }

  @Test
  void repeatedFailuresAreRateLimitedAndCounted() {
    log.logFailure(SYNC, SkerryException.of(ErrorCode.NOT_FOUND, "/a"));
    for (int i = 0; i < 3; i++) {
      log.logFailure(SYNC, SkerryException.of(ErrorCode.SESSION_LOST, "/a\nb"));
    }
    log.logFailure(SYNC, SkerryException.of(ErrorCode.LOCK_LOST, "/c"));
    nanos.addAndGet(FailureLog.MIN_INTERVAL.toNanos());
    log.logFailure(SYNC, SkerryException.of(ErrorCode.SESSION_LOST, "/d"));
    assertEquals(
        List.of(
            "failed, returned EIO: Sync: /a?b: Session lost",
            "failed, returned EIO: Sync: /c: Lock lost",
            "failed, returned EIO: Sync: /d: Session lost (2 similar messages suppressed)"),
        lines);
  }
}
