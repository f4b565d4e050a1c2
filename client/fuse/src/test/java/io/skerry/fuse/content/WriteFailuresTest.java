package io.skerry.fuse.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import org.junit.jupiter.api.Test;

final class WriteFailuresTest {
  private final WriteFailures failures = new WriteFailures();

  /// Somebody else may have been told of it, and another have opened the file since.
  @Test
  void whoHadTheFileOpenHearsOfWhatWasLost() throws SkerryException {
    int before = failures.count();
    failures.recordFailure(SkerryException.of(ErrorCode.QUOTA_EXCEEDED, "/demo/f"));
    assertThrows(SkerryException.class, failures::requireUsable);

    failures.clearStickyError();
    failures.requireUsable();
    failures.requireNoneSince(failures.count());
    SkerryException told =
        assertThrows(SkerryException.class, () -> failures.requireNoneSince(before));
    assertEquals(ErrorCode.QUOTA_EXCEEDED, told.errorCode());
  }

  @Test
  void whatOnlyAFaultCanThrowCountsToo() {
    failures.recordFailure(new OutOfMemoryError("no room"));
    SkerryException told = assertThrows(SkerryException.class, failures::requireUsable);
    assertEquals(ErrorCode.INTERNAL, told.errorCode());
  }
}
