package io.skerry.client.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.QuorumReport.Server;
import io.skerry.client.internal.rpc.RetryDecision.Next;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DescribeServerReply;
import io.skerry.proto.rpc.DescribeServerRequest;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Polls all metadata servers in parallel until every group has a confirmed quorum or the
/// observation period ends. Used once, by one thread.
final class QuorumProbe {
  /// Long enough for an election, and for the servers' pings to reveal a failure.
  private static final Duration OBSERVATION = Duration.ofMillis(2_500);

  private static final long POLL_MILLIS = 200;
  private static final String NO_RESPONSE = "no response";

  private final ChannelPool channels;
  private final Map<String, Target> targets = new LinkedHashMap<>();

  /// Results of calls, to be applied by the probing thread. At most one per target.
  private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();

  QuorumProbe(ChannelPool channels, List<String> servers) {
    this.channels = channels;
    servers.forEach(address -> targets.put(address, new Target(address)));
  }

  /// @param timeout how long to wait if no server is reachable; also limits the observation
  /// @param callDeadline how long to wait for the first response from a reachable server
  QuorumReport run(Duration timeout, Deadline callDeadline)
      throws CallFailedException, InterruptedException {
    try {
      // Before the clock starts, because the first call of a process initializes TLS.
      targets.values().forEach(Target::poll);
      long millis = Math.min(timeout.toMillis(), OBSERVATION.toMillis());
      Deadline limit = after(timeout.toMillis());
      Deadline observed = after(millis);
      Deadline storageDue = after(millis / 2);
      boolean slow = false;
      while (true) {
        Runnable result = results.poll(POLL_MILLIS / 4, TimeUnit.MILLISECONDS);
        for (; result != null; result = results.poll()) {
          result.run();
        }
        List<DescribeServerReply> replies =
            targets.values().stream().flatMap(it -> it.reply.stream()).toList();
        if (replies.isEmpty() && observed.isExpired()) {
          slow = true;
        } else if (slow) {
          slow = false;
          observed = after(millis); // a server that has just started has yet to ping its peers
        }
        boolean expired =
            replies.isEmpty()
                ? limit.isExpired() && (callDeadline.isExpired() || !anyReachable())
                : observed.isExpired();
        requireAccepted(expired && replies.isEmpty());
        QuorumAssessment assessment = new QuorumAssessment(replies);
        if (expired || assessment.isConfirmed()) {
          return report(assessment);
        }
        assessment
            .nodes(Role.METADATA)
            .forEach(node -> targets.computeIfAbsent(node.getAddress(), Target::new));
        targets.values().forEach(Target::poll);
        if (storageDue.isExpired()) {
          assessment.nodes(Role.STORAGE).forEach(this::connectToStorage);
        }
      }
    } finally {
      targets.values().forEach(it -> it.call.ifPresent(call -> call.cancel("probe ended", null)));
    }
  }

  /// Returns the address at which the leader of the root group responded.
  Optional<String> rootLeader() {
    return targets.values().stream()
        .filter(it -> it.reply.filter(reply -> reply.getReplicas(0).getLeading()).isPresent())
        .map(it -> it.address)
        .findFirst();
  }

  private boolean anyReachable() {
    return targets.values().stream().anyMatch(it -> it.whyUnreachable().isEmpty());
  }

  private static Deadline after(long millis) {
    return Deadline.after(millis, TimeUnit.MILLISECONDS);
  }

  /// Fails if the client is rejected, which is not an outage. One server's TLS failure may be that
  /// server's fault, so it counts only if no other server responds.
  private void requireAccepted(boolean unanswered) throws CallFailedException {
    List<RetryDecision> rejections =
        targets.values().stream()
            .flatMap(it -> it.failure.stream())
            .map(RetryDecision::of)
            .map(it -> it.explainingExpiry(channels.tls().chain().get(0)))
            .filter(it -> it.next() == Next.GIVE_UP || it.next() == Next.OTHER_SERVER_ONCE)
            .toList();
    for (RetryDecision it : rejections) {
      boolean revoked = it.next() == Next.GIVE_UP && it.code() == ErrorCode.UNAUTHENTICATED;
      if (revoked || unanswered || rejections.size() == targets.size()) {
        throw new CallFailedException(it.code(), it.message(), false);
      }
    }
  }

