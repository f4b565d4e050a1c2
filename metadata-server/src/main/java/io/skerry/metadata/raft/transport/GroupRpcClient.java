package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.raft.lease.ClockReading;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.lease.VoteRequest;
import io.skerry.metadata.raft.transport.EntryQueue.Append;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the Raft messages of one metadata group.
///
/// Log entries use one ordered stream per peer, because unary calls would be reordered under load
/// and rejected for leaving a gap in the log. Heartbeats use a second stream, so they neither queue
/// behind entries nor incur the per-call overhead that would dominate an idle server's CPU usage.
final class GroupRpcClient implements RpcClient {
  private static final int STREAM_ATTEMPTS = 2;

  /// Timeout for a 1 MiB snapshot block. JRaft's default is 10 s, and it restarts the whole
  /// transfer after three timeouts.
  private static final long FILE_BLOCK_MILLIS = 60_000;

  private final ConcurrentHashMap<StreamKey, AppendStream> streams = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Endpoint, EntryQueue> queues = new ConcurrentHashMap<>();
  private final Map<Endpoint, HeartbeatHistory> histories = new ConcurrentHashMap<>();
  private Duration heartbeatInterval = Duration.ZERO;
  private Supplier<List<String>> otherVoters = List::of;
  private FastestQuorum quorum = new FastestQuorum(List::of);
  private Optional<RaftTransport> transport = Optional.empty();
  private Optional<ReplicatorGroup> replicators = Optional.empty();
  private Optional<LeaderLeaseTracker> lease = Optional.empty();
  private volatile boolean stopped;

  /// Identifies one of the two streams to a peer.
  private record StreamKey(Endpoint peer, boolean heartbeats) {}

  @Override
  public boolean init(RpcOptions options) {
    if (!(options instanceof TransportOptions transportOptions)) {
      throw new IllegalArgumentException("the Raft node must be configured with TransportOptions");
    }
    transport = Optional.of(transportOptions.transport());
    lease = Optional.of(transportOptions.lease());
    otherVoters = transportOptions.otherVoters();
    quorum = new FastestQuorum(otherVoters);
    heartbeatInterval =
        Duration.ofMillis(
            transportOptions.getElectionTimeoutMs()
                / transportOptions.getRaftOptions().getElectionHeartbeatFactor());
    transportOptions.transport().register(this);
    return true;
  }

  @Override
  public void shutdown() {
    stopped = true;
    transport.ifPresent(it -> it.unregister(this));
    for (AppendStream stream : streams.values()) {
      stream.fail(new RemotingException("the group is stopping"));
    }
    streams.clear();
  }

  @Override
  public void registerConnectEventListener(ReplicatorGroup group) {
    replicators = Optional.of(group);
  }

  List<String> otherVoters() {
    return otherVoters.get();
  }

  /// Resumes replication to a newly connected peer without waiting for the next probe.
  void onConnected(Endpoint endpoint) {
    PeerId peer = new PeerId();
    if (peer.parse(endpoint.toString())) {
      replicators.ifPresent(group -> group.checkReplicator(peer, true));
    }
  }

  @Override
  public boolean checkConnection(Endpoint endpoint) {
    return checkConnection(endpoint, false);
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    return transport().isReachable(endpoint, createIfAbsent);
  }

  /// Closes only this group's streams. The channel is shared with other groups.
  @Override
  public void closeConnection(Endpoint endpoint) {
    closeStreams(endpoint, "closed");
  }

  void closeStreams(Endpoint endpoint, String reason) {
    for (boolean heartbeats : new boolean[] {true, false}) {
      AppendStream stream = streams.remove(new StreamKey(endpoint, heartbeats));
      if (stream != null) {
        stream.fail(new RemotingException(reason));
      }
    }
  }

  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
      throws InterruptedException, RemotingException {
    CompletableFuture<Object> response = new CompletableFuture<>();
    InvokeCallback callback =
        (result, failure) -> {
          if (failure == null) {
            response.complete(result);
          } else {
            response.completeExceptionally(failure);
          }
        };
    invokeAsync(endpoint, request, context, callback, timeoutMillis);
    try {
      return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new InvokeTimeoutException("no response from " + endpoint, e);
    } catch (ExecutionException e) {
      throw new RemotingException("call to " + endpoint + " failed", e.getCause());
    }
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext context,
      InvokeCallback callback,
      long timeoutMillis)
      throws RemotingException {
    RaftMethod method =
        RaftMethod.of(request)
            .orElseThrow(() ->
                new RemotingException("unsupported Raft request: " + request.getClass().getName()));
    requireOpen(endpoint);
    if (!transport().gates().admits(request, /* outbound= */ true)) {
      throw new RemotingException(PeerGates.REFUSAL);
    }
    if (request instanceof AppendEntriesRequest entries) {
      append(endpoint, entries, callback, timeoutMillis);
      return;
    }
    RaftMethod sent = request instanceof RequestVoteRequest vote ? voteMethod(vote) : method;
    Message message =
        request instanceof TimeoutNowRequest timeoutNow
            ? TimeoutNowExtension.attach(timeoutNow, lease().beforeTransfer(timeoutNow.getTerm()))
            : (Message) request;
    long timeout = method == RaftMethod.GET_FILE ? FILE_BLOCK_MILLIS : timeoutMillis;
    ClientCall<Message, Message> call =
        channel(endpoint)
            .newCall(
                sent.descriptor(),
                CallOptions.DEFAULT.withDeadlineAfter(timeout, TimeUnit.MILLISECONDS));
    ClientCalls.asyncUnaryCall(
        call, message, new UnaryObserver(new OnceCallback(callback), endpoint));
  }

