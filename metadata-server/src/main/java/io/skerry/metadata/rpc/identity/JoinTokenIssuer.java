package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.identity.CreateMirrorToken;
import io.skerry.metadata.command.identity.CreateToken;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.CreateTokenReply;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.ScopeMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MirrorToken;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.Optional;

/// Creates join tokens. The root group stores only a hash of each token's secret.
public final class JoinTokenIssuer {
  private static final Duration DEFAULT_TTL = Duration.ofHours(1);
  private static final Duration MAX_TTL = Duration.ofDays(30);

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final KeyRing keys;
  private final AdvertisedServers servers;
  private final CredentialIssuer issuer;

  public JoinTokenIssuer(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.servers = servers;
    this.issuer = new CredentialIssuer(shared);
  }

  public CreateTokenReply create(CreateTokenRequest request) {
    GroupReplica root = resolver.root();
    Caller caller =
        isForSelf(request) ? resolver.caller() : resolver.authorization().requireAdmin();
    Role role = role(request);
    TokenSecret secret = TokenSecret.of(keys, resolver.snapshot(), request.getId());

    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), DEFAULT_TTL);
    if (ttl.compareTo(MAX_TTL) > 0) {
      throw RpcException.invalid(
          "the TTL of a join token must not exceed " + MAX_TTL.toDays() + " days");
    }
    long expiresAtMillis = mutations.nowMillis() + ttl.toMillis();
    Node.Location location =
        new Node.Location(label(request.getSite(), "a"), label(request.getRack(), "r1"));
    String name =
        role == Role.MIRROR
            ? MirrorAccount.of(secret.hash(), request.getName()).name()
            : request.getName();
    CredentialTerms terms =
        resolver.authorization().terms(request.getNote(), ScopeMessages.scope(request.getScope()));
    CreateToken command =
        new CreateToken(
            caller,
            secret.hash(),
            role,
            name,
            location,
            expiresAtMillis,
            secret.mac().version(),
            terms);
    ClientCommand granted =
        role == Role.MIRROR && request.getLaterNamespaces()
            ? new CreateMirrorToken(command, Optional.empty())
            : command;
    GroupCalls.Applied applied = mutations.submit(root, caller, request.getId(), granted);
    return CreateTokenReply.newBuilder()
        .setToken(text(secret.registered(applied, resolver.snapshot()), role, request.getName()))
        .setExpiresAtMillis(expiresAtMillis)
        .build();
  }

  /// Creates a mirror token for the calling service, which the caller must have authorized.
  public String createSponsored(RequestId id, String namespace, MirrorGrant grant) {
    Caller caller = resolver.caller();
    TokenSecret secret = TokenSecret.of(keys, resolver.snapshot(), id);
    var token =
        new CreateToken(
            Caller.SERVICE,
            secret.hash(),
            Role.MIRROR,
            MirrorAccount.of(secret.hash(), namespace).name(),
            new Node.Location("", ""),
            mutations.nowMillis() + MirrorGrant.SPONSORED_TTL.toMillis(),
            secret.mac().version());
    GroupCalls.Applied applied =
        mutations.submit(
            resolver.root(), caller, id, new CreateMirrorToken(token, Optional.of(grant)));
    return text(secret.registered(applied, resolver.snapshot()), Role.MIRROR, namespace);
  }

  /// Records the token and returns its text.
  ///
  /// @param name for a mirror, the namespace
  private String text(TokenSecret secret, Role role, String name) {
    JoinToken token = servers.joinToken(secret.bytes());
    if (role != Role.MIRROR) {
      issuer.recordToken(IssuedCredential.Kind.JOIN_TOKEN, role.label() + '/' + name, token);
      return token.text();
    }
    MirrorAccount account = MirrorAccount.of(secret.hash(), name);
    issuer.recordToken(IssuedCredential.Kind.JOIN_TOKEN, account.principal(), token);
    return new MirrorToken(account, token).text();
  }

  /// Returns whether a user's unlimited device or browser asks for a token for the same user.
  private boolean isForSelf(CreateTokenRequest request) {
    PeerIdentity identity = CurrentCall.identity();
    return identity.role() == Role.USER
        && (request.getRole() == WireEnum.ROLE.encode(Role.USER)
            || (request.getRole() == WireEnum.ROLE.encode(Role.OPERATOR) && isOperatorSession()))
        && request.getName().equals(identity.name())
        && Impersonation.CLAIM.get() == null
        && CurrentCall.credential()
            .filter(it -> it.isPersonal() && it.scope().equals(TokenScope.FULL))
            .isPresent();
  }

  /// An operator from the identity provider manages devices with a user certificate.
  private boolean isOperatorSession() {
    return CurrentCall.credential()
        .flatMap(
            it -> resolver.snapshot().credentials().credential(CredentialKind.SESSION, it.id()))
        .filter(session -> session.role() == Role.OPERATOR)
        .isPresent();
  }

  private Role role(CreateTokenRequest request) {
    Role role =
        WireEnum.ROLE
            .find(request.getRole())
            .orElseThrow(() ->
                RpcException.invalid(
                    "unknown role; expected metadata, storage, worker, user, operator,"
                        + " gateway or admin"));
    if (role.isServer() && !CertificateAuthority.isValidLabel(request.getName())) {
      throw RpcException.invalid(
          "a server name may contain only a-z, 0-9 and '-': \"" + request.getName() + '"');
    }
    if (role.isServer() && request.getRequireNewServer()) {
      requireNewServer(request.getName());
    }
    if (role == Role.MIRROR) {
      if (resolver.find(rows -> rows.namespace(request.getName())).isEmpty()) {
        throw RpcException.notFound("unknown namespace \"" + request.getName() + '"');
      }
    } else if (role.isUser() && resolver.snapshot().accounts().user(request.getName()).isEmpty()) {
      throw RpcException.notFound("unknown user \"" + request.getName() + "\"; create it first");
    }
    return role;
  }

  private void requireNewServer(String name) {
    if (resolver.find(rows -> Optional.of(name).filter(it -> hasServer(rows, it))).isPresent()) {
      throw new RpcException(
          ErrorCode.ALREADY_EXISTS,
          name
              + " already exists; choose a new name, or let it join again with skerry token create"
              + " --rejoin");
    }
  }

  private static boolean hasServer(RootGroupSnapshot rows, String name) {
    return rows.topology().peer(name).filter(Peer::isMember).isPresent()
        || rows.topology().nodes().stream().anyMatch(node -> node.name().equals(name));
  }

  private static String label(String text, String defaultValue) {
    if (text.isEmpty()) {
      return defaultValue;
    }
    if (!CertificateAuthority.isValidLabel(text)) {
      throw RpcException.invalid(
          "site and rack names may contain only a-z, 0-9 and '-': \"" + text + '"');
    }
    return text;
  }
}
