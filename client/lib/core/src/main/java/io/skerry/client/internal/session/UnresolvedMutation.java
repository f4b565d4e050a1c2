package io.skerry.client.internal.session;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// Holds a writer's mutation that timed out with an unknown outcome. It keeps its request number,
/// so sending it again applies it exactly once (P8). Session renewals resend it too, because an
/// outstanding number eventually blocks the session. Thread-safe.
public final class UnresolvedMutation {
  private volatile Optional<Request> request = Optional.empty();

  /// Returns whether the owner has yet to collect an outcome by repeating its call.
  public boolean isPresent() {
    return request.isPresent();
  }

  /// Stops resending the mutation, which may have been applied.
  public void clear() {
    request.ifPresent(it -> it.session.completeDeferred(it.id));
    request = Optional.empty();
  }

  void set(MetadataRouter router, Session session, RequestId id, RoutedCall<?, ?> call) {
    Request deferred = new Request(router, session, id, call);
    request = Optional.of(deferred);
    session.defer(id, deferred::tryResend);
  }

  /// Returns or throws the outcome. The mutation stays unresolved only after another timeout.
  @SuppressWarnings("unchecked") // the method determines the response type
  <R> R resolve(MethodDescriptor<?, R> method, Deadline deadline) throws CallFailedException {
    Request current = request.filter(it -> it.call.method().equals(method)).orElseThrow();
    Object outcome = current.resend(deadline);
    clear();
    if (outcome instanceof CallFailedException rejection) {
      throw rejection;
    }
    return (R) outcome;
  }

  private static final class Request {
    private final MetadataRouter router;
    private final Session session;
    private final RequestId id;
    private final RoutedCall<?, ?> call;
    private final Lock sending = new ReentrantLock();

    /// The response or the rejection.
    private Optional<Object> outcome = Optional.empty();

    Request(MetadataRouter router, Session session, RequestId id, RoutedCall<?, ?> call) {
      this.router = router;
      this.session = session;
      this.id = id;
      this.call = call;
    }

    void tryResend(Deadline deadline) {
      try {
        Object unused = resend(deadline);
      } catch (CallFailedException e) {
        // The next renewal tries again.
      }
    }

    Object resend(Deadline deadline) throws CallFailedException {
      router.lockWithDeadline(sending, deadline);
      try {
        if (outcome.isEmpty()) {
          outcome = Optional.of(send(deadline));
          session.completeDeferred(id);
        }
        return outcome.get();
      } finally {
        sending.unlock();
      }
    }

    private Object send(Deadline deadline) throws CallFailedException {
      try {
        return router.resend(call, deadline);
      } catch (CallFailedException e) {
        if (e.isTimeout()) {
          throw e;
        }
        return e.code() == ErrorCode.SESSION_LOST ? Sessions.outcomeUnknown(e) : e;
      }
    }
  }
}
