package io.skerry.csi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.skerry.csi.v1.VolumeCapability;
import io.skerry.csi.v1.VolumeCapability.AccessMode.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.function.Executable;

/// Builds requests, and calls the methods of a service without a socket.
final class TestCalls {
  static final VolumeCapability SHARED = capability(Mode.MULTI_NODE_MULTI_WRITER);

  private TestCalls() {}

  static VolumeCapability capability(Mode mode, String... options) {
    var capability = VolumeCapability.newBuilder();
    capability.getMountBuilder().addAllMountFlags(List.of(options));
    capability.getAccessModeBuilder().setMode(mode);
    return capability.build();
  }

  /// Returns the response of a method that replies on the calling thread, or throws its status.
  static <R> R call(Consumer<StreamObserver<R>> method) {
    List<R> responses = new ArrayList<>();
    List<Throwable> failures = new ArrayList<>();
    method.accept(
        new StreamObserver<>() {
          @Override
          public void onNext(R response) {
            responses.add(response);
          }

          @Override
          public void onError(Throwable failure) {
            failures.add(failure);
          }

          @Override
          public void onCompleted() {}
        });
    assertEquals(1, responses.size() + failures.size());
    if (!failures.isEmpty()) {
      throw Status.fromThrowable(failures.getFirst()).asRuntimeException();
    }
    return responses.getFirst();
  }

  static <Q, R> R call(BiConsumer<Q, StreamObserver<R>> method, Q request) {
    return call(out -> method.accept(request, out));
  }

  static void assertFails(Code code, String reason, Executable call) {
    Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
    assertEquals(code, status.getCode(), status::toString);
    assertTrue(String.valueOf(status.getDescription()).contains(reason), status::toString);
  }

  static <Q, R> void assertInvalid(
      String reason, BiConsumer<Q, StreamObserver<R>> method, Q request) {
    assertFails(Code.INVALID_ARGUMENT, reason, () -> call(method, request));
  }
}
