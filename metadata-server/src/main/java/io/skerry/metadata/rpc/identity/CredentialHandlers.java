package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.CreateCredential;
import io.skerry.metadata.command.identity.CredentialTree;
import io.skerry.metadata.command.identity.RevokeCredential;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.oidc.ProviderException;
import io.skerry.metadata.oidc.WorkloadVerifier;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.CheckAccountChangeReply;
import io.skerry.proto.rpc.CheckAccountChangeRequest;
import io.skerry.proto.rpc.CreateCredentialReply;
import io.skerry.proto.rpc.CreateCredentialRequest;
import io.skerry.proto.rpc.CredentialInfo;
import io.skerry.proto.rpc.CredentialServiceGrpc;
import io.skerry.proto.rpc.FindConsoleReply;
import io.skerry.proto.rpc.ListCredentialsReply;
import io.skerry.proto.rpc.ListCredentialsRequest;
import io.skerry.proto.rpc.NewWorkload;
import io.skerry.proto.rpc.PrepareBucketsReply;
import io.skerry.proto.rpc.RevokeCredentialReply;
import io.skerry.proto.rpc.RevokeCredentialRequest;
import io.skerry.proto.rpc.WireCredentialKind;
import io.skerry.proto.rpc.WorkloadInfo;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.TokenScope.Privilege;
import io.skerry.proto.types.WorkloadClaims;
import io.skerry.proto.wire.ScopeMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.proto.wire.WorkloadMessages;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.WorkloadAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// gRPC handlers for access tokens, devices and S3 keys (ADR 0049). Only a device or a browser
/// session can create credentials, so a stolen token or key cannot be used to obtain others.
public final class CredentialHandlers implements BindableService {
  private static final Duration DEFAULT_TOKEN_TTL = Duration.ofDays(1);
  private static final Duration MAX_TOKEN_TTL = Duration.ofDays(30);
  private static final int PAGE_SIZE = 5_000;
  private static final int MAX_ATTACHMENT_KEY_CHARS = 256;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final AdvertisedServers servers;
  private final CredentialIssuer issuer;
  private final DefaultNamespaceCreator buckets;
  private final SecureRandom random = new SecureRandom();

