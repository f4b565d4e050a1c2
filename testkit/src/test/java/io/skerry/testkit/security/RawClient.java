package io.skerry.testkit.security;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Sends requests to the metadata servers without the checks of the client library.
final class RawClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<ManagedChannel> channels = new ArrayList<>();
  private int leader;
  private long requests;
  private boolean asRoot;

  RawClient(List<String> servers, MutualTls tls) throws IOException {
    for (String server : servers) {
      channels.add(
          NettyChannelBuilder.forTarget(server)
              .intercept(VersionCheck.INSTANCE)
              .sslContext(TlsContexts.client(tls))
              .overrideAuthority(ServerNames.ofRole(Role.METADATA))
              .build());
    }
  }

  /// @param namespace empty for the root group
  long openSession(String namespace) {
    var request = OpenSessionRequest.newBuilder().setNamespace(namespace).build();
    return call(SessionServiceGrpc.getOpenSessionMethod(), request).getSession();
  }

  RequestId nextId(long session) {
    requests++;
    return RequestId.newBuilder()
        .setSession(session)
        .setNumber(requests)
        .setAcknowledgedBelow(requests)
        .build();
  }

  /// Calls the server that leads the request's metadata group.
  <Q, R> R call(MethodDescriptor<Q, R> method, Message request) {
    StatusRuntimeException refusal = Status.UNAVAILABLE.asRuntimeException();
    for (int attempt = 0; attempt < channels.size(); attempt++) {
      try {
        return ClientCalls.blockingUnaryCall(
            channel(method),
            method,
            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT),
            method.parseRequest(request.toByteString().newInput()));
      } catch (StatusRuntimeException e) {
        if (code(e) != ErrorCode.NOT_LEADER) {
          throw e;
        }
        refusal = e;
        leader = (leader + 1) % channels.size();
      }
    }
    throw refusal;
  }

  /// Makes later calls to the file services as uid 0.
  void impersonateRoot() {
    asRoot = true;
  }

  private Channel channel(MethodDescriptor<?, ?> method) {
    Metadata headers = new Metadata();
    String services = ".*(Namespace|Attribute|Lock|Snapshot|Share|Version|Object|Trash)Service/.*";
    if (asRoot && method.getFullMethodName().matches(services)) {
      headers.put(Impersonation.HEADER, new Impersonation(0, 0, List.of()).bytes());
    }
    return ClientInterceptors.intercept(
        channels.get(leader), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  static ErrorCode code(StatusRuntimeException e) {
    return ErrorTrailer.detail(e)
        .map(it -> ErrorCode.ofNumber(it.getCode()))
        .orElse(ErrorCode.INTERNAL);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
