package io.skerry.metadata.rpc.identity;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.identity.CreateCredential;
import io.skerry.metadata.command.share.BindLink;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.InspectLink;
import io.skerry.metadata.query.ListLinks;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.LinkSecrets;
import io.skerry.proto.rpc.CheckLinkReply;
import io.skerry.proto.rpc.CheckLinkRequest;
import io.skerry.proto.rpc.CreateLinkReply;
import io.skerry.proto.rpc.CreateLinkRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.LinkInfo;
import io.skerry.proto.rpc.LinkServiceGrpc;
import io.skerry.proto.rpc.ListLinksReply;
import io.skerry.proto.rpc.ListLinksRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.security.PresentedCredential;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// gRPC handlers that create and list share links. The root group stores a link, and the local
/// replica of the namespace's group knows its target.
public final class LinkHandlers implements BindableService {
  private static final Duration DEFAULT_TTL = Duration.ofDays(7);
  private static final Duration MAX_TTL = Duration.ofDays(365);
  private static final int SEED_BYTES = 32;
  private static final int PAGE_SIZE = 500;
  private static final Set<ErrorCode> REFUSALS =
      Set.of(
          ErrorCode.NOT_SUPPORTED,
          ErrorCode.NOT_PERMITTED,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.INVALID_ARGUMENT);

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final LinkPasswords passwords = new LinkPasswords();

