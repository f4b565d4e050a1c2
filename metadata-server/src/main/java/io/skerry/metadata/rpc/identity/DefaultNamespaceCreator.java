package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HomeNamespace;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.List;

/// Creates a namespace with default settings, on demand. An existing namespace is never changed.
public final class DefaultNamespaceCreator {

  private final HandlerDependencies shared;
  private final String name;
  private final int rootMode;
  private final NamespaceRole everybody;

  private DefaultNamespaceCreator(
      HandlerDependencies shared, String name, int rootMode, NamespaceRole everybody) {
    this.shared = shared;
    this.name = name;
    this.rootMode = rootMode;
    this.everybody = everybody;
  }

  /// Every user may create a bucket, and the sticky bit protects it from the others, as in `/tmp`.
  static DefaultNamespaceCreator forBuckets(HandlerDependencies shared) {
    return new DefaultNamespaceCreator(shared, BucketNamespace.NAME, 01777, NamespaceRole.WRITER);
  }

  /// A user can create only the home directory with that user's name.
  static DefaultNamespaceCreator forHomes(HandlerDependencies shared) {
    return new DefaultNamespaceCreator(shared, HomeNamespace.NAME, 0755, NamespaceRole.WRITER);
  }

  /// The receiving side of a link is private until the link brings its roles.
  public static DefaultNamespaceCreator forMirror(HandlerDependencies shared, String name) {
    return new DefaultNamespaceCreator(shared, name, 0, NamespaceRole.NONE);
  }

  /// @return whether the namespace exists; false until a storage node has joined
  public boolean createIfMissing(GroupReplica root) {
    RootGroupSnapshot rows = shared.resolver().snapshot();
    if (rows.namespace(name).isPresent()) {
      return true;
    }
    if (rows.topology().nodes().stream().noneMatch(it -> it.role() == Role.STORAGE)) {
      return false;
    }
    try {
      shared.mutations().submitWithoutSession(root, Caller.SERVICE, command(rows));
      Audit.record(CurrentCall.identity().principal(), "CreateNamespace " + name, "done");
    } catch (RpcException e) {
      if (e.code() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
    return true;
  }

  private CreateNamespace command(RootGroupSnapshot rows) {
    return new CreateNamespace(
        Caller.SERVICE,
        name,
        /* owner= */ "",
        /* group= */ "",
        rootMode,
        /* blockBytes= */ 0,
        /* chunkBytes= */ 0,
        shared.keys().newNamespaceKey(rows.keys().macSecrets(), rows.keys().masterVersion()),
        NamespaceSettings.EMPTY,
        /* dedicatedGroup= */ false,
        new VoterLiveness(List.of(), List.of()),
        everybody);
  }
}
