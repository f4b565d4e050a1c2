package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.RegisterGateway;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.fs.BucketCalls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.RegisterGatewayReply;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;

/// gRPC handlers for the gateway role (ADR 0049).
public final class GatewayHandlers implements BindableService {
  private final RequestResolver resolver;
  private final BucketCalls buckets;
  private final Mutations mutations;
  private final S3KeyExchange exchange;
  private final WorkloadExchange workloads;
  private final SessionCalls sessions;
  private final SignInCalls signIn;
  private final LinkExchange links;

  public GatewayHandlers(
      HandlerDependencies shared, AdvertisedServers servers, ProviderAccess provider) {
    this.resolver = shared.resolver();
    this.buckets = new BucketCalls(shared);
    this.mutations = shared.mutations();
    this.exchange = new S3KeyExchange(shared, servers);
    this.workloads = new WorkloadExchange(shared, servers);
    this.sessions = new SessionCalls(shared, servers);
    this.signIn = new SignInCalls(shared, provider);
    this.links = new LinkExchange(shared, servers);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(GatewayServiceGrpc.getServiceDescriptor())
        .unary(GatewayServiceGrpc.getRegisterGatewayMethod(), this::register)
        .unary(GatewayServiceGrpc.getAuthenticateKeyMethod(), exchange::authenticate)
        .unary(GatewayServiceGrpc.getIssueTemporaryKeyMethod(), workloads::issueTemporaryKey)
        .include(sessions::bindTo)
        .include(signIn::bindTo)
        .include(links::bindTo)
        .unary(GatewayServiceGrpc.getFindBucketMethod(), buckets::find)
        .unary(GatewayServiceGrpc.getListBucketsMethod(), buckets::list)
        .unary(GatewayServiceGrpc.getGetBucketCorsMethod(), buckets::cors)
        .build();
  }

  private RegisterGatewayReply register(RegisterGatewayRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    RowKey<Credential> device =
        Credential.key(
            CredentialKind.DEVICE,
            Role.GATEWAY,
            CurrentCall.identity().name(),
            CurrentCall.deviceId());
    mutations.submitWithoutSession(
        root,
        Caller.SERVICE,
        new RegisterGateway(
            mutations.nowMillis(),
            device,
            request.getEndpoint(),
            request.getCertificate(),
            request.getConsole()));
    Audit.record(caller.principal(), "RegisterGateway " + request.getEndpoint(), "done");
    return RegisterGatewayReply.getDefaultInstance();
  }
}
