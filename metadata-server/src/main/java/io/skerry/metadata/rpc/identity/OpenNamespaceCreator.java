package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HomeNamespace;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;

/// Creates a namespace in which everybody is a writer, on demand. An existing namespace is never
/// changed.
final class OpenNamespaceCreator {

  private final HandlerDependencies shared;
  private final String name;
  private final int rootMode;

  private OpenNamespaceCreator(HandlerDependencies shared, String name, int rootMode) {
    this.shared = shared;
    this.name = name;
    this.rootMode = rootMode;
  }

  /// Every user may create a bucket, and the sticky bit protects it from the others, as in `/tmp`.
  static OpenNamespaceCreator forBuckets(HandlerDependencies shared) {
    return new OpenNamespaceCreator(shared, BucketNamespace.NAME, 01777);
  }

  /// A user can create only the home directory with that user's name.
  static OpenNamespaceCreator forHomes(HandlerDependencies shared) {
    return new OpenNamespaceCreator(shared, HomeNamespace.NAME, 0755);
  }

  /// @return whether the namespace exists; false until a storage node has joined, because the
  ///   replica count depends on whether the cluster is a single server
  boolean createIfMissing(GroupReplica root) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    if (rows.namespace(name).isPresent()) {
      return true;
    }
    long storageNodes = rows.nodes().stream().filter(it -> it.role() == Role.STORAGE).count();
    if (storageNodes == 0) {
      return false;
    }
    long servers = rows.peersIncludingRemoved().stream().filter(Peer::isMember).count();
    NamespaceSettings settings =
        storageNodes == 1 && servers <= 1
            ? NamespaceSettings.of(NamespaceSetting.REPLICAS, 1)
            : NamespaceSettings.EMPTY;
    try {
      shared.mutations().submitWithoutSession(root, Caller.SERVICE, command(rows, settings));
      Audit.record(RequestResolver.identity().principal(), "CreateNamespace " + name, "done");
    } catch (RpcException e) {
      if (e.code() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
    return true;
  }

  private CreateNamespace command(RootGroupSnapshot rows, NamespaceSettings settings) {
    return new CreateNamespace(
        Caller.SERVICE,
        name,
        /* owner= */ "",
        /* group= */ "",
        rootMode,
        /* blockBytes= */ 0,
        /* chunkBytes= */ 0,
        shared.keys().newNamespaceKey(rows.macSecrets(), rows.masterVersion()),
        settings,
        /* dedicatedGroup= */ false,
        new VoterLiveness(List.of(), List.of()),
        NamespaceRole.WRITER);
  }
}
