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

/// Shares out the memory that large requests and replies of users take (ADR 0086). The port must
/// accept Raft's messages, gRPC has one limit for all, and it keeps what has come or cannot be sent
/// before any gate hears of it. A tracer is told of every piece, and ends the stream by throwing: a
/// client that was over its share tries again.
public final class MessageMemoryLimiter extends ServerStreamTracer.Factory {
  /// More than the longest request that makes sense: a thousand paths of the greatest length.
  static final long MAX_REQUEST_BYTES = 5 << 20;

  /// Not counted: the number of calls bounds that.
  private static final long FREE_BYTES = 16 << 10;

  /// Requests that are longer are rare, and may be many times as large when they are decoded.
  private static final long USUAL_BYTES = 512 << 10;

  private static final int DECODED_FACTOR = 16;

  /// The longest request fits into one user's share.
  private static final long MIN_PLACES = 112 << 20;

  private static final Context.Key<Meter> METER = Context.key("skerry-message-memory");

  private final PerUserPermits places;

  /// @param heapBytes of the process; a third of it is shared out
  public MessageMemoryLimiter(long heapBytes) {
    this.places = new PerUserPermits(Math.max(MIN_PLACES, heapBytes / 3));
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Meter();
  }

  /// Keeps the message that the current call has just received counted, beyond the end of its
  /// stream if need be.
  ///
  /// @return to be run once, when it is done with
  public static Runnable keep() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.keep();
  }

  /// Counts the replies of the current call, though it is a stream.
  ///
  /// @return to be run whenever all so far have been sent
  public static Runnable countReplies() {
    Meter meter = METER.get();
    return meter == null ? () -> {} : meter.countReplies();
  }

  private static long weight(long requestBytes) {
    return Math.max(0, requestBytes - FREE_BYTES)
        + (DECODED_FACTOR - 1) * Math.max(0, requestBytes - USUAL_BYTES);
  }

  /// One stream. A request counts until the next one begins, a single reply until it has been sent.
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
            Status.RESOURCE_EXHAUSTED, "a request of more than " + MAX_REQUEST_BYTES + " bytes");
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
        throw refusal(Status.UNAVAILABLE, "too many large messages at once");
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
