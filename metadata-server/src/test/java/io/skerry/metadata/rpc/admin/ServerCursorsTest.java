package io.skerry.metadata.rpc.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import org.junit.jupiter.api.Test;

/// Parts come in their order, the last one as often as it is asked for, and never one that a
/// failure has cut.
class ServerCursorsTest {
  private final ServerCursors<String> readings = new ServerCursors<>();
  private final Letters letters = new Letters();

  /// "a", "b" and "c"; one of them may fail.
  private static final class Letters implements ServerCursors.Source<String> {
    private int given;
    private int failing = -1;
    private boolean closed;

    @Override
    public String next() {
      given++;
      if (given == failing) {
        throw new IllegalStateException("broken");
      }
      return String.valueOf((char) ('a' + given - 1));
    }

    @Override
    public boolean isFinished() {
      return given == 3;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private String part(long number) {
    return readings.page(7, number, () -> letters);
  }

  private void lost(long number) {
    RpcException failure = assertThrows(RpcException.class, () -> part(number));
    assertEquals(ErrorCode.CURSOR_EXPIRED, failure.code());
  }

  @Test
  void aRepeatedQuestionGetsTheSamePart() {
    assertEquals("a", part(0));
    assertEquals("a", part(0));
    assertEquals("b", part(1));
    lost(0);
    lost(3);
    assertEquals("c", part(2));
    assertTrue(letters.closed);
    assertEquals("c", part(2));
    lost(3);
  }

  @Test
  void onlyThoseThatAreUnderWayKeepOthersOut() {
    for (long id = 0; id < 100; id++) {
      for (int number = 0; number < 3; number++) {
        readings.page(id, number, Letters::new);
      }
    }
    assertEquals("c", readings.page(99, 2, Letters::new));
    lost(2);

    for (long id = 100; id < 108; id++) {
      readings.page(id, 0, Letters::new);
    }
    assertEquals(ErrorCode.NOT_PERMITTED, assertThrows(RpcException.class, () -> part(0)).code());
  }

  @Test
  void whoeverComesInTheMiddleBeginsAnew() {
    lost(1);
  }

  @Test
  void behindAFailureNothingIsGiven() {
    letters.failing = 2;
    assertEquals("a", part(0));
    assertThrows(IllegalStateException.class, () -> part(1));
    lost(1);
    lost(2);
  }
}
