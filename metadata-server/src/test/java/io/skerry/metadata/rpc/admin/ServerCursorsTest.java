package io.skerry.metadata.rpc.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import org.junit.jupiter.api.Test;

/// Tests that pages are returned in order, that the latest page can be requested again, and that a
/// failure invalidates the cursor.
class ServerCursorsTest {
  private final ServerCursors<String> cursors = new ServerCursors<>();
  private final Letters letters = new Letters();

  /// Produces "a", "b" and "c", optionally failing at one of them.
  private static final class Letters implements ServerCursors.Source<String> {
    private int produced;
    private int failAt = -1;
    private boolean closed;

    @Override
    public String next() {
      produced++;
      if (produced == failAt) {
        throw new IllegalStateException("injected failure");
      }
      return String.valueOf((char) ('a' + produced - 1));
    }

    @Override
    public boolean isFinished() {
      return produced == 3;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private String page(long number) {
    return cursors.page(7, number, () -> letters);
  }

  private void assertExpired(long number) {
    RpcException failure = assertThrows(RpcException.class, () -> page(number));
    assertEquals(ErrorCode.CURSOR_EXPIRED, failure.code());
  }

  @Test
  void retryReturnsSamePage() {
    assertEquals("a", page(0));
    assertEquals("a", page(0));
    assertEquals("b", page(1));
    assertExpired(0);
    assertExpired(3);
    assertEquals("c", page(2));
    assertTrue(letters.closed);
    assertEquals("c", page(2));
    assertExpired(3);
  }

  @Test
  void onlyUnfinishedCursorsCountTowardsLimit() {
    for (long id = 0; id < 100; id++) {
      for (int number = 0; number < 3; number++) {
        cursors.page(id, number, Letters::new);
      }
    }
    assertEquals("c", cursors.page(99, 2, Letters::new));
    assertExpired(2);

    for (long id = 100; id < 108; id++) {
      cursors.page(id, 0, Letters::new);
    }
    assertEquals(ErrorCode.NOT_PERMITTED, assertThrows(RpcException.class, () -> page(0)).code());
  }

  @Test
  void unknownCursorCannotResume() {
    assertExpired(1);
  }

  @Test
  void failureInvalidatesCursor() {
    letters.failAt = 2;
    assertEquals("a", page(0));
    assertThrows(IllegalStateException.class, () -> page(1));
    assertExpired(1);
    assertExpired(2);
  }
}
