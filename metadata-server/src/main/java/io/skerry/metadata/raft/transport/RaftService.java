package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequestHeader;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.lease.VoteRequest;
import io.skerry.proto.stored.ReplicaStatus;
import io.skerry.transport.auth.AuthorizationInterceptor;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of the transport, which dispatches peer requests to JRaft. JRaft's
/// administrative RPCs, such as membership changes, are not exposed.
final class RaftService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftService.class);
  private static final int MAX_DOWNLOADS = 1_024;
  private static final int QUEUE_CAPACITY = 2_048;
  private static final int IDLE_SECONDS = 30;
  private static final String SENDER_FIELD = "server_id";

  private final Predicate<String> blocked;
  private final Map<String, LeaderLeaseTracker> leases;
  private final ThreadPoolExecutor executor;

  /// A separate pool, because a snapshot download can occupy a thread for hours and must not starve
  /// vote requests.
  private final ThreadPoolExecutor downloads =
      new ThreadPoolExecutor(
          0,
          MAX_DOWNLOADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("raft-install-", 0).factory());

  private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
  private final PeerGates gates = new PeerGates();
  private final UnreadableSnapshots unreadable;
  private final PingTracker pings;
  private final AppendEntriesRequestProcessor appendEntries;
  private final Map<RaftMethod, RpcProcessor<?>> processors = new EnumMap<>(RaftMethod.class);

  /// @param blocked matches the addresses whose messages are dropped
  /// @param leases lease trackers by group name, added as the groups start
  RaftService(
      Predicate<String> blocked,
      Map<String, LeaderLeaseTracker> leases,
      UnreadableSnapshots unreadable,
      PingTracker pings,
      int threads) {
    this.pings = pings;
    this.unreadable = unreadable;
    this.blocked = blocked;
    this.leases = leases;
    this.executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE_CAPACITY),
            Thread.ofPlatform().daemon().name("raft-serve-", 0).factory());
    executor.allowCoreThreadTimeOut(true);
    appendEntries = new AppendEntriesRequestProcessor(executor);
    processors.put(RaftMethod.APPEND_ENTRIES, appendEntries);
    processors.put(RaftMethod.REQUEST_VOTE, new RequestVoteRequestProcessor(executor));
    processors.put(RaftMethod.REQUEST_TRANSFER_VOTE, new RequestVoteRequestProcessor(executor));
    processors.put(RaftMethod.INSTALL_SNAPSHOT, new InstallSnapshotRequestProcessor(downloads));
    processors.put(RaftMethod.GET_FILE, new GetFileRequestProcessor(executor));
    processors.put(RaftMethod.TIMEOUT_NOW, new TimeoutNowRequestProcessor(executor));
    processors.put(RaftMethod.READ_INDEX, new ReadIndexRequestProcessor(executor));
  }

  ServerServiceDefinition definition() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(AuthorizationInterceptor.RAFT_SERVICE);
    for (RaftMethod method : RaftMethod.values()) {
      service.addMethod(
          method.descriptor(),
          ServerCalls.asyncUnaryCall((request, response) -> unary(method, request, response)));
    }
    service.addMethod(
        RaftMethod.APPEND_STREAM, ServerCalls.asyncBidiStreamingCall(AppendRequests::new));
    service.addMethod(
        RaftMethod.PING_STREAM, ServerCalls.asyncBidiStreamingCall(PingRequests::new));
    service.addMethod(PeerGates.EXCHANGE, ServerCalls.asyncUnaryCall(this::exchange));
    return service.build();
  }

  void registerNode(String group, RaftNode node) {
    nodes.put(group, node);
  }

  PeerGates gates() {
    return gates;
  }

  private void exchange(ReplicaStatus request, StreamObserver<ReplicaStatus> observer) {
    ((ServerCallStreamObserver<ReplicaStatus>) observer).setOnCancelHandler(() -> {});
    Optional<PeerGate> gate =
        gates.of(request.getGroup()).filter(_ -> !blocked.test(request.getSender()));
    try {
      var _ =
          CompletableFuture.supplyAsync(() -> gate.orElseThrow().exchange(request), executor)
              .whenComplete((response, failure) -> {
                if (failure == null) {
                  observer.onNext(response);
                  observer.onCompleted();
                } else {
                  observer.onError(Status.UNAVAILABLE.asRuntimeException());
                }
              });
    } catch (RejectedExecutionException e) {
      observer.onError(Status.UNAVAILABLE.withDescription("too busy").asRuntimeException());
    }
  }

  @Override
  public void close() {
    appendEntries.destroy();
    executor.shutdownNow();
    downloads.shutdownNow();
  }

  private void unary(RaftMethod method, Message request, StreamObserver<Message> observer) {
    if (method == RaftMethod.PING) {
      observer.onNext(pingResponse());
      observer.onCompleted();
      return;
    }
    if (isFromBlockedPeer(request)) {
      observer.onError(Status.UNAVAILABLE.withDescription("blocked").asRuntimeException());
      return;
    }
    if (!gates.admits(request, /* outbound= */ false)) {
      observer.onError(Status.UNAVAILABLE.withDescription(PeerGates.REFUSAL).asRuntimeException());
      return;
    }
    if (!recordAndAdmit(method, request)) {
      observer.onError(
          Status.FAILED_PRECONDITION
              .withDescription("cannot vote so soon after leader contact or server start")
              .asRuntimeException());
      return;
    }
    ServerCallStreamObserver<Message> call = (ServerCallStreamObserver<Message>) observer;
    call.setOnCancelHandler(() -> {}); // silently drop the response to a cancelled call
    ResponseSink reply =
        new ResponseSink(
            new PeerConnection(() -> {}),
            response -> {
              publish(request, response);
              call.onNext(unreadable.intercept(method, response));
              call.onCompleted();
            });
    if (!dispatch(method, request, reply)) {
      observer.onError(Status.UNAVAILABLE.withDescription("too busy").asRuntimeException());
    }
  }

  /// Records a request in the lease tracker before JRaft sees it. Returns false if the lease rules
  /// require rejecting it.
  private boolean recordAndAdmit(RaftMethod method, Message request) {
    switch (request) {
      case AppendEntriesRequest it ->
          withLeaseTracker(it.getGroupId(), tracker -> tracker.onLeaderMessage(it.getTerm()));
      case InstallSnapshotRequest it ->
          withLeaseTracker(it.getGroupId(), tracker -> tracker.onLeaderMessage(it.getTerm()));
      case TimeoutNowRequest it ->
          withLeaseTracker(
              it.getGroupId(),
              tracker ->
                  tracker.onTimeoutNow(it.getTerm(), TimeoutNowExtension.sinceLastRenewal(it)));
      case RequestVoteRequest it -> {
        boolean transfer = method == RaftMethod.REQUEST_TRANSFER_VOTE;
        LeaderLeaseTracker tracker = leases.get(it.getGroupId());
        return tracker == null
            || tracker.mayVote(new VoteRequest(it.getTerm(), it.getPreVote(), transfer));
      }
      default -> {}
    }
    return true;
  }

  private void withLeaseTracker(String group, Consumer<LeaderLeaseTracker> action) {
    LeaderLeaseTracker tracker = leases.get(group);
    if (tracker != null) {
      action.accept(tracker);
    }
  }

  /// Records the commit index in a ReadIndex response, since the peer may serve reads up to it.
  private void publish(Message request, Message response) {
    if (request instanceof ReadIndexRequest readRequest
        && response instanceof ReadIndexResponse readResponse) {
      withLeaseTracker(
          readRequest.getGroupId(), tracker -> tracker.publish(readResponse.getIndex()));
    }
  }

  /// Returns false if the executor rejected the request.
  private boolean dispatch(RaftMethod method, Message request, ResponseSink reply) {
    @SuppressWarnings("unchecked") // registered above for exactly this type of request
    RpcProcessor<Message> processor =
        (RpcProcessor<Message>) Objects.requireNonNull(processors.get(method));
    try {
      executorOf(processor, method, request).execute(() -> processor.handleRequest(reply, request));
      return true;
    } catch (RejectedExecutionException e) {
      LOG.warn("rejected a {} request from a peer: queue full", method);
      return false;
    }
  }

  /// AppendEntries requests use one thread per peer and group, which preserves their order.
  private Executor executorOf(RpcProcessor<Message> processor, RaftMethod method, Message request) {
    if (!(request instanceof AppendEntriesRequest entries)) {
      return processor.executor();
    }
    Executor chosen =
        processor
            .executorSelector()
            .select(
                method.requestClass(),
                AppendEntriesRequestHeader.newBuilder()
                    .setGroupId(entries.getGroupId())
                    .setPeerId(entries.getPeerId())
                    .setServerId(entries.getServerId())
                    .build());
    return chosen == null ? executor : chosen;
  }

  private boolean isFromBlockedPeer(Message request) {
    if (request instanceof AppendEntriesRequest entries) {
      return blocked.test(entries.getServerId()); // avoids reflection on the hot path
    }
    FieldDescriptor sender = request.getDescriptorForType().findFieldByName(SENDER_FIELD);
    return sender != null && blocked.test(String.valueOf(request.getField(sender)));
  }

  private Message pingResponse() {
    String unresponsive = String.join("\n", pings.unresponsivePeers());
    return ErrorResponse.newBuilder().setErrorCode(0).setErrorMsg(unresponsive).build();
  }

  /// The receiving side of a [PingStream].
  private final class PingRequests implements StreamObserver<Message> {
    private final ServerCallStreamObserver<Message> responses;

    PingRequests(StreamObserver<Message> responses) {
      this.responses = (ServerCallStreamObserver<Message>) responses;
      this.responses.setOnCancelHandler(() -> {});
    }

    @Override
    public void onNext(Message ping) {
      responses.onNext(pingResponse());
    }

    @Override
    public void onError(Throwable failure) {
      LOG.debug("ping stream closed", failure);
    }

    @Override
    public void onCompleted() {
      responses.onCompleted();
    }
  }

  /// The receiving side of one stream of log entries.
  private final class AppendRequests implements StreamObserver<Envelope> {
    private final ServerCallStreamObserver<Envelope> responses;
    private final PeerConnection connection;
    private final HeartbeatHistory history = new HeartbeatHistory();

    AppendRequests(StreamObserver<Envelope> responses) {
      this.responses = (ServerCallStreamObserver<Envelope>) responses;
      // silently drop responses after cancellation
      this.responses.setOnCancelHandler(() -> {});
      this.connection = new PeerConnection(() -> refuse("closed"));
    }

    @Override
    public void onNext(Envelope envelope) {
      if (isFromBlockedPeer(envelope.message())) {
        return; // simulates message loss; the sender times out
      }
      if (!gates.admits(envelope.message(), /* outbound= */ false)) {
        Message refusal =
            ErrorResponse.newBuilder()
                .setErrorCode(RaftError.EAGAIN.getNumber())
                .setErrorMsg(PeerGates.REFUSAL)
                .build();
        synchronized (responses) {
          responses.onNext(new Envelope(envelope.sequence(), refusal));
        }
        return;
      }
      recordAndAdmit(RaftMethod.APPEND_ENTRIES, envelope.message());
      Optional<AppendEntriesRequest> heartbeat =
          envelope.message() instanceof AppendEntriesRequest it && HeartbeatHistory.isHeartbeat(it)
              ? Optional.of(it)
              : Optional.empty();
      ResponseSink reply =
          new ResponseSink(
              connection,
              response -> {
                heartbeat.ifPresent(it -> history.onResponse(it, response));
                synchronized (responses) {
                  responses.onNext(new Envelope(envelope.sequence(), response));
                }
              });
      boolean handled = heartbeat.isPresent() && tryHandleIdle(heartbeat.get(), reply);
      if (!handled && !dispatch(RaftMethod.APPEND_ENTRIES, envelope.message(), reply)) {
        refuse("too busy");
      }
    }

    private boolean tryHandleIdle(AppendEntriesRequest heartbeat, ResponseSink reply) {
      RaftNode node = nodes.get(heartbeat.getGroupId());
      return node != null && history.isIdle(heartbeat) && node.tryHandle(heartbeat, reply);
    }

    @Override
    public void onError(Throwable failure) {
      LOG.debug("append stream closed", failure);
    }

    @Override
    public void onCompleted() {
      synchronized (responses) {
        responses.onCompleted();
      }
    }

    private void refuse(String reason) {
      synchronized (responses) {
        responses.onError(Status.UNAVAILABLE.withDescription(reason).asRuntimeException());
      }
    }
  }
}
