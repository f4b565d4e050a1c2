package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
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
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteReplicas;

/// Creates a namespace. A zero mode or size selects the default. Outcome: the namespace ID.
///
/// @param owner a user name; empty for the caller
/// @param group a user group name; empty for the owner's primary group
/// @param wrappedKey a new namespace key, wrapped by the master key
/// @param settings the settings that differ from their defaults
/// @param dedicatedGroup whether to create a metadata group; otherwise the namespace shares one
/// @param liveness the metadata servers that are running; used to choose and validate voters
/// @param defaultRole the role of `everybody`
public record CreateNamespace(
    Caller caller,
    String name,
    String owner,
    String group,
    int mode,
    int blockBytes,
    int chunkBytes,
    WrappedKey wrappedKey,
    NamespaceSettings settings,
    boolean dedicatedGroup,
    VoterLiveness liveness,
    NamespaceRole defaultRole)
    implements ClientCommand {

  private static final int CHUNK_BYTES_DEFAULT = 16 << 20;

  @Override
  public CommandProperties properties() {
    SpaceUse space = dedicatedGroup ? SpaceUse.ADDS_GROUP : SpaceUse.USES;
    return new CommandProperties(Effect.ADMINISTRATION, space, WritingSession.NONE);
  }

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
    SettingsChange change = SettingsChange.of(state, settings, liveness);
    Namespace.Policy policy = basePolicy(state);
    SiteReplicas sites = settings.get(NamespaceSetting.SITES);
    if (!sites.isUnconstrained()) {
      SiteRules.requireMigrationComplete(state, sites);
    }
    SiteRules.requireNodes(state, sites, "replica");
    int id = (int) state.next(Counter.Kind.NAMESPACE, 0);
    int dataGroup =
        dedicatedGroup
            ? MetadataGroups.create(state, liveness)
            : 1 + (id - 1) % cluster.dataGroups();
    int bits =
        mode == 0 && !Privacy.isRecorded(state)
            ? Namespace.DEFAULT_MODE
            : mode & Permissions.MAX_MODE;
    Namespace namespace =
        new Namespace(id, name, uid, gid, bits, dataGroup, policy, wrappedKey.bytes(), 1)
            .withRoles(GrantRole.withDefaultRole(Roles.OPEN, defaultRole));
    change.apply(namespace, impliedDefaults(state, policy), policy);
    ReplicatedGroups.reopenRequired(state);
    MapVersions.bump(state);
    return Outcome.done((long) id);
  }

  /// Returns the defaults that depend on other settings or on the cluster.
  private NamespaceSettings impliedDefaults(Overlay state, Namespace.Policy policy) {
    NamespaceSettings defaults =
        NamespaceSettings.of(NamespaceSetting.REPLICAS, policy.replicas())
            .with(NamespaceSetting.AUTO_REPLICAS, state.hasFormat(FormatLevel.RELEASE_0_2))
            .with(NamespaceSetting.MIN_REPLICAS, policy.minReplicas());
    return settings.get(NamespaceSetting.SITES).isUnconstrained()
        ? defaults
        : defaults.with(NamespaceSetting.INLINE_THRESHOLD, 0);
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

  /// Validates the replica counts and the sizes, and fills in their defaults.
  private Namespace.Policy basePolicy(Overlay state) throws RejectedException {
    int replicas = replicas(state);
    int minReplicas =
        settings
            .find(NamespaceSetting.MIN_REPLICAS)
            .orElse(Math.min(NamespaceSetting.MIN_REPLICAS.defaultValue(), replicas));
    int block = blockBytes == 0 ? BlockLayout.DEFAULT_BLOCK_BYTES : blockBytes;
    int chunk = chunkBytes == 0 ? CHUNK_BYTES_DEFAULT : chunkBytes;
    if (replicas > NamespaceSetting.MAX_REPLICAS || minReplicas > replicas) {
      throw invalidPolicy(
          "replicas must be between 1 and "
              + NamespaceSetting.MAX_REPLICAS
              + ", and min-replicas between 1 and replicas");
    }
    if (block < BlockLayout.MIN_BLOCK_BYTES
        || block > BlockLayout.MAX_BLOCK_BYTES
        || Integer.bitCount(block) != 1) {
      throw invalidPolicy("the block size must be a power of two between 4 KiB and 1 MiB");
    }
    if (chunk < block || chunk > BlockLayout.MAX_CHUNK_BYTES || chunk % block != 0) {
      throw invalidPolicy("the chunk size must be a multiple of the block size and at most 64 MiB");
    }
    return new Namespace.Policy(replicas, minReplicas, block, chunk);
  }

  private int replicas(Overlay state) throws RejectedException {
    SiteReplicas sites = settings.get(NamespaceSetting.SITES);
    if (sites.isUnconstrained()) {
      return unconstrainedReplicas(state);
    }
    int implied = sites.replicaSites().size();
    int requested = settings.find(NamespaceSetting.REPLICAS).orElse(implied);
    if (requested != implied) {
      throw invalidPolicy(
          "the site constraint specifies " + implied + " replicas in total, not " + requested);
    }
    return implied;
  }

  /// Nodes that are down count, so that an outage does not weaken a new namespace. A cluster
  /// without storage nodes is still being installed, and accepts any count.
  private int unconstrainedReplicas(Overlay state) throws RejectedException {
    long nodes = state.clusterMap().nodes().stream().filter(Node::acceptsData).count();
    int replicas =
        settings
            .find(NamespaceSetting.REPLICAS)
            .orElse(
                Math.max(
                    settings.find(NamespaceSetting.MIN_REPLICAS).orElse(1),
                    Math.clamp(nodes, 1, NamespaceSetting.REPLICAS.defaultValue())));
    if (nodes > 0 && replicas > nodes) {
      throw invalid(
          ("%d replicas need %d storage nodes, but the cluster has %d; add nodes first, or leave"
                  + " the count unset so that it grows with the cluster")
              .formatted(replicas, replicas, nodes));
    }
    return replicas;
  }

  private static RejectedException invalidPolicy(String rule) {
    return invalid("Invalid storage policy: " + rule);
  }
}
