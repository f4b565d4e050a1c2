package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.mirror.CreateLaterMirror;
import io.skerry.metadata.command.mirror.CreateMirror;
import io.skerry.metadata.command.mirror.LaterNamespaces;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.admin.MirrorSides.Side;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rpc.identity.DefaultNamespaceCreator;
import io.skerry.metadata.rpc.identity.JoinTokenIssuer;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.CreateLaterMirrorRequest;
import io.skerry.proto.rpc.CreateLaterTokenReply;
import io.skerry.proto.rpc.CreateLaterTokenRequest;
import io.skerry.proto.rpc.GetMirrorRequest;
import io.skerry.proto.rpc.ListLaterNamespacesReply;
import io.skerry.proto.rpc.MirrorInfo;
import io.skerry.proto.rpc.MirrorServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Optional;

/// Lets the service of a mirror of all namespaces link those that are created later (ADR 0073).
final class LaterNamespaceCalls {
  private final HandlerDependencies shared;
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final MirrorSides sides;
  private final JoinTokenIssuer tokens;

  LaterNamespaceCalls(HandlerDependencies shared, AdvertisedServers servers) {
    this.shared = shared;
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.sides = new MirrorSides(shared);
    this.tokens = new JoinTokenIssuer(shared, servers);
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(MirrorServiceGrpc.getListLaterNamespacesMethod(), this::list)
        .unary(MirrorServiceGrpc.getCreateLaterTokenMethod(), this::createToken)
        .unary(MirrorServiceGrpc.getCreateLaterMirrorMethod(), this::createMirror);
  }

  private ListLaterNamespacesReply list(GetMirrorRequest request) {
    LaterNamespaces later = ofCaller(request.getLinkId());
    RootGroupSnapshot rows = resolver.snapshot();
    long incarnation = rows.cluster().orElseThrow(RpcException::bootstrapping).incarnation();
    var reply = ListLaterNamespacesReply.newBuilder();
    for (Namespace namespace : rows.namespaces()) {
      if (later.sponsor().role().isWritable()
          && namespace.id() >= later.from()
          && calls.read(group(namespace), view -> later.obstacle(view, namespace)).isEmpty()) {
        reply.putLinkIds(namespace.name(), later.linkId(incarnation, namespace));
      }
    }
    return reply.build();
  }

  /// Creates the namespace too, if it is missing at a side that receives files.
  private CreateLaterTokenReply createToken(CreateLaterTokenRequest request) {
    GroupReplica root = resolver.root();
    LaterNamespaces later = ofCaller(request.getSponsor().getLinkId());
    String name = request.getNamespace();
    Optional<Namespace> existing = resolver.linearizableSnapshot().namespace(name);
    if (existing.isPresent()) {
      var _ =
          calls.read(
              group(existing.get()),
              view -> {
                later.requireLinkable(view, existing.get());
                return true;
              });
    } else if (later.sponsor().role() == MirrorConfig.Role.PRIMARY) {
      throw RpcException.notFound("unknown namespace");
    } else {
      DefaultNamespaceCreator.forMirror(shared, name).createIfMissing(root);
    }
    var sponsor = new MirrorGrant.Sponsor(later.sponsor().namespace(), later.sponsor().id());
    var grant = new MirrorGrant(later.from(), Optional.of(sponsor));
    String token =
        Audit.recordChange(
            "CreateLaterToken " + RequestMapper.sanitize(name),
            () -> tokens.createSponsored(request.getSponsor().getId(), name, grant));
    return CreateLaterTokenReply.newBuilder().setToken(token).build();
  }

  private MirrorInfo createMirror(CreateLaterMirrorRequest request) {
    Side side = sides.resolve(request.getLink());
    CreateLaterMirror command = creation(side.access(), request);
    CreateMirror row = command.creation(resolver.locate(side.request().getNamespace()).namespace());
    sides.requireUniqueInOtherGroups(side, row);
    return Audit.recordChange(
        "CreateLaterMirror " + side.describe() + MirrorSides.describe(row.config()),
        () -> sides.apply(side, command));
  }

  /// Returns the command with which the identity of a token from [#createToken] gets its link.
  private CreateLaterMirror creation(MirrorAccess access, CreateLaterMirrorRequest request) {
    long nowMillis = shared.mutations().nowMillis();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    MirrorGrant grant =
        rows.credentials().mirrorTokens(nowMillis).stream()
            .filter(
                it -> access.caller().isMirror() && it.name().equals(CurrentCall.identity().name()))
            .map(Token::grant)
            .filter(it -> it.sponsor().isPresent())
            .findFirst()
            .orElseThrow(() -> notPermitted("creating a link requires a new mirror token"));
    MirrorGrant.Sponsor sponsor = grant.sponsor().orElseThrow();
    Namespace home =
        rows.namespaces().stream()
            .filter(it -> it.id() == sponsor.namespace())
            .findFirst()
            .orElseThrow(RpcException::namespaceDeleted);
    var sponsorAccess = new MirrorAccess(Caller.SERVICE, 0, home.id(), sponsor.linkId());
    Statements.Side side =
        calls.read(group(home), view -> Statements.Side.of(view, sponsorAccess.find(view)));
    var later =
        new LaterNamespaces(
            side.link(), grant.laterNamespacesFrom(), rows.accounts().mirrorIdentities());
    return new CreateLaterMirror(
        nowMillis, access, later, side.requirePartner(), request.getLeaf());
  }

  private LaterNamespaces ofCaller(String linkId) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = resolver.caller();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    Namespace own =
        CurrentCall.mirrorNamespace()
            .flatMap(rows::namespace)
            .orElseThrow(() -> notPermitted("only a mirror service links later namespaces"));
    List<User> identities = rows.accounts().mirrorIdentities();
    int from =
        rows.accounts()
            .account(Role.MIRROR, CurrentCall.identity().name())
            .map(User::laterNamespacesFrom)
            .orElse(0);
    var access = new MirrorAccess(caller, 0, own.id(), linkId);
    return calls.read(
        group(own),
        view -> {
          var later = new LaterNamespaces(access.findUsable(view), from, identities);
          later.requireActive();
          return later;
        });
  }

  private GroupReplica group(Namespace namespace) {
    return resolver.replica(namespace.group());
  }

  private static RpcException notPermitted(String message) {
    return new RpcException(ErrorCode.NOT_PERMITTED, message);
  }
}
