package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.MasterKeys;
import io.skerry.metadata.rules.cluster.MetadataGroups;
import io.skerry.metadata.rules.cluster.ReplicatedGroups;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.VersionPolicy;
import java.util.Optional;

/// Creates a namespace. A zero mode or policy field selects the default. Outcome: the namespace ID.
///
/// @param owner a user name; empty for the caller
/// @param group a user group name; empty for the owner's primary group
/// @param wrappedKey a new namespace key, wrapped by the master key
/// @param dedicatedGroup if present, creates a dedicated metadata group, given this voter liveness;
///   otherwise the namespace shares one
/// @param defaultRole the role of `everybody`
/// @param history whether to enable the trash and file versions, with the default retention
public record CreateNamespace(
    Caller caller,
    String name,
    String owner,
    String group,
    int mode,
    Namespace.Policy policy,
    WrappedKey wrappedKey,
    Optional<VoterLiveness> dedicatedGroup,
    NamespaceRole defaultRole,
    boolean history)
    implements Command {
  private static final long RETENTION_SECONDS_DEFAULT = 30L * 86_400;
  private static final VersionPolicy VERSIONS_DEFAULT =
      new VersionPolicy(100, RETENTION_SECONDS_DEFAULT);
  private static final int MODE_DEFAULT = 0755;
  public static final int REPLICAS_DEFAULT = 3;
  static final int MIN_REPLICAS_DEFAULT = 2;
  static final int MAX_REPLICAS = 9;
  private static final int CHUNK_BYTES_DEFAULT = 16 << 20;
  private static final int INLINE_BYTES_DEFAULT = 16 << 10;

  /// Selects the default for the policy's `inlineBytes`, where 0 disables inlining.
  public static final int INLINE_BY_DEFAULT = -1;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    AccountName.requireNamespace(name);
    MasterKeys.requireCurrent(state, wrappedKey);
    for (Namespace other : state.scanAll(Namespace.all())) {
      if (other.name().equals(name)) {
        throw alreadyExists("Namespace " + name + " already exists");
      }
    }
    ClusterIdentity cluster = state.clusterIdentity();
    int uid = owner.isEmpty() ? caller.uid() : user(state).uid();
    int gid = gid(state);
    Namespace.Policy effective = effectivePolicy();
    if (!effective.sites().isUnconstrained()) {
      SiteRules.requireMigrationComplete(state, effective.sites());
    }
    SiteRules.requireNodes(state, effective.sites(), "replica");
    SiteRules.requireCompatiblePolicy(state, effective);
    int id = (int) state.next(Counter.Kind.NAMESPACE, 0);
    int dataGroup =
        dedicatedGroup.isPresent()
            ? MetadataGroups.create(state, dedicatedGroup.get())
            : 1 + (id - 1) % cluster.dataGroups();
    int bits = mode == 0 ? MODE_DEFAULT : mode & Permissions.MAX_MODE;
    Namespace namespace =
        new Namespace(id, name, uid, gid, bits, dataGroup, effective, wrappedKey.bytes(), 1)
            .withRoles(GrantRole.withDefaultRole(Roles.OPEN, defaultRole));
    state.put(history ? withDefaultHistory(state, namespace) : namespace);
    ReplicatedGroups.reopenRequired(state);
    MapVersions.bump(state);
    return Outcome.done((long) id);
  }

  private static Namespace withDefaultHistory(Overlay state, Namespace namespace) {
    return namespace
        .withTrashSeconds(RETENTION_SECONDS_DEFAULT)
        .withVersions(RestorePoints.isSupported(state) ? VERSIONS_DEFAULT : VersionPolicy.DISABLED);
  }

  private User user(Overlay state) throws RejectedException {
    return state
        .get(User.key(owner))
        .filter(row -> !row.isMirror())
        .orElseThrow(() -> notFound("No such user: " + owner));
  }

  private int gid(Overlay state) throws RejectedException {
    if (group.isEmpty()) {
      return owner.isEmpty() ? caller.gid() : user(state).gid();
    }
    return state
        .get(UserGroup.key(group))
        .orElseThrow(() -> notFound("No such group: " + group))
        .gid();
  }

  /// Fills in defaults and validates the policy.
  private Namespace.Policy effectivePolicy() throws RejectedException {
    SiteReplicas sites = policy.sites();
    int replicas = replicas();
    int minReplicas =
        policy.minReplicas() == 0 ? Math.min(MIN_REPLICAS_DEFAULT, replicas) : policy.minReplicas();
    int blockBytes =
        policy.blockBytes() == 0 ? BlockLayout.DEFAULT_BLOCK_BYTES : policy.blockBytes();
    int chunkBytes = policy.chunkBytes() == 0 ? CHUNK_BYTES_DEFAULT : policy.chunkBytes();
    if (replicas < 1 || replicas > MAX_REPLICAS || minReplicas < 1 || minReplicas > replicas) {
      throw invalidPolicy(
          "replicas must be between 1 and "
              + MAX_REPLICAS
              + ", and min-replicas between 1 and replicas");
    }
    if (blockBytes < BlockLayout.MIN_BLOCK_BYTES
        || blockBytes > BlockLayout.MAX_BLOCK_BYTES
        || Integer.bitCount(blockBytes) != 1) {
      throw invalidPolicy("the block size must be a power of two between 4 KiB and 1 MiB");
    }
    if (chunkBytes < blockBytes
        || chunkBytes > BlockLayout.MAX_CHUNK_BYTES
        || chunkBytes % blockBytes != 0) {
      throw invalidPolicy("the chunk size must be a multiple of the block size and at most 64 MiB");
    }
    int defaultInline = sites.isUnconstrained() ? INLINE_BYTES_DEFAULT : 0;
    int inline =
        policy.inlineBytes() == INLINE_BY_DEFAULT
            ? defaultInline
            : UpdateNamespace.validInlineThreshold(policy.inlineBytes());
    return new Namespace.Policy(
        replicas,
        minReplicas,
        blockBytes,
        chunkBytes,
        inline,
        policy.compression(),
        policy.erasureRule(),
        sites,
        policy.asyncSites());
  }

  private int replicas() throws RejectedException {
    if (policy.sites().isUnconstrained()) {
      return policy.replicas() == 0 ? REPLICAS_DEFAULT : policy.replicas();
    }
    int implied = policy.sites().replicaSites().size();
    if (policy.replicas() != 0 && policy.replicas() != implied) {
      throw invalidPolicy(
          "the site constraint specifies "
              + implied
              + " replicas in total, not "
              + policy.replicas());
    }
    return implied;
  }

  private static RejectedException invalidPolicy(String rule) {
    return invalid("Invalid storage policy: " + rule);
  }
}