  /// Starts connecting, and returns whether the node has completed the TLS handshake.
  private boolean connectToStorage(NodeInfo node) {
    return channels.storage(node.getAddress(), node.getName()).getState(true)
        == ConnectivityState.READY;
  }

  private QuorumReport report(QuorumAssessment assessment) {
    List<NodeInfo> metadata = assessment.nodes(Role.METADATA);
    if (metadata.isEmpty()) {
      NodeInfo.Builder unknown = NodeInfo.newBuilder().setRole(WireEnum.ROLE.encode(Role.METADATA));
      metadata =
          targets.keySet().stream().map(it -> unknown.setName(it).setAddress(it).build()).toList();
    }
    List<Server> servers = new ArrayList<>();
    for (NodeInfo node : metadata) {
      Optional<DescribeServerReply> reply = assessment.reply(node.getAddress());
      Target target = targets.computeIfAbsent(node.getAddress(), Target::new);
      servers.add(
          server(node, reply.isPresent() ? Optional.empty() : target.whyUnreachable(), reply));
    }
    if (!assessment.isConfirmed()) {
      for (NodeInfo node : assessment.nodes(Role.STORAGE)) {
        servers.add(
            server(
                node,
                connectToStorage(node) ? Optional.empty() : Optional.of(NO_RESPONSE),
                Optional.empty()));
      }
    }
    return new QuorumReport(servers, assessment.groups());
  }

  private static Server server(
      NodeInfo node, Optional<String> failure, Optional<DescribeServerReply> reply) {
    Optional<DescribeServerReply> paths = reply.filter(it -> !it.getDataDir().isEmpty());
    return new Server(
        node.getName(),
        WireEnum.ROLE.decode(node.getRole()),
        node.getSite(),
        node.getAddress(),
        failure,
        paths.map(DescribeServerReply::getDataDir),
        paths.map(DescribeServerReply::getMasterKeyFile));
  }

  /// One address, with the result of its last call.
  private final class Target implements StreamObserver<DescribeServerReply> {
    final String address;
    Optional<ClientCall<DescribeServerRequest, DescribeServerReply>> call = Optional.empty();
    Optional<DescribeServerReply> reply = Optional.empty();
    Optional<Throwable> failure = Optional.empty();
    Deadline due = after(0);

    Target(String address) {
      this.address = address;
    }

    void poll() {
      if (call.isEmpty() && due.isExpired()) {
        due = after(POLL_MILLIS);
        call =
            Optional.of(
                channels
                    .metadata(address)
                    .channel()
                    .newCall(ClusterServiceGrpc.getDescribeServerMethod(), CallOptions.DEFAULT));
        ClientCalls.asyncUnaryCall(call.get(), DescribeServerRequest.getDefaultInstance(), this);
      }
    }

    /// A server that has completed the handshake is reachable, though slow, busy or starting.
    Optional<String> whyUnreachable() {
      return channels.metadata(address).isConnected()
          ? Optional.empty()
          : Optional.of(failure.map(Target::describe).orElse(NO_RESPONSE));
    }

    private static String describe(Throwable failure) {
      RetryDecision decision = RetryDecision.of(failure);
      return RetryDecision.reason(failure)
          .orElse(
              decision.code() == ErrorCode.UNAVAILABLE ? "connection failed" : decision.message());
    }

    @Override
    public void onNext(DescribeServerReply value) {
      results.add(() -> finish(Optional.of(value), Optional.empty()));
    }

    @Override
    public void onError(Throwable error) {
      results.add(() -> finish(Optional.empty(), Optional.of(error)));
    }

    @Override
    public void onCompleted() {}

    private void finish(Optional<DescribeServerReply> value, Optional<Throwable> error) {
      call = Optional.empty();
      reply = value;
      failure = error;
    }
  }
}
