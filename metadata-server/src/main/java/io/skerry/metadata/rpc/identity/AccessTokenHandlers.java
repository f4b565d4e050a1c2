package io.skerry.metadata.rpc.identity;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.identity.CreateAccessToken;
import io.skerry.metadata.command.identity.RevokeAccessToken;
import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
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
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/// gRPC handlers for access tokens (ADR 0040). A caller authenticated by a token can only list and
/// revoke that token, so a stolen token cannot be used to create others.
public final class AccessTokenHandlers extends AccessTokenServiceGrpc.AccessTokenServiceImplBase {
  private static final Duration VALID_DEFAULT = Duration.ofDays(1);
  private static final Duration MAX_VALID = Duration.ofDays(30);
  private static final int MAX_LISTED = 10_000;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final AdvertisedServers voters;

  public AccessTokenHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      AdvertisedServers voters) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.keys = keys;
    this.voters = voters;
  }

  @Override
  public void createAccessToken(
      CreateAccessTokenRequest request, StreamObserver<CreateAccessTokenReply> observer) {
    Responses.send(
        observer, "CreateAccessToken", () -> create(request, access.root(), access.caller()));
  }

  private CreateAccessTokenReply create(
      CreateAccessTokenRequest request, GroupReplica root, Caller caller) {
    if (shownToken().isPresent()) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "an access token cannot create other tokens; authenticate with a user certificate");
    }
    User user = user(request.getUser());
    RequestKey key = RequestMapper.request(request.getId());
    byte[] secret =
        keys.tokenSecret(access.rows().macSecrets(), key.session() + "|" + key.number());
    String hash = HexFormat.of().formatHex(JoinHandlers.sha256(secret));
    Duration valid =
        request.getValidSeconds() == 0
            ? VALID_DEFAULT
            : Duration.ofSeconds(Integer.toUnsignedLong(request.getValidSeconds()));
    if (valid.compareTo(MAX_VALID) > 0) {
      throw RequestMapper.invalid(
          "the TTL of an access token must not exceed " + MAX_VALID.toDays() + " days");
    }
    TokenScope scope = new TokenScope(request.getReadOnly(), request.getNamespace());
    if (!scope.namespace().isEmpty()
        && access.find(rows -> rows.namespace(scope.namespace())).isEmpty()) {
      throw new RpcException(ErrorCode.NOT_FOUND, "unknown namespace \"" + scope.namespace() + '"');
    }
    long now = mutations.nowMillis();
    AccessToken token =
        new AccessToken(user.uid(), hash, now, now + valid.toMillis(), request.getNote(), scope);
    mutations.submit(
        root, caller, request.getId(), new CreateAccessToken(caller, user.name(), token));
    // Read the token back: on a retry, the row from the first attempt is authoritative.
    AccessToken made =
        calls
            .readApplied(root, view -> view.get(token.key()))
            .orElseThrow(() -> new RpcException(ErrorCode.STALE, "the token was revoked concurrently"));
    record("CreateAccessToken", user, made.id());
    JoinToken place =
        new JoinToken(
            voters.cluster(),
            voters.authorityFingerprint(),
            voters.joinAddresses(),
            Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
    return CreateAccessTokenReply.newBuilder()
        .setToken(new io.skerry.transport.security.AccessToken(user.name(), place).text())
        .setInfo(info(made, user))
        .build();
  }

  @Override
  public void listAccessTokens(
      ListAccessTokensRequest request, StreamObserver<ListAccessTokensReply> observer) {
    Responses.send(
        observer,
        "ListAccessTokens",
        () -> {
          GroupReplica root = access.root();
          access.caller();
          User user = user(request.getUser());
          long now = mutations.nowMillis();
          ListAccessTokensReply.Builder reply = ListAccessTokensReply.newBuilder();
          calls.read(root, view -> view.scan(AccessToken.of(user.uid(), ""), MAX_LISTED)).stream()
              .filter(token -> token.alive(now))
              .filter(token -> shownToken().map(token.id()::equals).orElse(true))
              .forEach(token -> reply.addTokens(info(token, user)));
          return reply.build();
        });
  }

  @Override
  public void revokeAccessToken(
      RevokeAccessTokenRequest request, StreamObserver<RevokeAccessTokenReply> observer) {
    Responses.send(
        observer, "RevokeAccessToken", () -> revoke(request, access.root(), access.caller()));
  }

  private RevokeAccessTokenReply revoke(
      RevokeAccessTokenRequest request, GroupReplica root, Caller caller) {
    String id = request.getToken();
    if (!ID.matcher(id).matches()) {
      throw RequestMapper.invalid("invalid access token ID: \"" + id + '"');
    }
    if (shownToken().filter(own -> !own.equals(id)).isPresent()) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "an access token cannot revoke other tokens");
    }
    User user = user(request.getUser());
    mutations.submit(
        root,
        caller,
        request.getId(),
        new RevokeAccessToken(mutations.nowMillis(), caller, user.uid(), id));
    record("RevokeAccessToken", user, id);
    return RevokeAccessTokenReply.getDefaultInstance();
  }

  /// Audits a successful call. The [Audit] interceptor records denied ones.
  private static void record(String what, User user, String id) {
    Audit.record(
        RequestResolver.identity().principal(),
        what + ' ' + user.name() + ' ' + id,
        RemoteAddressInterceptor.address(),
        "done");
  }

  /// Returns the ID of the access token for which the caller's certificate was issued, if any.
  private static Optional<String> shownToken() {
    return Optional.ofNullable(PeerCertificate.SHOWN.get())
        .flatMap(PeerCertificate::token)
        .map(PresentedToken::id);
  }

  /// Resolves the user whose tokens are managed. Only an administrator may name another user.
  private User user(String wanted) {
    String own = RequestResolver.identity().name();
    String name = wanted.isEmpty() ? own : wanted;
    if (RequestResolver.identity().role() == Role.WORKER || Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "workers and impersonating callers cannot manage access tokens");
    }
    if (!name.equals(own)) {
      access.admin();
    }
    return access
        .find(rows -> rows.user(name))
        .orElseThrow(() -> new RpcException(ErrorCode.NOT_FOUND, "unknown user \"" + name + '"'));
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
