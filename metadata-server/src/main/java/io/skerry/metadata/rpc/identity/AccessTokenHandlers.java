package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.CreateAccessToken;
import io.skerry.metadata.command.identity.RevokeAccessToken;
import io.skerry.metadata.model.account.AccessToken;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.AccessTokenInfo;
import io.skerry.proto.rpc.AccessTokenServiceGrpc;
import io.skerry.proto.rpc.CreateAccessTokenReply;
import io.skerry.proto.rpc.CreateAccessTokenRequest;
import io.skerry.proto.rpc.ListAccessTokensReply;
import io.skerry.proto.rpc.ListAccessTokensRequest;
import io.skerry.proto.rpc.RevokeAccessTokenReply;
import io.skerry.proto.rpc.RevokeAccessTokenRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.Impersonation;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PresentedToken;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/// gRPC handlers for access tokens (ADR 0008). A caller authenticated by a token can only list and
/// revoke that token, so a stolen token cannot be used to create others.
public final class AccessTokenHandlers implements BindableService {
  private static final Duration DEFAULT_TTL = Duration.ofDays(1);
  private static final Duration MAX_TTL = Duration.ofDays(30);
  private static final int MAX_LISTED = 10_000;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final AdvertisedServers servers;
  private final CredentialIssuer issuer;

  public AccessTokenHandlers(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.servers = servers;
    this.issuer = new CredentialIssuer(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(AccessTokenServiceGrpc.getServiceDescriptor())
        .unary(AccessTokenServiceGrpc.getCreateAccessTokenMethod(), this::create)
        .unary(AccessTokenServiceGrpc.getListAccessTokensMethod(), this::listAccessTokens)
        .unary(AccessTokenServiceGrpc.getRevokeAccessTokenMethod(), this::revoke)
        .build();
  }

  private CreateAccessTokenReply create(CreateAccessTokenRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    if (callerTokenId().isPresent()) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          "an access token cannot create other tokens; authenticate with a user certificate");
    }
    User user = user(request.getUser());
    TokenSecret secret = TokenSecret.of(keys, resolver.snapshot(), request.getId());
    String hash = HexFormat.of().formatHex(secret.hash());

    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), DEFAULT_TTL);
    if (ttl.compareTo(MAX_TTL) > 0) {
      throw RpcException.invalid(
          "the TTL of an access token must not exceed " + MAX_TTL.toDays() + " days");
    }
    TokenScope scope = new TokenScope(request.getReadOnly(), request.getNamespace());
    if (!scope.namespace().isEmpty()
        && resolver.find(rows -> rows.namespace(scope.namespace())).isEmpty()) {
      throw RpcException.notFound("unknown namespace \"" + scope.namespace() + '"');
    }
    long now = mutations.nowMillis();
    AccessToken token =
        new AccessToken(
            user.uid(),
            hash,
            now,
            now + ttl.toMillis(),
            request.getNote(),
            scope,
            secret.mac().version());
    var command = new CreateAccessToken(caller, user.name(), token);
    TokenSecret registered =
        secret.registered(
            mutations.submit(root, caller, request.getId(), command), resolver.snapshot());
    var key = AccessToken.key(user.uid(), HexFormat.of().formatHex(registered.hash()));

    // Read the token back: on a retry, the row from the first attempt is authoritative.
    AccessToken stored =
        calls
            .readApplied(root, view -> view.get(key))
            .orElseThrow(() -> RpcException.stale("the token was revoked concurrently"));
    audit("CreateAccessToken", user, stored.id());
    JoinToken joinToken = servers.joinToken(registered.bytes());
    issuer.recordToken(
        IssuedCredential.Kind.ACCESS_TOKEN, Role.USER.label() + '/' + user.name(), joinToken);
    return CreateAccessTokenReply.newBuilder()
        .setToken(new io.skerry.transport.security.AccessToken(user.name(), joinToken).text())
        .setInfo(info(stored, user))
        .build();
  }

  private ListAccessTokensReply listAccessTokens(ListAccessTokensRequest request) {
    GroupReplica root = resolver.root();
    resolver.caller();
    User user = user(request.getUser());
    long now = mutations.nowMillis();
    ListAccessTokensReply.Builder reply = ListAccessTokensReply.newBuilder();
    calls.read(root, view -> view.scan(AccessToken.of(user.uid(), ""), MAX_LISTED)).stream()
        .filter(token -> token.isValidAt(now))
        .filter(token -> callerTokenId().map(token.id()::equals).orElse(true))
        .forEach(token -> reply.addTokens(info(token, user)));
    return reply.build();
  }

  private RevokeAccessTokenReply revoke(RevokeAccessTokenRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    String id = request.getTokenId();
    if (!ID.matcher(id).matches()) {
      throw RpcException.invalid("invalid access token ID: \"" + id + '"');
    }
    if (callerTokenId().filter(callerToken -> !callerToken.equals(id)).isPresent()) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "an access token cannot revoke other tokens");
    }
    User user = user(request.getUser());
    mutations.submit(
        root,
        caller,
        request.getId(),
        new RevokeAccessToken(mutations.nowMillis(), caller, user.uid(), id));
    audit("RevokeAccessToken", user, id);
    return RevokeAccessTokenReply.getDefaultInstance();
  }

  /// Audits a successful call. The [Audit] interceptor records denied ones.
  private static void audit(String action, User user, String id) {
    Audit.record(
        RequestResolver.identity().principal(), action + ' ' + user.name() + ' ' + id, "done");
  }

  /// Returns the ID of the access token for which the caller's certificate was issued, if any.
  private static Optional<String> callerTokenId() {
    return Optional.ofNullable(PeerCertificate.CURRENT.get())
        .flatMap(PeerCertificate::token)
        .map(PresentedToken::id);
  }

  /// Resolves the user whose tokens are managed. Only an administrator may name another user.
  private User user(String requestedName) {
    String callerName = RequestResolver.identity().name();
    String name = requestedName.isEmpty() ? callerName : requestedName;
    if (RequestResolver.identity().role() == Role.WORKER || Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "workers and impersonating callers cannot manage access tokens");
    }
    if (!name.equals(callerName)) {
      resolver.requireAdmin();
    }
    return resolver
        .find(rows -> rows.user(name))
        .orElseThrow(() -> RpcException.notFound("unknown user \"" + name + '"'));
  }

  private static AccessTokenInfo info(AccessToken token, User user) {
    return AccessTokenInfo.newBuilder()
        .setId(token.id())
        .setUser(user.name())
        .setNote(token.note())
        .setCreatedAtMillis(token.createdAtMillis())
        .setExpiresAtMillis(token.expiresAtMillis())
        .setReadOnly(token.scope().readOnly())
        .setNamespace(token.scope().namespace())
        .build();
  }
}
