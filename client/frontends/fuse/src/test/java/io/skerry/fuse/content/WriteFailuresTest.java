package io.skerry.fuse.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import org.junit.jupiter.api.Test;

final class WriteFailuresTest {
  private final WriteFailures failures = new WriteFailures();

  /// This holds even if the error was already reported through another handle and the file has been
  /// reopened since.
  @Test
  void failureIsReportedToHandlesOpenedBeforeIt() throws SkerryException {
    int before = failures.count();
    failures.recordFailure(SkerryException.of(ErrorCode.QUOTA_EXCEEDED, "/demo/f"));
    assertThrows(SkerryException.class, failures::requireUsable);

    failures.clearStickyError();
    failures.requireUsable();
    failures.requireNoneSince(failures.count());
    SkerryException error =
        assertThrows(SkerryException.class, () -> failures.requireNoneSince(before));
    assertEquals(ErrorCode.QUOTA_EXCEEDED, error.errorCode());
  }

  @Test
  void unexpectedThrowableBecomesInternalError() {
    failures.recordFailure(new OutOfMemoryError("injected failure"));
    SkerryException error = assertThrows(SkerryException.class, failures::requireUsable);
    assertEquals(ErrorCode.INTERNAL, error.errorCode());
  }
}