  public CredentialHandlers(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.servers = servers;
    this.issuer = new CredentialIssuer(shared);
    this.buckets = DefaultNamespaceCreator.forBuckets(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(CredentialServiceGrpc.getServiceDescriptor())
        .unary(CredentialServiceGrpc.getCreateCredentialMethod(), this::create)
        .unary(CredentialServiceGrpc.getListCredentialsMethod(), this::list)
        .unary(CredentialServiceGrpc.getRevokeCredentialMethod(), this::revoke)
        .unary(CredentialServiceGrpc.getPrepareBucketsMethod(), _ -> prepareBuckets())
        .unary(CredentialServiceGrpc.getFindConsoleMethod(), _ -> findConsole())
        .unary(CredentialServiceGrpc.getCheckAccountChangeMethod(), this::checkChange)
        .build();
  }

  private CreateCredentialReply create(CreateCredentialRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = caller();
    if (isShortLived() && !isAttachment(caller, request)) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "an access token cannot create tokens or keys; authenticate with a user certificate");
    }
    String user = user(request.getUser());
    CreateCredentialReply reply =
        switch (kind(request.getKind())) {
          case TOKEN -> createToken(root, caller, user, request);
          case S3_KEY -> createS3Key(root, caller, user, request);
          case LINK -> throw RpcException.invalid("a link is created with CreateLink");
          case WORKLOAD -> bindWorkload(root, user, request);
          case DEVICE, SESSION ->
              throw RpcException.invalid("this kind of credential is created with a join token");
        };
    audit("CreateCredential", reply.getInfo());
    return reply;
  }

  /// A provisioner may bind a small key, which needs no request to an issuer (ADR 0064).
  private static boolean isAttachment(Caller caller, CreateCredentialRequest request) {
    int keyChars = request.getWorkload().getJwks().length();
    return kind(request.getKind()) == CredentialKind.WORKLOAD
        && caller.scope().manages(ScopeMessages.scope(request.getScope()))
        && keyChars > 0
        && keyChars <= MAX_ATTACHMENT_KEY_CHARS;
  }

  private CreateCredentialReply createToken(
      GroupReplica root, Caller caller, String user, CreateCredentialRequest request) {
    TokenSecret secret = TokenSecret.of(keys, resolver.snapshot(), request.getId());
    String hash = HexFormat.of().formatHex(secret.hash());
    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), DEFAULT_TOKEN_TTL);
    if (ttl.compareTo(MAX_TOKEN_TTL) > 0) {
      throw RpcException.invalid(
          "the TTL of an access token must not exceed " + MAX_TOKEN_TTL.toDays() + " days");
    }
    var detail = new Credential.AccessToken(hash, secret.mac().version());
    var command =
        new CreateCredential(caller, row(Credential.idOf(hash), user, ttl, request, detail));
    TokenSecret registered =
        secret.registered(
            mutations.submit(root, caller, request.getId(), command), resolver.snapshot());
    String id = Credential.idOf(HexFormat.of().formatHex(registered.hash()));
    Credential stored = stored(root, CredentialKind.TOKEN, user, id);
    JoinToken joinToken = servers.joinToken(registered.bytes());
    issuer.recordToken(
        IssuedCredential.Kind.ACCESS_TOKEN, Role.USER.label() + '/' + user, joinToken);
    return CreateCredentialReply.newBuilder()
        .setSecret(new AccessToken(user, joinToken).text())
        .setInfo(info(stored))
        .build();
  }

  private CreateCredentialReply createS3Key(
      GroupReplica root, Caller caller, String user, CreateCredentialRequest request) {
    if (resolver.authorization().carriedNamespaces().isEmpty()) {
      var _ = buckets.createIfMissing(root);
    }
    RootGroupSnapshot rows = resolver.snapshot();
    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), Duration.ZERO);
    var detail =
        new Credential.S3Key(
            keys.newS3Secret(rows.keys().macSecrets(), rows.keys().masterVersion()));
    Credential key = row(Credential.accessKeyId(random.nextLong()), user, ttl, request, detail);
    long number =
        mutations.submit(root, caller, request.getId(), new CreateCredential(caller, key)).id();
    Credential stored = stored(root, CredentialKind.S3_KEY, user, Credential.accessKeyId(number));
    return CreateCredentialReply.newBuilder()
        .setSecret(keys.s3Secret(stored.wrappedSecret()))
        .setInfo(info(stored))
        .setEndpoint(rows.credentials().gatewayEndpoint())
        .build();
  }

  /// Only for administrators, because this server fetches the issuer's URL.
  private CreateCredentialReply bindWorkload(
      GroupReplica root, String user, CreateCredentialRequest request) {
    Caller caller =
        isAttachment(caller(), request) ? caller() : resolver.authorization().requireAdmin();
    NewWorkload wanted = request.getWorkload();
    WorkloadClaims claims = WorkloadMessages.claims(wanted.getClaims());
    if (claims.audience().isEmpty()) {
      claims = new WorkloadClaims(claims.issuer(), "skerry:" + servers.cluster(), claims.subject());
    }
    var detail = new Credential.Workload(claims, wanted.getJwks(), wanted.getCaCertificates());
    try {
      WorkloadVerifier.test(detail);
    } catch (ProviderException e) {
      throw RpcException.invalid(e.reason());
    }
    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), Duration.ZERO);
    HexFormat hex = HexFormat.of();
    Credential binding = row(hex.toHexDigits(random.nextLong()), user, ttl, request, detail);
    long number =
        mutations.submit(root, caller, request.getId(), new CreateCredential(caller, binding)).id();
    return CreateCredentialReply.newBuilder()
        .setInfo(info(stored(root, CredentialKind.WORKLOAD, user, hex.toHexDigits(number))))
        .build();
  }

  private WorkloadInfo workloadInfo(Credential binding) {
    RootGroupSnapshot rows = resolver.snapshot();
    String ca = JoinToken.fingerprint(rows.keys().trust().orElseThrow().newest());
    var address =
        new WorkloadAddress(binding.name(), servers.joinAddresses(), servers.cluster(), ca);
    return WorkloadInfo.newBuilder()
        .setClaims(WorkloadMessages.message(binding.workload().claims()))
        .setAddress(address.text())
        .setS3Endpoint(rows.credentials().gatewayEndpoint())
        .build();
  }

  private FindConsoleReply findConsole() {
    var _ = resolver.root();
    var _ = caller();
    RootGroupSnapshot rows = resolver.snapshot();
    String endpoint = rows.credentials().gatewayEndpoint();
    return FindConsoleReply.newBuilder()
        .setUrl(rows.credentials().consoleUrl())
        .setS3Endpoint(endpoint)
        .setS3Certificate(
            rows.credentials().gateways().stream()
                .map(it -> (Credential.Device) it.detail())
                .filter(it -> it.endpoint().equals(endpoint))
                .max(Comparator.comparingLong(Credential.Device::registeredAtMillis))
                .map(Credential.Device::certificate)
                .orElse(""))
        .build();
  }

  private PrepareBucketsReply prepareBuckets() {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = caller();
    if (CurrentCall.credential().filter(it -> !it.scope().equals(TokenScope.FULL)).isPresent()) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED, "a limited credential cannot create the first bucket");
    }
    resolver.authorization().requireCarried(BucketNamespace.NAME);
    if (!buckets.createIfMissing(root)) {
      throw RpcException.retry("no storage node has joined yet");
    }
    return PrepareBucketsReply.getDefaultInstance();
  }

  private Credential row(
      String id,
      String user,
      Duration ttl,
      CreateCredentialRequest request,
      Credential.Detail detail) {
    long now = mutations.nowMillis();
    CredentialTerms terms =
        resolver.authorization().terms(request.getNote(), ScopeMessages.scope(request.getScope()));
    long expires = ttl.isZero() ? Credential.NEVER : now + ttl.toMillis();
    return new Credential(id, Role.USER, user, now, expires, terms, detail);
  }

  /// Reads a new credential back: on a retry, the row from the first attempt is authoritative.
  private Credential stored(GroupReplica root, CredentialKind kind, String user, String id) {
    return calls
        .readApplied(root, view -> view.get(Credential.key(kind, Role.USER, user, id)))
        .orElseThrow(() -> RpcException.stale("the " + kind.noun() + " was revoked concurrently"));
  }

  private ListCredentialsReply list(ListCredentialsRequest request) {
    GroupReplica root = resolver.root();
    var _ = caller();
    CredentialKind kind = kind(request.getKind());
    if (request.getAllUsers()) {
      resolver.authorization().requireAdmin();
    }
    RowRange<Credential> all =
        request.getAllUsers() ? Credential.of(kind) : Credential.of(kind, user(request.getUser()));
    RowRange<Credential> rest = request.hasAfter() ? after(all, kind, request.getAfter()) : all;
    long now = mutations.nowMillis();
    Optional<Set<Integer>> carried = resolver.authorization().carriedNamespaces();
    List<Credential> found =
        calls.scan(root, view -> view.scanAll(rest)).stream()
            .filter(row -> row.isValidAt(now) && isVisible(row, carried))
            .toList();
    return ListCredentialsReply.newBuilder()
        .addAllCredentials(listed(root, found.stream().limit(PAGE_SIZE).toList()))
        .setMore(found.size() > PAGE_SIZE)
        .build();
  }

  private List<CredentialInfo> listed(GroupReplica root, List<Credential> rows) {
    Map<String, Long> lastActive =
        calls.scan(
            root,
            view ->
                rows.stream()
                    .flatMap(row -> view.get(Activity.keyOf(row)).stream())
                    .collect(Collectors.toMap(Activity::credentialId, Activity::atMillis)));
    return rows.stream()
        .map(row ->
            info(row).toBuilder()
                .setLastActiveMillis(lastActive.getOrDefault(row.id(), 0L))
                .build())
        .toList();
  }

  private static RowRange<Credential> after(
      RowRange<Credential> range, CredentialKind kind, CredentialInfo last) {
    Role role = WireEnum.ROLE.find(last.getRole()).orElse(Role.USER);
    RowKey<Credential> key = Credential.key(kind, role, last.getUser(), last.getId());
    if (!range.contains(key.bytes())) {
      throw RpcException.invalid("the position belongs to another listing");
    }
    return range.after(key);
  }

  private RevokeCredentialReply revoke(RevokeCredentialRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = caller();
    CredentialKind kind = kind(request.getKind());
    String id = request.getCredentialId();
    if (isShortLived() && !isCurrent(id) && caller.scope().privilege() != Privilege.PROVISIONER) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "an access token can revoke only itself");
    }
    boolean ownLink = kind == CredentialKind.LINK && isLinkIntoOwnNamespace(caller, id);
    RowRange<Credential> range =
        caller.isAdministrator() || ownLink
            ? Credential.of(kind)
            : Credential.of(kind, CurrentCall.identity().name());
    Optional<Set<Integer>> carried =
        ownLink ? Optional.empty() : resolver.authorization().carriedNamespaces();
    Optional<Credential> target =
        calls.scan(root, view -> view.scanAll(range)).stream()
            .filter(row -> row.id().equals(id) && isVisible(row, carried))
            .findFirst();
    RevokeCredentialReply reply =
        target.map(it -> report(root, it)).orElse(RevokeCredentialReply.getDefaultInstance());
    if (request.getDryRun()) {
      var _ = target.orElseThrow(() -> RpcException.notFound("no such " + kind.noun() + ": " + id));
      return reply;
    }
    // Submit even without a target: this may be the retry of a request that succeeded.
    mutations.submit(
        root,
        caller,
        request.getId(),
        new RevokeCredential(
            mutations.nowMillis(), caller, personalId(), target.map(Credential::key)));
    reply.getRevokedList().forEach(info -> audit("RevokeCredential", info));
    return reply;
  }

  private boolean isLinkIntoOwnNamespace(Caller caller, String id) {
    RootGroupSnapshot rows = resolver.snapshot();
    return rows.credentials()
        .credential(CredentialKind.LINK, id)
        .flatMap(link -> rows.namespace(link.terms().scope().namespace()))
        .filter(namespace -> resolver.authorization().isInScope(namespace.name()))
        .filter(namespace -> Permissions.ownsLinksOf(caller, namespace))
        .isPresent();
  }

  private RevokeCredentialReply report(GroupReplica root, Credential target) {
    var revocation = CredentialTree.revocation(target, personalId());
    var dependents =
        calls.scan(root, view -> CredentialTree.around(view, target).dependents(revocation));
    long now = mutations.nowMillis();
    var reply = RevokeCredentialReply.newBuilder().addRevoked(info(target));
    dependents.credentials().stream()
        .filter(it -> it.isValidAt(now))
        .forEach(it -> reply.addRevoked(info(it)));
    dependents.invitations().stream()
        .filter(it -> it.expiresAtMillis() > now)
        .forEach(it -> reply.addInvitations(it.role().label() + '/' + it.name()));
    dependents.remaining().forEach(it -> reply.addInvitedDevices(info(it)));
    return reply.addAllMirrorWarnings(mirrorWarnings().ofRevocation(target)).build();
  }

  /// Leaves it to the change itself to refuse a caller who may not make it.
  private CheckAccountChangeReply checkChange(CheckAccountChangeRequest request) {
    var _ = resolver.root();
    Caller caller = caller();
    String own = CurrentCall.identity().name();
    String name = request.getName().isEmpty() ? own : request.getName();
    var reply = CheckAccountChangeReply.newBuilder();
    boolean personal =
        switch (request.getKind()) {
          case INVITE_USER, CREATE_TOKEN, CREATE_S3_KEY ->
              name.equals(own) && request.getGroupsCount() == 0;
          default -> false;
        };
    if (personal || caller.isAdministrator()) {
      reply.addAllWarnings(mirrorWarnings().of(request, name));
    }
    return reply.build();
  }

  private MirrorWarnings mirrorWarnings() {
    RootGroupSnapshot rows = resolver.snapshot();
    List<MirrorWarnings.Link> links =
        rows.namespaces().stream()
            .filter(it -> resolver.authorization().isInScope(it.name()))
            .flatMap(it ->
                resolver.groups().group(it.group()).stream()
                    .flatMap(data ->
                        data.readApplied(view -> MirrorWarnings.Link.of(view, it)).stream()))
            .filter(it -> !it.config().peer().clusterId().equals(rows.clusterId()))
            .toList();
    return new MirrorWarnings(rows, links);
  }

  /// A token, a key or a limited device sees only itself and what it created or manages. A
  /// credential from a mirror partner does not see those of this cluster or of other partners.
  private static boolean isVisible(Credential row, Optional<Set<Integer>> carried) {
    if (carried.isPresent()
        && (!row.origin().limited() || carried.get().stream().noneMatch(row.origin()::covers))) {
      return false;
    }
    return CurrentCall.credential()
        .filter(own -> !own.isPersonal() || !own.scope().equals(TokenScope.FULL))
        .map(own ->
            own.id().equals(row.id())
                || own.id().equals(row.terms().createdBy())
                || own.scope().manages(row.terms().scope()))
        .orElse(true);
  }

  /// Returns the ID of the caller's device or browser session, or an empty string if it has none.
  private static String personalId() {
    return CurrentCall.credential().filter(it -> it.isPersonal()).map(it -> it.id()).orElse("");
  }

  private static boolean isShortLived() {
    return CurrentCall.credential().filter(it -> !it.isPersonal()).isPresent();
  }

  private static boolean isCurrent(String id) {
    return CurrentCall.credential().filter(it -> it.id().equals(id)).isPresent();
  }

  private Caller caller() {
    if (Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "an impersonating caller cannot manage credentials");
    }
    return resolver.caller();
  }

  /// Resolves the user whose credentials are managed. Only an administrator may name another user.
  private String user(String requestedName) {
    String callerName = CurrentCall.identity().name();
    String name = requestedName.isEmpty() ? callerName : requestedName;
    if (!name.equals(callerName)) {
      resolver.authorization().requireAdmin();
    }
    return resolver
        .find(rows -> rows.accounts().user(name))
        .orElseThrow(() -> RpcException.notFound("unknown user \"" + name + '"'))
        .name();
  }

  private static CredentialKind kind(WireCredentialKind kind) {
    return WireEnum.CREDENTIAL_KIND
        .find(kind)
        .orElseThrow(() -> RpcException.invalid("unknown kind of credential"));
  }

  /// Audits a successful call. The [Audit] interceptor records denied ones.
  private static void audit(String action, CredentialInfo info) {
    String credential = kind(info.getKind()).label() + '/' + info.getId();
    Audit.record(
        CurrentCall.identity().principal(),
        action + ' ' + info.getUser() + ' ' + credential,
        "done");
  }

  private CredentialInfo info(Credential row) {
    CredentialInfo.Builder info = CredentialInfo.newBuilder();
    if (row.kind() == CredentialKind.WORKLOAD) {
      info.setWorkload(workloadInfo(row));
    }
    if (row.origin().limited()) {
      resolver.snapshot().namespaces().stream()
          .filter(
              it -> row.origin().covers(it.id()) && resolver.authorization().isInScope(it.name()))
          .forEach(it -> info.addMirroredNamespaces(it.name()));
    }
    return info.setLimited(row.origin().limited())
        .setKind(WireEnum.CREDENTIAL_KIND.encode(row.kind()))
        .setId(row.id())
        .setUser(row.name())
        .setRole(WireEnum.ROLE.encode(row.role()))
        .setNote(row.terms().note())
        .setCreatedAtMillis(row.createdAtMillis())
        .setExpiresAtMillis(row.expiresAtMillis() == Credential.NEVER ? 0 : row.expiresAtMillis())
        .setScope(ScopeMessages.message(row.terms().scope()))
        .setCreatedBy(row.terms().createdBy())
        .setCurrent(isCurrent(row.id()))
        .build();
  }
}
