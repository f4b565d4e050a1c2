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
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;

/// Creates the namespace of S3 buckets on demand. Every user may create a bucket in it, and the
/// sticky bit protects it from the others, as in `/tmp`. An existing namespace is never changed.
final class BucketNamespaceCreator {
  private static final int ROOT_MODE = 01777;

  private final HandlerDependencies shared;

  BucketNamespaceCreator(HandlerDependencies shared) {
    this.shared = shared;
  }

  /// @return whether the namespace exists; false until a storage node has joined, because the
  ///   replica count depends on whether the cluster is a single server
  boolean createIfMissing(GroupReplica root) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    if (rows.namespace(BucketNamespace.NAME).isPresent()) {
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
      Audit.record(
          RequestResolver.identity().principal(),
          "CreateNamespace " + BucketNamespace.NAME,
          "done");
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
        BucketNamespace.NAME,
        /* owner= */ "",
        /* group= */ "",
        ROOT_MODE,
        /* blockBytes= */ 0,
        /* chunkBytes= */ 0,
        shared.keys().newNamespaceKey(rows.macSecrets(), rows.masterVersion()),
        settings,
        /* dedicatedGroup= */ false,
        new VoterLiveness(List.of(), List.of()),
        NamespaceRole.WRITER);
  }
}
