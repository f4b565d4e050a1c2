package io.skerry.metadata.rpc.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.mirror.MirrorAccess;
import io.skerry.metadata.command.mirror.NameSite;
import io.skerry.metadata.command.mirror.NamespaceLocations;
import io.skerry.metadata.command.mirror.RecordHandover;
import io.skerry.metadata.command.mirror.UpdatePartner;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.Statements;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.mirror.SiteStatement;
import io.skerry.proto.mirror.StatementBody;
import io.skerry.proto.rpc.DescribeSiteReply;
import io.skerry.proto.rpc.DescribeSiteRequest;
import io.skerry.proto.rpc.LocateNamespacesReply;
import io.skerry.proto.rpc.LocateNamespacesRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.NameSiteRequest;
import io.skerry.proto.rpc.PartnerServiceGrpc;
import io.skerry.proto.rpc.UpdatePartnerRequest;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.NamespaceLocation;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.SiteLocations;
import io.skerry.proto.wire.PartnerMessages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// gRPC handlers for what linked clusters know about each other (ADR 0053).
public final class PartnerHandlers implements BindableService {
  /// How often [#refreshDigest] should run. A switchover takes longer.
  public static final Duration DIGEST_INTERVAL = Duration.ofMillis(250);

  private static final String PURPOSE = "site";
  private static final int MAX_STATEMENT_BYTES = 64 << 10;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Statements statements;
  private final AdvertisedServers servers;
  private final AtomicLong announced;

  /// @param announced receives the digest of the locations
  public PartnerHandlers(
      HandlerDependencies shared, AdvertisedServers servers, AtomicLong announced) {
    this.announced = announced;
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.statements = new Statements(shared);
    this.servers = servers;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(PartnerServiceGrpc.getServiceDescriptor())
        .unary(PartnerServiceGrpc.getLocateNamespacesMethod(), this::locate)
        .unary(PartnerServiceGrpc.getNameSiteMethod(), this::nameSite)
        .unary(PartnerServiceGrpc.getDescribeSiteMethod(), this::describe)
        .unary(PartnerServiceGrpc.getUpdatePartnerMethod(), this::update)
        .build();
  }

  private LocateNamespacesReply locate(LocateNamespacesRequest request) {
    BlockingPolicy.requireBlockingThread();
    resolver.caller();
    long digest = announced.get();
    List<NamespaceLocation> locations = new ArrayList<>();
    for (GroupReplica replica : resolver.groups().data()) {
      locations.addAll(calls.read(replica, NamespaceLocations::of));
    }
    refreshDigest(); // so that the response announces what was just read
    locations.removeIf(it -> !resolver.authorization().isInScope(it.namespace()));
    locations.sort(Comparator.comparing(NamespaceLocation::namespace));
    return PartnerMessages.message(new SiteLocations(site(), locations)).toBuilder()
        .addAllNames(names().filter(resolver.authorization()::isInScope).toList())
        .setDigest(digest)
        .build();
  }

  private Stream<String> names() {
    return resolver.snapshot().namespaces().stream().map(Namespace::name).sorted();
  }

  /// Computes the digest of the locations from this server's replicas. It is 0 if there are none.
  public synchronized void refreshDigest() {
    List<NamespaceLocation> locations = new ArrayList<>();
    for (GroupReplica replica : resolver.groups().data()) {
      locations.addAll(replica.readApplied(NamespaceLocations::of));
    }
    if (locations.isEmpty()) {
      announced.set(0);
      return;
    }
    var all = PartnerMessages.message(new SiteLocations(site(), locations)).toBuilder();
    byte[] bytes = all.addAllNames(names().toList()).build().toByteArray();
    announced.set(ByteBuffer.wrap(Sha256.of(bytes)).getLong());
  }

  private PartnerSite site() {
    RootGroupSnapshot rows = resolver.snapshot();
    return new PartnerSite(
        servers.cluster(),
        rows.siteName(),
        rows.keys().trust().orElseThrow(RpcException::bootstrapping).pem(),
        servers.joinAddresses(),
        rows.credentials().gatewayEndpoint(),
        rows.credentials().consoleUrl());
  }

