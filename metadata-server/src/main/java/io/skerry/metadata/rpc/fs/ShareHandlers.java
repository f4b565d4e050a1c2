package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.policy.SetShare;
import io.skerry.metadata.command.share.ReapplyShares;
import io.skerry.metadata.command.share.UpdateShareAcls;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.query.InspectShare;
import io.skerry.metadata.query.ListShares;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.TreePage;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ListSharesReply;
import io.skerry.proto.rpc.ListSharesRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReapplySharesRequest;
import io.skerry.proto.rpc.SetShareRequest;
import io.skerry.proto.rpc.ShareRef;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.UpdateShareAclsReply;
import io.skerry.proto.rpc.UpdateShareAclsRequest;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// gRPC handlers for shares (ADR 0047). The root group stores a share, and the namespace's metadata
/// group its directory and ACLs.
public final class ShareHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  public ShareHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(ShareServiceGrpc.getServiceDescriptor())
        .unary(ShareServiceGrpc.getSetShareMethod(), this::set)
        .unary(ShareServiceGrpc.getListSharesMethod(), this::list)
        .async(ShareServiceGrpc.getUpdateShareAclsMethod(), this::updateAcls)
        .async(ShareServiceGrpc.getReapplySharesMethod(), this::reapply)
        .build();
  }

  private MutationReply set(SetShareRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    ShareRef ref = request.getShare();
    RequestResolver.Location location =
        resolver.locateFiles(ref.getNamespace(), Optional.of(Duration.ZERO), List.of());
    Caller caller = resolver.caller(location);
    Optional<NamespaceRole> role =
        request.hasRole()
            ? Optional.of(
                NamespaceRole.ofNumber(request.getRole())
                    .orElseThrow(() -> RpcException.invalid("unknown namespace role")))
            : Optional.empty();
    var query =
        new InspectShare(
            caller,
            location.namespace(),
            RequestMapper.inode(ref.getDirectory()),
            role.orElse(NamespaceRole.NONE));
    SetShare.Directory directory =
        calls.scan(
            location.replica(),
            view -> {
              Namespaces.requireOwnPolicy(view.forHistory(), location.namespace().id());
              return query.execute(view.forHistory());
            });
    ClientCommand command =
        new SetShare(
            mutations.nowMillis(),
            caller,
            location.namespace().id(),
            grantee(ref),
            role,
            directory);
    // The path comes last, so that its names cannot pass for arguments.
    return Audit.recordChange(
        "SetShare %s %s inode=%d %s"
            .formatted(
                caller.names().of(grantee(ref)),
                role.map(NamespaceRole::toString).orElse("deleted"),
                directory.id().value(),
                path(location, directory)),
        () -> mutations.submit(root, caller, request.getId(), command).toReply());
  }

  private String path(RequestResolver.Location location, SetShare.Directory directory) {
    Namespace namespace = location.namespace();
    return calls
        .scan(
            location.replica(),
            view -> Ancestry.of(view.forHistory(), namespace.id(), directory.id(), Share.MAX_DEPTH))
        .map(it -> it.path(namespace))
        .orElse('/' + namespace.name());
  }

  private Share.Grantee grantee(ShareRef ref) {
    String[] parts = ref.getGrantee().split(":", 2);
    if (parts.length == 2 && PosixId.parse(parts[1]).isEmpty()) {
      if (parts[0].equals("user")) {
        return Share.Grantee.user(new PosixNames(resolver).uid(parts[1]));
      }
      if (parts[0].equals("group")) {
        return Share.Grantee.group(new PosixNames(resolver).gid(parts[1]));
      }
    }
    throw RpcException.invalid("the grantee must be user:NAME or group:NAME");
  }

  private ListSharesReply list(ListSharesRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = resolver.root();
    List<Namespace> namespaces = resolver.linearizableSnapshot().namespaces();
    if (!request.getNamespace().isEmpty()) {
      namespaces =
          List.of(
              resolver
                  .locateFiles(request.getNamespace(), Optional.of(Duration.ZERO), List.of())
                  .namespace());
    }
    ListSharesReply.Builder reply = ListSharesReply.newBuilder();
    for (Namespace namespace : namespaces) {
      if (!namespace.roles().shares().isEmpty() && resolver.isInScope(namespace.name())) {
        Caller caller = resolver.caller().in(namespace);
        var query = new ListShares(caller, namespace);
        for (ListShares.Entry entry :
            calls.scan(
                resolver.replica(namespace.group()), view -> query.execute(view.forHistory()))) {
          Share share = entry.share();
          reply
              .addSharesBuilder()
              .setPath(entry.path().orElse(""))
              .setRole(share.role().number())
              .setGrantor(caller.names().user(share.grantor()))
              .getShareBuilder()
              .setNamespace(namespace.name())
              .setDirectory(share.directory().value())
              .setGrantee(caller.names().of(share.grantee()));
        }
      }
    }
    return reply.build();
  }

  private void updateAcls(
      UpdateShareAclsRequest request, Responses.PendingCall<UpdateShareAclsReply> call) {
    var _ = resolver.linearizableSnapshot();
    ShareRef ref = request.getShare();
    RequestResolver.Location location = resolver.locateFiles(ref.getNamespace());
    Namespace namespace = location.namespace();
    Caller caller = resolver.caller(location);
    Share share =
        namespace
            .roles()
            .share(RequestMapper.inode(ref.getDirectory()), grantee(ref))
            .orElseThrow(() -> RpcException.notFound("the share has been removed"));
    List<Name> cursor = request.getCursorList().stream().map(RequestMapper::name).toList();
    TreePage page =
        calls.scan(location.replica(), view -> page(view, caller, namespace, share, cursor));
    ClientCommand command =
        new UpdateShareAcls(
            mutations.nowNanos(), caller, namespace.id(), share, cursor.isEmpty(), page.entries());
    mutations.submit(
        new Mutations.Mutation(location, caller, request.getId(), command),
        call,
        (applied, view) -> reply(view, namespace, page, applied.outcome().ids()));
  }

  private static TreePage page(
      StateReader state, Caller caller, Namespace namespace, Share share, List<Name> cursor)
      throws RejectedException {
    Inode root =
        new PathWalk(state, caller)
            .resolve(new FileTarget(namespace.id(), share.directory(), List.of()));
    if (!Permissions.isOwnerOrSuperuser(caller, root) && share.grantor() != caller.uid()) {
      Permissions.requireRole(caller, namespace, NamespaceRole.OWNER);
    }
    return TreePage.read(state, caller, root, cursor, UpdateShareAcls.MAX_ENTRIES);
  }

  /// The outcome of a retried request may refer to an earlier, slightly different page.
  private static UpdateShareAclsReply reply(
      StateReader state, Namespace namespace, TreePage page, List<Long> outcome) {
    UpdateShareAclsReply.Builder reply =
        UpdateShareAclsReply.newBuilder()
            .addAllCursor(page.cursor().stream().map(Name::value).toList())
            .setVisited(page.entries().size())
            .setChanged(outcome.get(0).intValue())
            .setOpened(outcome.get(1).intValue())
            .setRestricted(outcome.get(2).intValue())
            .setUnreadable(page.unreadable());
    for (long position : outcome.subList(3, outcome.size())) {
      if (position < page.entries().size()) {
        Dentry entry = page.entries().get((int) position);
        Ancestry.of(state, namespace.id(), entry.parent(), Share.MAX_DEPTH)
            .ifPresent(it -> reply.addOpenedPaths(it.path(namespace) + "/" + entry.name()));
      }
    }
    return reply.build();
  }

  private void reapply(ReapplySharesRequest request, Responses.PendingCall<StatReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    ClientCommand command =
        new ReapplyShares(
            mutations.nowNanos(), resolved.caller(), resolved.target(), request.getKeepMask());
    files.submitForStat(resolved, request.getId(), command, call);
  }
}
