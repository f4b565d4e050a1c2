package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.skerry.transport.auth.AuthorizationInterceptor;
import java.util.Optional;

/// The Raft RPCs and their request and response types. The method determines the message type, so
/// no class is ever loaded by a name received from the network.
enum RaftMethod {
  APPEND_ENTRIES(
      "AppendEntries",
      RpcRequests.AppendEntriesRequest.getDefaultInstance(),
      RpcRequests.AppendEntriesResponse.getDefaultInstance()),
  REQUEST_VOTE(
      "RequestVote",
      RpcRequests.RequestVoteRequest.getDefaultInstance(),
      RpcRequests.RequestVoteResponse.getDefaultInstance()),
  /// A vote request during a leadership transfer. Followers may grant it despite recent contact
  /// with the leader.
  REQUEST_TRANSFER_VOTE(
      "RequestInvitedVote",
      RpcRequests.RequestVoteRequest.getDefaultInstance(),
      RpcRequests.RequestVoteResponse.getDefaultInstance()),
  INSTALL_SNAPSHOT(
      "InstallSnapshot",
      RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
      RpcRequests.InstallSnapshotResponse.getDefaultInstance()),
  GET_FILE(
      "GetFile",
      RpcRequests.GetFileRequest.getDefaultInstance(),
      RpcRequests.GetFileResponse.getDefaultInstance()),
  TIMEOUT_NOW(
      "TimeoutNow",
      RpcRequests.TimeoutNowRequest.getDefaultInstance(),
      RpcRequests.TimeoutNowResponse.getDefaultInstance()),
  READ_INDEX(
      "ReadIndex",
      RpcRequests.ReadIndexRequest.getDefaultInstance(),
      RpcRequests.ReadIndexResponse.getDefaultInstance()),
  PING(
      "Ping",
      RpcRequests.PingRequest.getDefaultInstance(),
      RpcRequests.ErrorResponse.getDefaultInstance());

  /// The ordered stream of AppendEntries requests.
  static final MethodDescriptor<Envelope, Envelope> APPEND_STREAM =
      MethodDescriptor.<Envelope, Envelope>newBuilder()
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(fullName("AppendStream"))
          .setRequestMarshaller(new Envelope.RequestMarshaller())
          .setResponseMarshaller(new Envelope.ReplyMarshaller())
          .build();

  /// Periodic pings, each with one response.
  static final MethodDescriptor<Message, Message> PING_STREAM =
      PING.descriptor.toBuilder()
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(fullName("PingStream"))
          .build();

  private final Message request;

  @SuppressWarnings("ImmutableEnumChecker") // gRPC descriptors are immutable but not annotated
  private final MethodDescriptor<Message, Message> descriptor;

  RaftMethod(String name, Message request, Message response) {
    this.request = request;
    this.descriptor =
        MethodDescriptor.<Message, Message>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(fullName(name))
            .setRequestMarshaller(ProtoUtils.marshaller(request))
            .setResponseMarshaller(new ResponseMarshaller(response))
            .build();
  }

  MethodDescriptor<Message, Message> descriptor() {
    return descriptor;
  }

  /// Returns the request's class name, by which JRaft selects a processor.
  String requestClass() {
    return request.getClass().getName();
  }

  /// Returns the method for a request, or empty if the request type is not allowed.
  static Optional<RaftMethod> of(Object message) {
    for (RaftMethod method : values()) {
      if (method.request.getClass() == message.getClass()) {
        return Optional.of(method);
      }
    }
    return Optional.empty();
  }

  private static String fullName(String method) {
    return MethodDescriptor.generateFullMethodName(AuthorizationInterceptor.RAFT_SERVICE, method);
  }
}