  private MutationReply nameSite(NameSiteRequest request) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = resolver.authorization().requireAdmin();
    var command = new NameSite(caller, request.getName());
    return Audit.recordChange(
        "NameSite " + RequestMapper.sanitize(request.getName()),
        () -> mutations.submit(resolver.root(), caller, request.getId(), command).toReply());
  }

  /// A side of a link that the caller may use.
  private record Found(
      GroupReplica replica, MirrorAccess access, Statements.Side side, List<Handover> handovers) {}

  private Found find(String namespace, String id) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = resolver.authorization().requireMirrorOrAdmin();
    RequestResolver.Location location = resolver.locate(namespace);
    var access = new MirrorAccess(caller, 0, location.namespace().id(), id);
    return calls.read(
        location.replica(),
        view -> {
          Mirror link = access.findUsable(view);
          return new Found(
              location.replica(),
              access,
              Statements.Side.of(view, link),
              RecordHandover.handovers(view, link.namespace()).list());
        });
  }

  private DescribeSiteReply describe(DescribeSiteRequest request) {
    Found found = find(request.getNamespace(), request.getLinkId());
    SiteStatement payload =
        SiteStatement.newBuilder()
            .setSite(PartnerMessages.message(site()))
            .setSealingKey(statements.sealingKey())
            .setNamespaces(resolver.snapshot().namespaces().size())
            .addAllHandovers(PartnerMessages.messages(found.handovers()))
            .build();
    var reply = DescribeSiteReply.newBuilder();
    found.side().partner().ifPresent(it -> reply.setPartnerDigest(it.digest()));
    if (!Sha256.hex(payload.toByteArray()).equals(request.getKnownDigest())) {
      reply.setStatement(statements.sign(PURPOSE, found.side(), payload));
    }
    return reply.build();
  }

  private MutationReply update(UpdatePartnerRequest request) {
    Found found = find(request.getLink().getNamespace(), request.getLink().getLinkId());
    Caller caller = found.access().caller();
    SiteStatement payload = payload(request.getStatement());
    // Only an administrator, or the holder of an administrator's token, chooses whom to trust.
    Optional<MirrorPartner> trusted =
        !caller.isMirror() || resolver.authorization().isPairing(mutations.nowMillis())
            ? Optional.empty()
            : Optional.of(found.side().requirePartner());
    PartnerSite site = PartnerMessages.site(payload.getSite());
    String ca = trusted.map(MirrorPartner::site).orElse(site).caPem();
    StatementBody body = Statements.verify(PURPOSE, found.side(), ca, request.getStatement());
    if (!site.cluster().equals(body.getCluster())) {
      throw RpcException.invalid("the partner's statement describes another cluster");
    }
    var partner =
        new MirrorPartner(
            found.access().namespace(),
            found.access().id(),
            site,
            Base64.getEncoder().encodeToString(payload.getSealingKey().toByteArray()),
            body.getIssuedMillis(),
            Sha256.hex(body.getPayload().toByteArray()),
            payload.getNamespaces(),
            found.side().partner().map(MirrorPartner::pairedMillis).orElse(body.getIssuedMillis()));
    List<Handover> handovers = PartnerMessages.handovers(payload.getHandoversList());
    var command = new UpdatePartner(found.access(), trusted, partner, handovers);
    return Audit.recordChange(
        "UpdatePartner /" + found.side().namespace() + ' ' + RequestMapper.sanitize(site.name()),
        () ->
            mutations
                .submit(found.replica(), caller, request.getLink().getId(), command)
                .toReply());
  }

  private static SiteStatement payload(SignedStatement statement) {
    try {
      if (statement.getSerializedSize() <= MAX_STATEMENT_BYTES) {
        return SiteStatement.parseFrom(StatementBody.parseFrom(statement.getBody()).getPayload());
      }
    } catch (InvalidProtocolBufferException e) {
      // Refused below.
    }
    throw RpcException.invalid("the partner's statement is malformed");
  }
}
