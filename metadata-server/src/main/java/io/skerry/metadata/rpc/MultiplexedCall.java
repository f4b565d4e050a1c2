package io.skerry.metadata.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.skerry.metadata.rpc.admission.DecodedSize;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.ClientId;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.limit.CallAccount;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Presents one call of a [MultiplexedStream] as a [ServerCall] to interceptors and handlers. The
/// call inherits the peer identity of its stream.
public final class MultiplexedCall<Q, R> extends ServerCall<Q, R> {
  /// The caller's deadline. Stored as a plain value because a context deadline would schedule a
  /// timer.
  static final Context.Key<Deadline> DEADLINE = Context.key("skerry-call-deadline");

  private static final Logger LOG = LoggerFactory.getLogger(MultiplexedCall.class);

  private final MultiplexedStream parent;
  private final long number;
  private final long arrivalNanos;
  private final Runnable onCompleted;
  private final MethodDescriptor<Q, R> method;
  private final AtomicBoolean closed = new AtomicBoolean();
  private Runnable releaseRequest = () -> {};
  private ByteString reply = ByteString.EMPTY;

  private MultiplexedCall(
      MultiplexedStream parent,
      MultiplexedStream.QueuedCall queued,
      MethodDescriptor<Q, R> method) {
    this.parent = parent;
    this.number = queued.call().getCallId();
    this.arrivalNanos = queued.arrivalNanos();
    this.onCompleted = queued.onCompleted();
    this.method = method;
  }

  /// Returns whether this thread is starting a multiplexed call. Interceptors cannot use
  /// `instanceof`, because earlier interceptors wrap the call.
  public static boolean isStarting() {
    return DEADLINE.get() != null;
  }

  /// Starts a call, which may complete synchronously or asynchronously.
  static <Q, R> void start(
      MultiplexedStream parent,
      MultiplexedStream.QueuedCall queued,
      RpcDemultiplexer.Method<Q, R> method) {
    Call call = queued.call();
    MultiplexedCall<Q, R> running = new MultiplexedCall<>(parent, queued, method.descriptor());
    Q request;
    try {
      Optional<String> busy = running.admit(call.getRequest());
      if (busy.isPresent()) {
        ErrorTrailer.refuse(running, ErrorCode.BUSY, busy.get());
        return;
      }
      request = running.parse(call.getRequest());
    } catch (IOException e) {
      ErrorTrailer.refuse(
          running, ErrorCode.INVALID_ARGUMENT, "cannot parse the request: " + e.getMessage());
      return;
    }
    Metadata headers = new Metadata();
    if (!call.getImpersonation().isEmpty()) {
      headers.put(Impersonation.HEADER, call.getImpersonation().toByteArray());
    }
    Deadline deadline = Deadline.after(call.getTimeoutMillis(), TimeUnit.MILLISECONDS);
    try {
      parent
          .account()
          .filterContext(Context.ROOT)
          .withValues(
              DEADLINE,
              deadline,
              ClientId.CURRENT,
              parent.client(),
              Requester.CURRENT,
              parent.requester())
          .run(() -> {
            Listener<Q> listener = method.handler().startCall(running, headers);
            listener.onMessage(request);
            listener.onHalfClose();
          });
    } catch (RuntimeException e) {
      LOG.atError().addKeyValue("method", call.getMethod()).setCause(e).log("call failed");
      running.close(
          Status.INTERNAL.withDescription("internal error, see the server's log"), new Metadata());
    }
  }

  /// Charges the decoded request to its user. Returns the reason if the call must be refused.
  private Optional<String> admit(ByteString request) throws IOException {
    CallAccount account = parent.account();
    Optional<String> refusal = account.refusal();
    if (refusal.isEmpty()
        && account.holder().isPresent()
        && method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<Q> typed
        && typed.getMessagePrototype() instanceof Message prototype) {
      releaseRequest =
          account.retain(
              DecodedSize.estimate(prototype.getDescriptorForType(), request.newCodedInput()));
    }
    return account.isEvicted() ? account.refusal() : refusal;
  }

  @SuppressWarnings("unchecked") // the prototype of a Q parses as Q
  private Q parse(ByteString request) throws InvalidProtocolBufferException {
    MethodDescriptor.Marshaller<Q> marshaller = method.getRequestMarshaller();
    if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<Q> typed
        && typed.getMessagePrototype() instanceof MessageLite prototype) {
      return (Q) prototype.getParserForType().parseFrom(request);
    }
    return marshaller.parse(request.newInput());
  }

  @Override
  public void sendMessage(R message) {
    reply = ((MessageLite) message).toByteString();
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    CallReply.Builder response =
        CallReply.newBuilder().setCallId(number).setStatus(status.getCode().value());
    if (status.isOk()) {
      response.setReply(reply);
    } else {
      Optional.ofNullable(status.getDescription()).ifPresent(response::setDescription);
      ErrorTrailer.detail(trailers).ifPresent(response::setError);
    }
    parent.metrics().record(method, arrivalNanos, status, trailers);
    releaseRequest.run();
    onCompleted.run();
    parent.respond(response.build());
  }

  /// Does nothing: the only request message has already arrived.
  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public boolean isCancelled() {
    return parent.isCancelled();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }

  @Override
  public Attributes getAttributes() {
    return parent.stream().getAttributes();
  }

  @Override
  public @Nullable String getAuthority() {
    return parent.stream().getAuthority();
  }

  @Override
  public SecurityLevel getSecurityLevel() {
    return parent.stream().getSecurityLevel();
  }
}
