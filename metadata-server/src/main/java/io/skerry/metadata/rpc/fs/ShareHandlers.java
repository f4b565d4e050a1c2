package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.share.AddShare;
import io.skerry.metadata.command.share.RemoveShare;
import io.skerry.metadata.command.withdrawal.WithdrawShare;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.query.RemainingAccess;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PosixNames;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.ShareAuthority;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.PutShareReply;
import io.skerry.proto.rpc.ReapplySharesRequest;
import io.skerry.proto.rpc.ShareChangeRequest;
import io.skerry.proto.rpc.ShareRef;
import io.skerry.proto.rpc.ShareServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// gRPC handlers for shares (ADR 0047). The namespace's metadata group stores a share in its inode,
/// and the root group records its withdrawal.
public final class ShareHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;
  private final SecureRandom random = new SecureRandom();

  public ShareHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(ShareServiceGrpc.getServiceDescriptor())
        .unary(ShareServiceGrpc.getWithdrawShareMethod(), this::withdraw)
        .unary(ShareServiceGrpc.getPutShareMethod(), this::put)
        .unary(ShareServiceGrpc.getListSharesMethod(), new ShareListing(resolver, calls)::list)
        .unary(
            ShareServiceGrpc.getSetShareMethod(),
            _ -> {
              throw outdated();
            })
        .unary(
            ShareServiceGrpc.getUpdateShareAclsMethod(),
            _ -> {
              throw outdated();
            })
        .unary(ShareServiceGrpc.getReapplySharesMethod(), this::stat)
        .build();
  }

  private static RpcException outdated() {
    return new RpcException(
        ErrorCode.NOT_SUPPORTED, "changing a share needs Skerry 0.2; upgrade this program");
  }

  private MutationReply withdraw(ShareChangeRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    ShareRef ref = request.getShare();
    RequestResolver.Location location =
        resolver.locateFiles(ref.getNamespace(), Optional.of(Duration.ZERO), List.of());
    Caller caller = resolver.caller(location);
    Share.Grantee grantee = grantee(ref);
    NamespaceRole role = role(request);
    InodeId inode = RequestMapper.inode(ref.getDirectory());
    requireUnscoped(caller);
    Optional<Grant> old =
        calls.scan(
            location.replica(),
            view -> {
              var rules = new ShareAuthority(view.forHistory(), caller, location.namespace());
              rules.requireChangeable();
              Optional<Grant> found =
                  view.forHistory()
                      .get(Inode.key(location.namespace().id(), inode))
                      .flatMap(it -> it.sharing().grant(grantee))
                      .filter(it -> !role.includes(it.role()));
              if (found.isPresent() || role == NamespaceRole.NONE) {
                var _ = rules.requireRemovable(inode, grantee);
              }
              return found;
            });
    return old.map(it ->
            new WithdrawShare(
                mutations.nowMillis(), role == NamespaceRole.NONE ? it.id() : it.writeId()))
        .map(it -> mutations.submitWithoutSession(root, caller, it).toReply())
        .orElse(MutationReply.getDefaultInstance());
  }

  private PutShareReply put(ShareChangeRequest request) {
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    ShareRef ref = request.getShare();
    RequestResolver.Location location = resolver.locateFiles(ref.getNamespace());
    Namespace namespace = location.namespace();
    Caller caller = resolver.caller(location);
    Share.Grantee grantee = grantee(ref);
    requireUnscoped(caller);
    Caller member = member(rows, caller, grantee);
    NamespaceRole role = role(request);
    InodeId inode = RequestMapper.inode(ref.getDirectory());
    ClientCommand command =
        role == NamespaceRole.NONE
            ? new RemoveShare(mutations.nowNanos(), caller, namespace, inode, grantee)
            : new AddShare(
                mutations.nowNanos(),
                caller,
                namespace,
                RequestMapper.target(request.getFile(), namespace, caller),
                grantee,
                role,
                Permissions.role(member, namespace),
                new AddShare.Ids(newId(), newId()));
    String path =
        calls
            .scan(
                location.replica(),
                view -> Ancestry.of(view.forHistory(), namespace.id(), inode, Share.MAX_DEPTH))
            .map(it -> it.path(namespace))
            .orElse('/' + namespace.name());
    // The path comes last, so that its names cannot pass for arguments.
    String action =
        "SetShare %s %s inode=%d %s"
            .formatted(caller.names().of(grantee), role, inode.value(), path);
    GroupCalls.Applied applied =
        Audit.recordChange(
            action, () -> mutations.submit(location.replica(), caller, request.getId(), command));
    var reply = PutShareReply.newBuilder().setIndex(applied.index()).setChanged(applied.id() != 0);
    if (role == NamespaceRole.NONE) {
      var query = new RemainingAccess(member, namespace, inode);
      reply.addAllRemaining(
          calls.scan(location.replica(), view -> query.execute(view.forHistory())));
    }
    return reply.build();
  }

  private static void requireUnscoped(Caller caller) {
    if (!caller.scope().equals(TokenScope.FULL) || caller.isMirror()) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "changing a share is outside the credential's scope: " + caller.scope());
    }
  }

  private long newId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  /// Returns a caller who stands for a user, or for a group's member who has nothing else.
  private static Caller member(RootGroupSnapshot rows, Caller caller, Share.Grantee grantee) {
    Optional<User> user =
        grantee.tag() == Acl.Tag.USER
            ? rows.accounts().account(Role.USER, rows.accounts().userName(grantee.id()))
            : Optional.empty();
    int gid = grantee.tag() == Acl.Tag.GROUP ? grantee.id() : PosixId.INVALID;
    return user.map(
            it -> rows.withHomes(new Caller("", it.uid(), it.gid(), it.groups(), false), it.uid()))
        .orElseGet(() ->
            rows.withHomes(new Caller("", PosixId.INVALID, gid, List.of(), false), caller.uid()))
        .withNames(caller.names())
        .withWithdrawals(caller.withdrawn());
  }

  private static NamespaceRole role(ShareChangeRequest request) {
    return NamespaceRole.ofNumber(request.getRole())
        .filter(it -> it != NamespaceRole.OWNER)
        .orElseThrow(() -> RpcException.invalid("a share gives the reader or the writer role"));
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

  private StatReply stat(ReapplySharesRequest request) {
    FileCalls.ResolvedFile file = files.resolve(request.getFile());
    return calls.read(
        file.location().replica(),
        view ->
            Replies.stat(
                new Viewer(view, file.caller(), resolver.snapshot()),
                new Lookup(file.caller(), file.target()).execute(view),
                view.index()));
  }
}
