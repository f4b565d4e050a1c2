package io.skerry.metadata.rpc.admin;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.identity.ReassignFiles;
import io.skerry.metadata.command.identity.SetUid;
import io.skerry.metadata.command.identity.TransferGrants;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.query.ListHostAccounts;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.IdChangeReply;
import io.skerry.proto.rpc.ListHostAccountsReply;
import io.skerry.proto.rpc.ListHostAccountsRequest;
import io.skerry.proto.rpc.ReassignFilesReply;
import io.skerry.proto.rpc.ReassignFilesRequest;
import io.skerry.proto.rpc.SetUidRequest;
import io.skerry.proto.rpc.TransferGrantsRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Changes uids, transfers files and tells mounts which account has which ID (ADR 0067).
final class OwnerCalls {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;

  OwnerCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(ClusterServiceGrpc.getSetUidMethod(), this::setUid)
        .unary(ClusterServiceGrpc.getTransferGrantsMethod(), this::transferGrants)
        .unary(ClusterServiceGrpc.getReassignFilesMethod(), this::reassignFiles)
        .unary(ClusterServiceGrpc.getListHostAccountsMethod(), this::hostAccounts);
  }

  private IdChangeReply setUid(SetUidRequest request) {
    String name = RequestMapper.name(request.getName()).value();
    int uid = request.getUid();
    return Audit.recordChange(
        "SetUid "
            + name
            + ' '
            + Integer.toUnsignedString(uid)
            + (request.getFinish() ? " finish" : ""),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          var command = new SetUid(caller, name, uid, request.getFinish());
          long former = mutations.submit(root, caller, request.getId(), command).id();
          return IdChangeReply.newBuilder().setFromUid((int) former).setToUid(uid).build();
        });
  }

  private IdChangeReply transferGrants(TransferGrantsRequest request) {
    String from = RequestMapper.name(request.getFrom()).value();
    String to = RequestMapper.name(request.getTo()).value();
    return Audit.recordChange(
        "TransferGrants " + from + ' ' + to,
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          Set<Integer> replicas = new HashSet<>();
          resolver.groups().data().forEach(group -> replicas.addAll(replicas(group)));
          var command = new TransferGrants(caller, from, to, replicas);
          List<Long> uids =
              mutations.submit(root, caller, request.getId(), command).outcome().ids();
          return IdChangeReply.newBuilder()
              .setFromUid(uids.getFirst().intValue())
              .setToUid(uids.getLast().intValue())
              .build();
        });
  }

  /// Returns the namespaces of a data group that users cannot write because of a mirror link.
  private List<Integer> replicas(GroupReplica group) {
    return calls.read(group, view -> view.scanAll(Mirror.all())).stream()
        .filter(it -> !it.role().isWritable())
        .map(Mirror::namespace)
        .toList();
  }

  private ReassignFilesReply reassignFiles(ReassignFilesRequest request) {
    Caller caller = resolver.authorization().requireAdmin();
    // From here on, this server gives no request the former uid.
    var _ = resolver.linearizableSnapshot();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    int namespace = location.namespace().id();
    IdChange change =
        calls.scan(
            resolver.groups().root(),
            root -> IdChange.of(root, request.getFromUid(), request.getToUid()));
    if (!change.isRenumbering() && replicas(location.replica()).contains(namespace)) {
      return ReassignFilesReply.newBuilder().setSkipped(true).build();
    }
    ReassignFiles.Step step =
        calls.scan(location.replica(), view -> plan(view, namespace, change, request.getCursor()));
    if (!step.keys().isEmpty()) {
      var command = new ReassignFiles(mutations.nowNanos(), caller, namespace, change, step.keys());
      // A request in a namespace recalls the write delegations that cover its rows.
      RequestKey key = RequestMapper.request(request.getId()).inNamespace(namespace, 0);
      calls.submit(location.replica(), new Submission(caller, Optional.of(key), command));
      var _ = mutations.leases(location.replica()).renew(key.session());
    }
    return ReassignFilesReply.newBuilder()
        .setRows(step.keys().size())
        .setFiles((int) step.keys().stream().filter(it -> it.table() == Table.INODE).count())
        .setCursor(step.next().map(OwnerCalls::cursor).orElse(ByteString.EMPTY))
        .build();
  }

  private static ByteString cursor(RowKey<?> key) {
    return ByteString.copyFrom(new byte[] {(byte) key.table().number()})
        .concat(ByteString.copyFrom(key.bytes()));
  }

  private static ReassignFiles.Step plan(
      StateReader view, int namespace, IdChange change, ByteString cursor)
      throws RejectedException {
    try {
      Optional<RowKey<?>> from =
          cursor.isEmpty()
              ? Optional.empty()
              : Optional.of(
                  new RowKey<>(
                      Table.ofNumber(Byte.toUnsignedInt(cursor.byteAt(0))),
                      cursor.substring(1).toByteArray()));
      return ReassignFiles.plan(view, namespace, change, from);
    } catch (IllegalArgumentException e) {
      throw RejectedException.invalid("The cursor does not belong to this namespace");
    }
  }

  private ListHostAccountsReply hostAccounts(ListHostAccountsRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.caller();
    ListHostAccountsReply.Builder reply = ListHostAccountsReply.newBuilder();
    reply.setIndex(calls.read(root, View::index));
    if (reply.getIndex() == request.getKnownIndex()) {
      return reply.build();
    }
    for (ListHostAccounts.Account it :
        calls.scan(root, new ListHostAccounts(caller.uid())::execute)) {
      reply
          .addAccountsBuilder()
          .setGroup(it.isGroup())
          .setId(it.id())
          .setClaimedId(it.claimedId())
          .setName(it.name())
          .setChosenId(it.chosenId())
          .setOwn(it.id() == (it.isGroup() ? caller.gid() : caller.uid()));
    }
    return reply.build();
  }
}
