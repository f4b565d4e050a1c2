package io.skerry.csi;

import static io.skerry.csi.TestCalls.assertFails;
import static io.skerry.csi.TestCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Context;
import io.grpc.Status.Code;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class CallsTest {
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Calls calls = new Calls(log::add);

  private String change(String key, Callable<String> body) {
    return call(out -> calls.change("Change", key, out, body));
  }

  private String failWith(Exception failure) {
    return change(
        "a",
        () -> {
          throw failure;
        });
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_A_DIRECTORY, NOT_FOUND",
    "NAME_TOO_LONG, INVALID_ARGUMENT",
    "QUOTA_EXCEEDED, RESOURCE_EXHAUSTED",
    "ROLE_REFUSED, PERMISSION_DENIED",
    "TOKEN_REFUSED, UNAUTHENTICATED",
    "READ_ONLY, FAILED_PRECONDITION",
    // Kubernetes must retry whatever may have created a volume.
    "OUTCOME_UNKNOWN, UNAVAILABLE",
    "RETRY, UNAVAILABLE",
    "INTERNAL, UNAVAILABLE"
  })
  void mapsErrorCodes(ErrorCode error, Code code) {
    SkerryException failure = SkerryException.of(error, "/a", "reason");
    assertFails(code, "reason", () -> failWith(failure));
    assertFails(code, "reason", () -> failWith(new UncheckedIOException(failure)));
  }

  @Test
  void failureIsLoggedOnOneLineAndReleasesTheKey() {
    assertFails(Code.INTERNAL, "first", () -> failWith(new IOException("first\nsecond")));
    assertEquals(1, log.getFirst().lines().count());
    assertEquals("retried", change("a", () -> "retried"));
  }

  @Test
  void callOutlivesItsCancellation() throws Exception {
    try (var context = Context.current().withCancellation()) {
      context.cancel(null);
      assertEquals(
          "false", context.call(() -> change("a", () -> "" + Context.current().isCancelled())));
    }
  }

  @Test
  void onlyCallsWithTheSameKeyWait() throws InterruptedException {
    AtomicBoolean ran = new AtomicBoolean();
    var duplicate = new FutureTask<>(() -> change("a", () -> "" + ran.getAndSet(true)));
    Thread thread = new Thread(duplicate);
    String other =
        change(
            "a",
            () -> {
              thread.start();
              while (thread.getState() != Thread.State.TIMED_WAITING && thread.isAlive()) {
                Thread.onSpinWait();
              }
              assertFalse(ran.get());
              return change("b", () -> "concurrent");
            });
    thread.join();
    assertEquals("concurrent", other);
  }
}
