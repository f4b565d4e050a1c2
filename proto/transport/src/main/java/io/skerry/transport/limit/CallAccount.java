package io.skerry.transport.limit;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The memory that one call holds on behalf of a user. It stays charged until the stream has closed
/// and the handler has seen the end of the call, so resetting streams frees nothing early. For
/// servers and administrators, nothing is charged. Thread-safe.
public final class CallAccount extends ServerStreamTracer {
  /// Passes an account to the tracer factory, which gRPC calls while it handles the headers.
  static final ThreadLocal<CallAccount> STARTING = new ThreadLocal<>();

  private static final CallAccount UNLIMITED = new CallAccount(Optional.empty(), Long.MAX_VALUE);
  private static final Context.Key<CallAccount> CURRENT =
      Context.keyWithDefault("skerry-call-account", UNLIMITED);
  private static final int MESSAGE_PREFIX_BYTES = 5;
  private static final int LARGE_RESPONSE_BYTES = 32 << 10;

  private final Optional<UserConnection> connection;
  private final long maxRequestBytes;

  /// Sizes of the complete requests that wait for the handler.
  private final Queue<Long> undelivered = new ArrayDeque<>(2);

  private HandlerState handler = HandlerState.QUEUED;
  private boolean streamClosed;
  private boolean released;
  private long charged;
  private long partialRequestBytes;
  private long frameOverhead;
  private long decodedBytes;

  private enum HandlerState {
    QUEUED,
    RUNNING,
    FINISHED
  }

  CallAccount(Optional<UserConnection> connection, long maxRequestBytes) {
    this.connection = connection;
    this.maxRequestBytes = maxRequestBytes;
  }

  /// Returns the account of the call in the current gRPC context.
  public static CallAccount current() {
    return CURRENT.get();
  }

  /// Returns the call's connection, or empty if per-user limits do not apply to it.
  public Optional<FairShareLimit.Holder> holder() {
    return connection.map(it -> it);
  }

  /// Returns why the user may not start more work now, if that is so.
  public Optional<String> refusal() {
    return connection.flatMap(UserConnection::refusal);
  }

  /// Returns whether the connection is being closed to free resources. Any charge can cause this.
  public boolean isEvicted() {
    return connection.isPresent() && connection.get().isEvicted();
  }

  /// Charges bytes until the call ends.
  public void charge(long bytes) {
    if (connection.isPresent()) {
      synchronized (this) {
        if (!released) {
          charged += bytes;
          connection.get().charge(bytes);
        }
      }
    }
  }

  /// Charges the bytes of the decoded request that is being delivered: in a stream of requests
  /// until the handler returns, otherwise until the call ends.
  public void chargeDecoded(long bytes) {
    if (connection.isPresent()) {
      synchronized (this) {
        decodedBytes += bytes;
        charge(bytes);
      }
    }
  }

  /// Takes over the charge for the decoded request, for work that can outlive the call.
  ///
  /// @return releases the charge; must run exactly once
  public Runnable retainRequest() {
    if (connection.isEmpty()) {
      return () -> {};
    }
    synchronized (this) {
      long bytes = decodedBytes;
      chargeDecoded(-bytes);
      return retain(bytes);
    }
  }

  /// Charges bytes regardless of when the call ends.
  ///
  /// @return releases the charge; must run exactly once
  public Runnable retain(long bytes) {
    connection.ifPresent(it -> it.charge(bytes));
    return () -> connection.ifPresent(it -> it.charge(-bytes));
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(CURRENT, this);
  }

  @Override
  public synchronized void inboundWireSize(long bytes) {
    partialRequestBytes += bytes;
    if (partialRequestBytes > maxRequestBytes) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("request is larger than " + maxRequestBytes + " bytes")
          .asRuntimeException();
    }
  }

  @Override
  public synchronized void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
    undelivered.add(MESSAGE_PREFIX_BYTES + partialRequestBytes + frameOverhead);
    partialRequestBytes = 0;
    frameOverhead = 0;
  }

  /// Covers the time until a response reaches the [UnsentBytesMeter].
  @Override
  public void outboundWireSize(long bytes) {
    if (bytes >= LARGE_RESPONSE_BYTES) {
      connection.ifPresent(it -> it.chargeWhileQueued(bytes));
    }
  }

  /// Charges a data frame. Returns false if it must be discarded.
  synchronized boolean onData(int bytes) {
    if (handler == HandlerState.FINISHED || isEvicted()) {
      return false;
    }
    frameOverhead += UserConnection.BUFFER_OVERHEAD_BYTES;
    charge((long) bytes + UserConnection.BUFFER_OVERHEAD_BYTES);
    return true;
  }

  /// Returns false if the stream has already closed.
  synchronized boolean tryStart() {
    handler = HandlerState.RUNNING;
    return !streamClosed;
  }

  /// @param retained whether gRPC keeps the decoded request until the call ends
  synchronized void onDelivered(boolean retained) {
    charge(-Objects.requireNonNullElse(undelivered.poll(), 0L));
    if (!retained) {
      chargeDecoded(-decodedBytes);
    }
  }

  synchronized void onFinished() {
    handler = HandlerState.FINISHED;
    if (streamClosed) {
      charge(-charged);
      released = true;
    }
  }

  synchronized void onStreamClosed(Executor callExecutor) {
    streamClosed = true;
    if (handler == HandlerState.FINISHED) {
      onFinished();
    } else if (handler == HandlerState.QUEUED) {
      // The call either waits in the executor's queue or was rejected by gRPC.
      try {
        callExecutor.execute(this::onFinished);
      } catch (RejectedExecutionException e) {
        onFinished();
      }
    }
  }
}
