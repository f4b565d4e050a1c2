package io.skerry.metadata.rpc.admission;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;

/// Limits the memory used by users' large requests and responses (ADR 0014).
///
/// gRPC has a single message size limit per port, which must admit Raft's messages, and it buffers
/// data out of sight of interceptors. A stream tracer sees every frame and can abort the stream by
/// throwing. A client that exceeds its share retries.
public final class MessageMemoryLimiter extends ServerStreamTracer.Factory {
  /// Larger than the largest valid request: 1,000 paths of maximum length.
  static final long MAX_REQUEST_BYTES = 5 << 20;

  /// Bytes per message that are not charged; the limit on concurrent calls already bounds them.
  private static final long UNCHARGED_BYTES = 16 << 10;

  /// Larger requests are rare and may grow many times over when decoded.
  private static final long LARGE_REQUEST_BYTES = 512 << 10;

  private static final int DECODED_FACTOR = 16;

  /// Large enough for the largest request to fit into one user's share.
  private static final long MIN_BUDGET_BYTES = 112 << 20;

  private static final Context.Key<Meter> METER = Context.key("skerry-message-memory");

  private final PerUserPermits budget;

  /// @param heapBytes heap size of the process; one third of it is the budget for messages
  public MessageMemoryLimiter(long heapBytes) {
    this.budget = new PerUserPermits(Math.max(MIN_BUDGET_BYTES, heapBytes / 3));
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Meter();
  }

  /// Keeps the message that the current call just received charged to its user, even after the
  /// stream ends.
  ///
  /// @return releases the charge; must run exactly once
  public static Runnable retainRequest() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.retainRequest();
  }

  /// Charges the responses of the current call even though it is a stream.
  ///
  /// @return releases the charge; run it whenever all responses so far have been sent
  public static Runnable chargeReplies() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.chargeReplies();
  }

  private static long weight(long requestBytes) {
    return Math.max(0, requestBytes - UNCHARGED_BYTES)
        + (DECODED_FACTOR - 1) * Math.max(0, requestBytes - LARGE_REQUEST_BYTES);
  }

  /// Accounts for one stream. A request is charged until the next one starts, and a unary response
  /// until it has been sent.
  private final class Meter extends ServerStreamTracer {
    private volatile Optional<String> user = Optional.empty();
    private MethodType type = MethodType.UNKNOWN;
    private long receivedBytes;
    private long requestCharge;
    private long replyCharge;
    private boolean chargesReplies;
    private boolean closed;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(METER, this);
    }

    @Override
    public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
      type = call.getMethodDescriptor().getType();
      user =
          PeerCertificate.of(call.getAttributes())
              .flatMap(PeerCertificate::identity)
              .filter(identity -> identity.role().isLimited())
              .map(PeerIdentity::name);
    }

    @Override
    public synchronized void inboundMessage(int number) {
      if (!type.clientSendsOneMessage()) {
        retainRequest().run();
      }
    }

    @Override
    public synchronized void inboundWireSize(long bytes) {
      receivedBytes += bytes;
      if (user.isPresent() && receivedBytes > MAX_REQUEST_BYTES) {
        throw refusal(
            Status.RESOURCE_EXHAUSTED, "request is larger than " + MAX_REQUEST_BYTES + " bytes");
      }
      requestCharge += charge(weight(receivedBytes) - requestCharge);
    }

    @Override
    public synchronized void outboundWireSize(long bytes) {
      if (type.serverSendsOneMessage() || chargesReplies) {
        replyCharge += charge(bytes - UNCHARGED_BYTES);
      }
    }

    private long charge(long count) {
      if (count <= 0 || closed || user.isEmpty()) {
        return 0;
      }
      if (!budget.tryAcquire(user, count)) {
        throw refusal(Status.UNAVAILABLE, "too many large messages in flight");
      }
      return count;
    }

    private RuntimeException refusal(Status status, String reason) {
      return status
          .withDescription("user " + user.orElseThrow() + ": " + reason)
          .asRuntimeException();
    }

    synchronized Runnable retainRequest() {
      long retained = requestCharge;
      requestCharge = 0;
      receivedBytes = 0;
      return () -> release(retained);
    }

    synchronized Runnable chargeReplies() {
      chargesReplies = true;
      return this::releaseReplies;
    }

    private synchronized void releaseReplies() {
      release(replyCharge);
      replyCharge = 0;
    }

    private void release(long count) {
      if (count > 0) {
        budget.release(user, count);
      }
    }

    @Override
    public synchronized void streamClosed(Status status) {
      closed = true;
      retainRequest().run();
      releaseReplies();
    }
  }
}
