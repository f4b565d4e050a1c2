package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.skerry.proto.stored.ReplicaStatus;
import io.skerry.transport.auth.AuthorizationInterceptor;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Applies the [PeerGate] of each metadata group to its Raft requests. Thread-safe.
final class PeerGates {
  static final String REFUSAL = "the replicas have not confirmed each other's history";

  static final MethodDescriptor<ReplicaStatus, ReplicaStatus> EXCHANGE =
      MethodDescriptor.<ReplicaStatus, ReplicaStatus>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(AuthorizationInterceptor.RAFT_SERVICE + "/ExchangeStatus")
          .setRequestMarshaller(ProtoUtils.marshaller(ReplicaStatus.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(ReplicaStatus.getDefaultInstance()))
          .build();

  private final Map<String, PeerGate> gates = new ConcurrentHashMap<>();

  void register(String group, PeerGate gate) {
    gates.put(group, gate);
  }

  Optional<PeerGate> of(String group) {
    return Optional.ofNullable(gates.get(group));
  }

  /// @param outbound whether this server is the sender
  boolean admits(Object request, boolean outbound) {
    return switch (request) {
      case AppendEntriesRequest it ->
          admits(it.getGroupId(), outbound ? it.getPeerId() : it.getServerId());
      case InstallSnapshotRequest it ->
          admits(it.getGroupId(), outbound ? it.getPeerId() : it.getServerId());
      case TimeoutNowRequest it -> outbound || admits(it.getGroupId(), it.getServerId());
      case RequestVoteRequest it ->
          of(it.getGroupId())
              .map(gate -> gate.admitsVote(outbound ? it.getPeerId() : it.getServerId(), it))
              .orElse(true);
      default -> true;
    };
  }

  private boolean admits(String group, String peer) {
    PeerGate gate = gates.get(group);
    return gate == null || gate.admits(peer);
  }
}
