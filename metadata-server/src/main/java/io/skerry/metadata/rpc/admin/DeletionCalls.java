package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.deletion.DeleteNamespace;
import io.skerry.metadata.command.deletion.NamespaceInventory;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DeleteGroupRequest;
import io.skerry.proto.rpc.DeleteNamespaceReply;
import io.skerry.proto.rpc.DeleteNamespaceRequest;
import io.skerry.proto.rpc.DeleteUserRequest;
import io.skerry.proto.rpc.InspectNamespaceReply;
import io.skerry.proto.rpc.InspectNamespaceRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.RequestId;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Deletes namespaces, users and user groups (ADR 0041).
final class DeletionCalls {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /// Shorter than a client's attempt, which then gets the reason for the delay.
  private static final Duration UNREGISTER_TIMEOUT = Duration.ofSeconds(2);

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;

  DeletionCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(ClusterServiceGrpc.getInspectNamespaceMethod(), this::inspectNamespace)
        .unary(ClusterServiceGrpc.getDeleteNamespaceMethod(), this::deleteNamespace)
        .unary(ClusterServiceGrpc.getDeleteUserMethod(), this::deleteUser)
        .unary(ClusterServiceGrpc.getDeleteGroupMethod(), this::deleteGroup);
  }

  private InspectNamespaceReply inspectNamespace(InspectNamespaceRequest request) {
    resolver.authorization().requireAdmin();
    var _ = resolver.linearizableSnapshot(); // the name may have been reused
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    int id = location.namespace().id();
    NamespaceInventory found =
        calls.scan(location.replica(), view -> NamespaceInventory.of(view, id));
    return InspectNamespaceReply.newBuilder()
        .setNamespaceId(id)
        .setInodes(found.inodes())
        .setBytes(found.bytes())
        .setSnapshots(found.snapshots())
        .setVersions(found.versions())
        .setTrash(found.hasTrash())
        .setEmpty(found.isEmpty())
        .addAllObstacles(found.obstacles())
        .build();
  }

  /// Responds once the name is free.
  private DeleteNamespaceReply deleteNamespace(DeleteNamespaceRequest request) {
    Caller caller = resolver.authorization().requireAdmin();
    int id = request.getNamespaceId();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    if (!rows.isDeletedNamespace(id)) {
      Namespace namespace =
          rows.namespace(request.getNamespace())
              .filter(it -> it.id() == id)
              .orElseThrow(() -> RpcException.notFound("no namespace has this name and ID"));
      GroupReplica replica = resolver.leader(namespace.group());
      if (!calls.readApplied(replica, view -> Namespaces.isDeleted(view, id))) {
        Command command =
            new DeleteNamespace(mutations.nowNanos(), caller, id, request.getRecursive());
        Audit.recordChange(
            "DeleteNamespace " + namespace.name() + (request.getRecursive() ? " recursive" : ""),
            () -> mutations.submitWithoutSession(replica, caller, command));
      }
      awaitUnregistered(namespace);
    }
    return DeleteNamespaceReply.getDefaultInstance();
  }

  private void awaitUnregistered(Namespace namespace) {
    long deadline = System.nanoTime() + UNREGISTER_TIMEOUT.toNanos();
    while (!resolver.snapshot().isDeletedNamespace(namespace.id())) {
      if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
        throw RpcException.retry(
            "/" + namespace.name() + " is deleted, but its name is not free yet");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private MutationReply deleteUser(DeleteUserRequest request) {
    String name = RequestMapper.name(request.getName()).value();
    return submit(
        "DeleteUser " + name,
        request.getId(),
        caller -> new DeleteUser(mutations.nowMillis(), caller, name));
  }

  private MutationReply deleteGroup(DeleteGroupRequest request) {
    String name = RequestMapper.name(request.getName()).value();
    return submit(
        "DeleteGroup " + name + (request.getRemoveMembers() ? " remove-members" : ""),
        request.getId(),
        caller -> new DeleteUserGroup(caller, name, request.getRemoveMembers()));
  }

  private MutationReply submit(
      String action, RequestId id, Function<Caller, ClientCommand> command) {
    return Audit.recordChange(
        action,
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          return mutations.submit(root, caller, id, command.apply(caller)).toReply();
        });
  }
}