  public LinkHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(LinkServiceGrpc.getServiceDescriptor())
        .async(LinkServiceGrpc.getBindLinkMethod(), this::bind)
        .unary(LinkServiceGrpc.getCreateLinkMethod(), this::create)
        .unary(LinkServiceGrpc.getCheckLinkMethod(), this::check)
        .unary(LinkServiceGrpc.getListLinksMethod(), this::list)
        .build();
  }

  /// A target for which the caller may create a link.
  private record Approval(Caller caller, InspectLink.Result target, String consoleUrl) {}

  private Approval approve(FileRef file) {
    BlockingPolicy.requireBlockingThread();
    if (!isPersonal()) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "only a user's own device or browser can create links");
    }
    String console = resolver.linearizableSnapshot().credentials().consoleUrl();
    if (console.isEmpty()) {
      throw new RpcException(
          ErrorCode.NOT_SUPPORTED,
          "links need a shared console; an administrator starts one with: skerry console --shared");
    }
    RequestResolver.Location location =
        resolver.locateFiles(file.getNamespace(), Optional.of(Duration.ZERO), List.of());
    Caller caller = resolver.caller(location);
    Namespace namespace = location.namespace();
    var query = new InspectLink(caller, namespace, RequestMapper.target(file, namespace, caller));
    return new Approval(caller, calls.scan(location.replica(), query::execute), console);
  }

  private CheckLinkReply check(CheckLinkRequest request) {
    var _ = resolver.root();
    try {
      var _ = approve(request.getTarget());
      return CheckLinkReply.getDefaultInstance();
    } catch (RpcException e) {
      if (!REFUSALS.contains(e.code())) {
        throw e;
      }
      return CheckLinkReply.newBuilder().setRefusal(String.valueOf(e.getMessage())).build();
    }
  }

  private void bind(CreateLinkRequest request, Responses.PendingCall<MutationReply> call) {
    long id = linkId(secret(request));
    Caller caller = approve(request.getTarget()).caller();
    RequestResolver.Location location = resolver.locateFiles(request.getTarget().getNamespace());
    Namespace namespace = location.namespace();
    var target =
        new InspectLink(
            caller, namespace, RequestMapper.target(request.getTarget(), namespace, caller));
    RootGroupSnapshot rows = resolver.snapshot();
    long now = mutations.nowMillis();
    var command =
        new BindLink(
            mutations.nowNanos(),
            target,
            id,
            it -> rows.usableLink(HexFormat.of().toHexDigits(it), now).isPresent());
    mutations.submit(
        new Mutations.Mutation(location, caller, request.getId(), command),
        call,
        (applied, _) -> applied.toReply());
  }

  private static String secret(CreateLinkRequest request) {
    if (request.getSeed().size() != SEED_BYTES) {
      throw RpcException.invalid("the seed has an invalid length");
    }
    return LinkSecrets.secret(CurrentCall.identity().name(), request.getSeed().toByteArray());
  }

  private static long linkId(String secret) {
    return Sharing.Link.idOf(Credential.idOf(LinkSecrets.hash(secret)));
  }

  private CreateLinkReply create(CreateLinkRequest request) {
    GroupReplica root = resolver.root();
    String secret = secret(request);
    Approval approval = approve(request.getTarget());
    Caller caller = approval.caller();
    InspectLink.Result target = approval.target();
    if (resolver.snapshot().formatLevel() >= FormatLevel.RELEASE_0_2
        && target.inode().sharing().link(linkId(secret)).isEmpty()) {
      throw new RpcException(
          ErrorCode.STALE,
          "the target was replaced meanwhile, or this program is older than 0.2 and must be"
              + " upgraded");
    }
    Credential link = row(request, target, secret);
    mutations.submit(root, caller, request.getId(), new CreateCredential(caller, link));
    Audit.record(
        caller.principal(),
        "CreateLink %s/%s %s".formatted(link.kind().label(), link.id(), target.scope().path()),
        "done");
    return CreateLinkReply.newBuilder()
        .setUrl(approval.consoleUrl() + "/#/link/" + secret)
        .setLink(info(link, target.scope().path(), /* revocable= */ true))
        .build();
  }

  private Credential row(CreateLinkRequest request, InspectLink.Result target, String secret) {
    Duration ttl = RequestMapper.seconds(request.getTtlSeconds(), DEFAULT_TTL);
    if (ttl.compareTo(MAX_TTL) > 0) {
      throw RpcException.invalid("a link can be valid for at most " + MAX_TTL.toDays() + " days");
    }
    String hash = LinkSecrets.hash(secret);
    Optional<Credential.Link.Password> password =
        Optional.of(request.getPassword())
            .filter(it -> !it.isEmpty())
            .map(it -> passwords.protect(secret, it));
    long now = mutations.nowMillis();
    return new Credential(
        Credential.idOf(hash),
        Role.USER,
        CurrentCall.identity().name(),
        now,
        now + ttl.toMillis(),
        resolver.authorization().terms(request.getNote(), target.scope()),
        new Credential.Link(hash, target.file(), password));
  }

  private static boolean isPersonal() {
    return Impersonation.CLAIM.get() == null
        && CurrentCall.credential().map(PresentedCredential::isPersonal).orElse(true);
  }

  private ListLinksReply list(ListLinksRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = resolver.root();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    Caller user = resolver.caller();
    boolean personal = isPersonal();
    long now = mutations.nowMillis();
    List<LinkInfo> found = new ArrayList<>();
    for (Namespace namespace : rows.namespaces()) {
      List<Credential> links =
          rows.credentials().links(namespace.name()).stream()
              .filter(it -> it.isValidAt(now) && it.id().compareTo(request.getAfter()) > 0)
              .toList();
      if (!links.isEmpty()
          && resolver.authorization().isInScope(namespace.name())
          && overlap('/' + namespace.name(), request.getPath())) {

        calls
            .scan(
                resolver.replica(namespace.group()),
                view ->
                    new ListLinks(user.in(view.forHistory(), namespace), namespace, links)
                        .execute(view.forHistory()))
            .stream()
            .filter(it -> overlap(it.path(), request.getPath()))
            .forEach(it -> found.add(info(it.link(), it.path(), personal && it.revocable())));
      }
    }
    found.sort(Comparator.comparing(LinkInfo::getId));
    return ListLinksReply.newBuilder()
        .addAllLinks(found.subList(0, Math.min(found.size(), PAGE_SIZE)))
        .setMore(found.size() > PAGE_SIZE)
        .build();
  }

  private static boolean overlap(String path, String selected) {
    return selected.equals("/")
        || (path + '/').startsWith(selected + '/')
        || selected.startsWith(path + '/');
  }

  private static LinkInfo info(Credential link, String path, boolean revocable) {
    return LinkInfo.newBuilder()
        .setId(link.id())
        .setPath(path)
        .setDirectory(link.link().file().isEmpty())
        .setUser(link.name())
        .setNote(link.terms().note())
        .setCreatedAtMillis(link.createdAtMillis())
        .setExpiresAtMillis(link.expiresAtMillis())
        .setHasPassword(link.link().password().isPresent())
        .setRevocable(revocable)
        .build();
  }
}
