package io.skerry.metadata.rpc.identity;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.RegisterGateway;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.query.ReadBuckets;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.BucketInfo;
import io.skerry.proto.rpc.BucketRequest;
import io.skerry.proto.rpc.FindBucketReply;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.GetBucketCorsReply;
import io.skerry.proto.rpc.ListBucketsReply;
import io.skerry.proto.rpc.ListBucketsRequest;
import io.skerry.proto.rpc.RegisterGatewayReply;
import io.skerry.proto.rpc.RegisterGatewayRequest;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// gRPC handlers for the gateway role (ADR 0049).
public final class GatewayHandlers implements BindableService {
  private static final int PAGE_SIZE = 1_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final S3KeyExchange exchange;
  private final WorkloadExchange workloads;
  private final SessionCalls sessions;
  private final SignInCalls signIn;
  private final LinkExchange links;

  public GatewayHandlers(
      HandlerDependencies shared, AdvertisedServers servers, ProviderAccess provider) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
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
        .unary(GatewayServiceGrpc.getCreateSessionMethod(), sessions::create)
        .unary(GatewayServiceGrpc.getAuthenticateBrowserMethod(), sessions::authenticate)
        .unary(GatewayServiceGrpc.getSignOutMethod(), sessions::signOut)
        .unary(GatewayServiceGrpc.getBeginSignInMethod(), signIn::begin)
        .unary(GatewayServiceGrpc.getFinishSignInMethod(), signIn::finish)
        .unary(GatewayServiceGrpc.getUnlockLinkMethod(), links::unlock)
        .unary(GatewayServiceGrpc.getAuthenticateLinkMethod(), links::authenticate)
        .unary(GatewayServiceGrpc.getFindBucketMethod(), this::findBucket)
        .unary(GatewayServiceGrpc.getListBucketsMethod(), this::listBuckets)
        .unary(GatewayServiceGrpc.getGetBucketCorsMethod(), this::cors)
        .build();
  }

  private RegisterGatewayReply register(RegisterGatewayRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    RowKey<Credential> device =
        Credential.key(
            CredentialKind.DEVICE,
            Role.GATEWAY,
            RequestResolver.identity().name(),
            RequestResolver.deviceId());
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

  private FindBucketReply findBucket(BucketRequest request) {
    FindBucketReply.Builder reply = FindBucketReply.newBuilder();
    find(request.getName()).ifPresent(bucket -> reply.setBucket(info(bucket)));
    return reply.build();
  }

  private Optional<ReadBuckets.Bucket> find(String name) {
    RequestResolver.Location location = locate();
    ReadBuckets query = new ReadBuckets(location.namespace().id());
    return Name.validate(name).isPresent()
        ? Optional.empty()
        : calls.read(location.replica(), view -> query.find(view, new Name(name)));
  }

  private RequestResolver.Location locate() {
    resolver.caller();
    return resolver.locate(BucketNamespace.NAME);
  }

  private ListBucketsReply listBuckets(ListBucketsRequest request) {
    RequestResolver.Location location = locate();
    ReadBuckets query = new ReadBuckets(location.namespace().id());
    Optional<Name> after =
        Optional.of(request.getAfter()).filter(it -> !it.isEmpty()).map(RequestMapper::name);
    ReadBuckets.Page page =
        calls.read(location.replica(), view -> query.list(view, after, PAGE_SIZE));
    return ListBucketsReply.newBuilder()
        .addAllBuckets(page.buckets().stream().map(this::info).toList())
        .setLastName(page.last().map(Name::value).orElse(""))
        .build();
  }

  /// Takes the name of a bucket, not a path, so that a gateway cannot examine other directories.
  private GetBucketCorsReply cors(BucketRequest request) {
    // This server may be only a follower of the directory's group, where a read has to wait.
    BlockingPolicy.requireBlockingThread();
    byte[] rules = find(request.getName()).flatMap(it -> cors(it.path())).orElse(new byte[0]);
    return GetBucketCorsReply.newBuilder().setRules(ByteString.copyFrom(rules)).build();
  }

  private Optional<byte[]> cors(List<Name> path) {
    List<Name> names = path.subList(1, path.size());
    return resolver
        .find(rows -> rows.namespace(path.getFirst().value()))
        .map(namespace ->
            calls.read(
                resolver.replica(namespace.group()),
                view -> ReadBuckets.cors(view, namespace.id(), names)));
  }

  private BucketInfo info(ReadBuckets.Bucket bucket) {
    Inode inode = bucket.inode();
    return BucketInfo.newBuilder()
        .setName(bucket.name().value())
        .setDirectory(
            bucket.path().stream().map(Name::value).collect(Collectors.joining("/", "/", "")))
        .setExported(!inode.isDirectory())
        .setOwner(resolver.snapshot().userName(inode.ownership().uid()))
        // Reads do not update the access time, so it is still the time of creation.
        .setCreatedAtMillis(TimeUnit.NANOSECONDS.toMillis(inode.times().atimeNanos()))
        .build();
  }
}