  private void requireOpen(Endpoint endpoint) throws RemotingException {
    if (transport().isBlocked(endpoint.toString())) {
      throw new RemotingException("traffic to " + endpoint + " is blocked");
    }
  }

  private void append(
      Endpoint endpoint, AppendEntriesRequest request, InvokeCallback callback, long timeoutMillis)
      throws RemotingException {
    LeaderLeaseTracker leaseTracker = lease();
    String peer = endpoint.toString();
    // The lease counts from the send time, the earliest at which the peer can receive this.
    ClockReading sent = leaseTracker.beforeSend(request.getTerm(), request.getCommittedIndex());
    long term = request.getTerm();
    int entries = request.getEntriesCount();
    long last = request.getPrevLogIndex() + entries;
    Runnable accepted =
        () -> {
          leaseTracker.onAcknowledged(peer, term, sent);
          if (entries > 0) {
            quorum.onStored(peer, term, last);
          }
        };
    boolean heartbeat = HeartbeatHistory.isHeartbeat(request);
    InvokeCallback acknowledgement = new Acknowledgement(callback, term, accepted);
    OnceCallback response =
        new OnceCallback(
            heartbeat ? heartbeatCallback(endpoint, request, acknowledgement) : acknowledgement);
    Append append = new Append(request, List.of(response), timeoutMillis);
    if (heartbeat) {
      sendOnStream(new StreamKey(endpoint, true), append);
    } else {
      queues
          .computeIfAbsent(endpoint, this::newQueue)
          .add(append, quorum.canCommitWithout(peer, term));
    }
  }

  private InvokeCallback heartbeatCallback(
      Endpoint peer, AppendEntriesRequest request, InvokeCallback callback) {
    ThreadId replicator = replicators.map(it -> it.getReplicator(new PeerId(peer, 0))).orElse(null);
    if (replicator == null) {
      return callback;
    }
    return new HeartbeatCallback(
        callback,
        request,
        histories.computeIfAbsent(peer, _ -> new HeartbeatHistory()),
        replicator,
        task -> transport().atNextTick(heartbeatInterval, task));
  }

  private EntryQueue newQueue(Endpoint peer) {
    return new EntryQueue(
        append -> sendOnStream(new StreamKey(peer, false), append),
        transport()::schedule,
        System::nanoTime,
        lease()::publishedIndexIn);
  }

  /// Checks a vote request against the lease rules and selects its RPC method.
  private RaftMethod voteMethod(RequestVoteRequest request) throws RemotingException {
    LeaderLeaseTracker leaseTracker = lease();
    boolean transfer = !request.getPreVote() && leaseTracker.isTransferElection(request.getTerm());
    if (!leaseTracker.mayRequestVotes(
        new VoteRequest(request.getTerm(), request.getPreVote(), transfer))) {
      throw new RemotingException("the leader lease rules do not allow requesting votes yet");
    }
    return transfer ? RaftMethod.REQUEST_TRANSFER_VOTE : RaftMethod.REQUEST_VOTE;
  }

  private void sendOnStream(StreamKey streamKey, Append append) throws RemotingException {
    if (stopped) {
      throw new RemotingException("the group is stopping");
    }
    requireOpen(streamKey.peer());
    ManagedChannel channel = channel(streamKey.peer());
    for (int attempt = 0; attempt < STREAM_ATTEMPTS; attempt++) {
      AppendStream stream =
          streams.computeIfAbsent(streamKey, key -> AppendStream.open(channel, key.peer()));
      if (stream.send(append)) {
        transport().onRequestSent();
        return;
      }
      streams.remove(streamKey, stream);
    }
    throw new RemotingException("the stream to " + streamKey.peer() + " closed immediately");
  }

  private ManagedChannel channel(Endpoint endpoint) throws RemotingException {
    try {
      return transport().channel(endpoint);
    } catch (IllegalStateException e) {
      throw new RemotingException("the transport is closed", e);
    }
  }

  /// Fails the streams whose oldest request has timed out.
  ///
  /// @return whether any request still awaits its response
  boolean expire(long nowNanos) {
    boolean pending = false;
    for (AppendStream stream : streams.values()) {
      if (stream.isOverdue(nowNanos)) {
        stream.fail(new InvokeTimeoutException("AppendEntries request timed out"));
      }
      pending |= stream.hasPending();
    }
    return pending;
  }

  private RaftTransport transport() {
    return transport.orElseThrow(() -> new IllegalStateException("not initialized"));
  }

  private LeaderLeaseTracker lease() {
    return lease.orElseThrow(() -> new IllegalStateException("not initialized"));
  }

  /// Forwards the response of a unary call.
  private record UnaryObserver(OnceCallback response, Endpoint endpoint)
      implements StreamObserver<Message> {
    @Override
    public void onNext(Message message) {
      response.complete(message);
    }

    @Override
    public void onError(Throwable failure) {
      boolean timedOut = Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
      response.fail(
          timedOut ? new InvokeTimeoutException("no response from " + endpoint, failure) : failure);
    }

    @Override
    public void onCompleted() {
      if (response.isPending()) {
        response.fail(new RemotingException("no response from " + endpoint));
      }
    }
  }
}
