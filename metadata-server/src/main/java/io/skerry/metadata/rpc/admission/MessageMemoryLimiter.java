package io.skerry.metadata.rpc.admission;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;

/// Limits the memory used by users' large requests and responses (ADR 0086).
///
/// gRPC has a single message size limit per port, which must admit Raft's messages, and it buffers
/// data out of sight of interceptors. A stream tracer sees every frame and can abort the stream by
/// throwing. A client that exceeds its share retries.
public final class MessageMemoryLimiter extends ServerStreamTracer.Factory {
  /// Larger than the largest valid request: 1,000 paths of maximum length.
  static final long MAX_REQUEST_BYTES = 5 << 20;

  /// Bytes per message that are not charged; the limit on concurrent calls already bounds them.
  private static final long FREE_BYTES = 16 << 10;

  /// Larger requests are rare and may grow many times over when decoded.
  private static final long USUAL_BYTES = 512 << 10;

  private static final int DECODED_FACTOR = 16;

  /// Large enough for the largest request to fit into one user's share.
  private static final long MIN_PLACES = 112 << 20;

  private static final Context.Key<Meter> METER = Context.key("skerry-message-memory");

  private final PerUserPermits places;

  /// @param heapBytes heap size of the process; one third of it is the budget for messages
  public MessageMemoryLimiter(long heapBytes) {
    this.places = new PerUserPermits(Math.max(MIN_PLACES, heapBytes / 3));
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Meter();
  }

  /// Keeps the message that the current call just received charged to its user, even after the
  /// stream ends.
  ///
  /// @return releases the charge; must run exactly once
  public static Runnable keep() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.keep();
  }

  /// Charges the responses of the current call even though it is a stream.
  ///
  /// @return releases the charge; run it whenever all responses so far have been sent
  public static Runnable countReplies() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.countReplies();
  }

  private static long weight(long requestBytes) {
    return Math.max(0, requestBytes - FREE_BYTES)
        + (DECODED_FACTOR - 1) * Math.max(0, requestBytes - USUAL_BYTES);
  }

  /// Accounts for one stream. A request is charged until the next one starts, and a unary response
  /// until it has been sent.
  private final class Meter extends ServerStreamTracer {
    private volatile Optional<String> user = Optional.empty();
    private MethodType type = MethodType.UNKNOWN;
    private long arrived;
    private long request;
    private long reply;
    private boolean repliesCount;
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
              .filter(identity -> identity.role() == Role.USER)
              .map(PeerIdentity::name);
    }

    @Override
    public synchronized void inboundMessage(int number) {
      if (!type.clientSendsOneMessage()) {
        keep().run();
      }
    }

    @Override
    public synchronized void inboundWireSize(long bytes) {
      arrived += bytes;
      if (user.isPresent() && arrived > MAX_REQUEST_BYTES) {
        throw refusal(
            Status.RESOURCE_EXHAUSTED, "request is larger than " + MAX_REQUEST_BYTES + " bytes");
      }
      request += take(weight(arrived) - request);
    }

    @Override
    public synchronized void outboundWireSize(long bytes) {
      if (type.serverSendsOneMessage() || repliesCount) {
        reply += take(bytes - FREE_BYTES);
      }
    }

    private long take(long count) {
      if (count <= 0 || closed || user.isEmpty()) {
        return 0;
      }
      if (!places.take(user, count)) {
        throw refusal(Status.UNAVAILABLE, "too many large messages in flight");
      }
      return count;
    }

    private RuntimeException refusal(Status status, String reason) {
      return status
          .withDescription("user " + user.orElseThrow() + ": " + reason)
          .asRuntimeException();
    }

    synchronized Runnable keep() {
      long kept = request;
      request = 0;
      arrived = 0;
      return () -> giveBack(kept);
    }

    synchronized Runnable countReplies() {
      repliesCount = true;
      return this::sent;
    }

    private synchronized void sent() {
      giveBack(reply);
      reply = 0;
    }

    private void giveBack(long count) {
      if (count > 0) {
        places.giveBack(user, count);
      }
    }

    @Override
    public synchronized void streamClosed(Status status) {
      closed = true;
      keep().run();
      sent();
    }
  }
}
