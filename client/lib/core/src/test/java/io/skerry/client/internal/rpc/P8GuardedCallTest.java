package io.skerry.client.internal.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Only a call that had no effect at a former primary may be repeated at the new one.
class P8GuardedCallTest {
  private static final RouteGuard MOVED =
      new RouteGuard() {
        @Override
        public Optional<String> moved(String scope, long tenure) {
          return Optional.of("moved");
        }
      };

  private static GuardedCall call(boolean mutation) {
    return new GuardedCall(
        MOVED,
        new RoutedCall<>(
            "data",
            NamespaceServiceGrpc.getUnlinkMethod(),
            UnlinkRequest.getDefaultInstance(),
            mutation,
            MetadataRouter.noDeadline()));
  }

  private static ErrorCode failure(Executable step) {
    return assertThrows(CallFailedException.class, step).code();
  }

  private static ErrorCode afterLostResponse(ErrorCode code) {
    return call(true).onError(new CallFailedException(code, "", /* mayHaveRun= */ true)).code();
  }

  @Test
  void unansweredMutationHasAnUnknownOutcome() {
    assertEquals(ErrorCode.OUTCOME_UNKNOWN, failure(() -> call(true).beforeAttempt(true)));
    assertEquals(ErrorCode.OUTCOME_UNKNOWN, afterLostResponse(ErrorCode.SESSION_LOST));
  }

  @Test
  void unsentOrRefusedMutationCanBeRepeated() {
    assertEquals(ErrorCode.MOVED, failure(() -> call(true).beforeAttempt(false)));
    assertEquals(ErrorCode.MOVED, afterLostResponse(ErrorCode.READ_ONLY));
  }

  @Test
  void appliedMutationSucceedsButAReadIsDiscarded() throws CallFailedException {
    assertEquals("done", call(true).onResult("done"));
    assertEquals(ErrorCode.MOVED, failure(() -> call(false).onResult("stale")));
  }
}
