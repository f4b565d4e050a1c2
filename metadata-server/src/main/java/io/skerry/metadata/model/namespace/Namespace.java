package io.skerry.metadata.model.namespace;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.VersionPolicy;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A file tree with its own root, owner and policy. Written by the root group and imported by the
/// data group that stores the tree.
///
/// @param uid owner of the root directory
/// @param mode initial permission bits of the root directory
/// @param group the metadata group that stores the tree; never changes
/// @param wrappedKey the namespace key, wrapped by the master key; empty if destroyed
/// @param keyVersion increases with each rotation; older versions are `RetiredKey` rows
/// @param trashSeconds how long deleted files can be restored; 0 disables the trash
/// @param leaderSite preferred site for the metadata group's leader; empty for no preference
/// @param roles access roles of users and user groups
/// @param history the snapshot schedule and history limits
/// @param versions the retention of file versions
/// @param tiering empty if chunks are not copied to an external store
/// @param cacheSites sites outside the site constraint that may cache the data
/// @param replicaSchedule the snapshots that this cluster takes itself while the namespace is a
///   mirror replica; empty if no link has changed `history`, which then applies
/// @param formerPolicies what earlier policies may have left behind
/// @param autoReplicas whether the replica count rises as storage nodes join
@SuppressWarnings("ArrayRecordComponent") // never mutated; compared by content
@RecordBuilder
public record Namespace(
    int id,
    String name,
    int uid,
    int gid,
    int mode,
    int group,
    Policy policy,
    byte[] wrappedKey,
    int keyVersion,
    Quota quota,
    long trashSeconds,
    String leaderSite,
    Roles roles,
    HistoryPolicy history,
    VersionPolicy versions,
    Optional<Tiering> tiering,
    List<String> cacheSites,
    Optional<HistoryPolicy> replicaSchedule,
    FormerPolicies formerPolicies,
    RateLimits rates,
    boolean autoReplicas)
    implements Row, NamespaceBuilder.With {
  public static final int DEFAULT_MODE = 0755;

  public Namespace {
    cacheSites = List.copyOf(cacheSites);
  }

  /// Creates a namespace without a quota or trash.
  public Namespace(
      int id,
      String name,
      int uid,
      int gid,
      int mode,
      int group,
      Policy policy,
      byte[] wrappedKey,
      int keyVersion) {
    this(
        id,
        name,
        uid,
        gid,
        mode,
        group,
        policy,
        wrappedKey,
        keyVersion,
        Quota.NONE,
        0,
        "",
        Roles.OPEN,
        HistoryPolicy.NONE,
        VersionPolicy.DISABLED,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        FormerPolicies.NONE,
        RateLimits.NONE,
        /* autoReplicas= */ false);
  }

  /// The earlier policies under which some of the data may still be stored (ADR 0060).
  ///
  /// @param pendingChange the map version of the last change of replicas or sites, until its
  ///   relocation has finished; otherwise 0
  /// @param fewestReplicas the lowest replica count since the last relocation finished; 0 if no
  ///   change is pending
  /// @param schemes erasure schemes that were replaced or disabled
  public record FormerPolicies(
      long pendingChange, int fewestReplicas, List<ErasureScheme> schemes) {
    public static final FormerPolicies NONE = new FormerPolicies(0, 0, List.of());

    public FormerPolicies {
      schemes = schemes.stream().distinct().toList();
    }
  }

  /// Returns whether a change of replicas or sites has not finished.
  public boolean isRelocating() {
    return formerPolicies.pendingChange() != 0;
  }

  /// Records that the current replicas or sites are about to change, or that the change has
  /// finished.
  ///
  /// @param mapVersion 0 when it has finished
  public Namespace withPendingChange(long mapVersion) {
    int fewest =
        isRelocating()
            ? Math.min(formerPolicies.fewestReplicas(), policy.replicas())
            : policy.replicas();
    return withFormerPolicies(
        new FormerPolicies(mapVersion, mapVersion == 0 ? 0 : fewest, formerPolicies.schemes()));
  }

  public Namespace withFormerScheme(ErasureScheme scheme) {
    return withFormerPolicies(
        new FormerPolicies(
            formerPolicies.pendingChange(),
            formerPolicies.fewestReplicas(),
            Stream.concat(formerPolicies.schemes().stream(), Stream.of(scheme)).toList()));
  }

  /// Returns whether the storage nodes of a site may serve and cache chunks that they do not store.
  public boolean permitsCacheAt(String site) {
    return policy.sites().allows(site) || cacheSites.contains(site);
  }

  /// The storage policy for file data.
  ///
  /// @param replicas number of members per placement group
  /// @param minReplicas number of receipts that a commit requires
  /// @param blockBytes plaintext size of a block
  /// @param chunkBytes plaintext size of a full chunk
  /// @param inlineBytes maximum size of a file stored inline in the metadata group; 0 disables
  ///   inlining
  /// @param compression the compression that clients use for new data
  /// @param erasureRule erasure coding for old chunks; empty if they stay replicated
  /// @param sites site constraint for replicas
  /// @param asyncSites sites of the constraint that writes neither send to nor wait for; sorted
  /// @param minSites number of sites whose receipts a commit requires, while that many are up
  @RecordBuilder
  public record Policy(
      int replicas,
      int minReplicas,
      int blockBytes,
      int chunkBytes,
      int inlineBytes,
      Compression compression,
      Optional<ErasureRule> erasureRule,
      SiteReplicas sites,
      List<String> asyncSites,
      int minSites)
      implements NamespacePolicyBuilder.With {
    public Policy {
      asyncSites = asyncSites.stream().distinct().sorted().toList();
    }

    /// Creates a policy without inlining, compression, erasure coding or a site constraint.
    public Policy(int replicas, int minReplicas, int blockBytes, int chunkBytes) {
      this(
          replicas,
          minReplicas,
          blockBytes,
          chunkBytes,
          0,
          Compression.NONE,
          Optional.empty(),
          SiteReplicas.ANYWHERE,
          List.of(),
          1);
    }

    /// Returns whether the node receives its replicas in the background instead of from writers.
    public boolean isAsync(Node node) {
      return asyncSites.contains(node.location().site());
    }

    Policy withSites(SiteReplicas constraint, int quorum) {
      return with()
          .replicas(constraint.replicaSites().size())
          .minReplicas(quorum)
          .sites(constraint)
          .build();
    }

    Policy withReplicas(int count, int quorum) {
      return with().replicas(count).minReplicas(quorum).build();
    }
  }

  /// When and how chunks are erasure-coded.
  ///
  /// @param afterSeconds minimum age of a chunk
  public record ErasureRule(ErasureScheme scheme, long afterSeconds) {}

  /// The external store that chunks are copied to.
  ///
  /// @param keepLocal age at which chunks lose their replicas and shards; empty if they never do
  public record Tiering(int store, String storeName, Optional<Duration> keepLocal) {}

  /// Usage limits, where 0 means unlimited.
  ///
  /// @param bytes logical data size, excluding holes
  /// @param inodes inodes of all types
  public record Quota(long bytes, long inodes) {
    public static final Quota NONE = new Quota(0, 0);
  }

  /// Limits for all clients together, where 0 means unlimited. Mirror links do not carry them.
  ///
  /// @param operations file operations per second
  /// @param bandwidth plaintext bytes per second, read from or written to storage nodes
  public record RateLimits(long operations, long bandwidth) {
    public static final RateLimits NONE = new RateLimits(0, 0);
  }

  /// Returns the mode with which the root is created. A stored mode of 0 means that nobody chose
  /// one.
  public int rootMode() {
    return mode == 0 ? DEFAULT_MODE : mode;
  }

  public Namespace withKey(byte[] wrapped, int version) {
    return with().wrappedKey(wrapped).keyVersion(version).build();
  }

  /// Returns whether the key was destroyed, after which no data can be read or written.
  public boolean isErased() {
    return wrappedKey.length == 0;
  }

  public Namespace withReplicaSchedule(HistoryPolicy changed) {
    return with().replicaSchedule(Optional.of(changed)).build();
  }

  public Namespace withOwner(int changedUid, int changedGid) {
    return with().uid(changedUid).gid(changedGid).build();
  }

  public Namespace withInlineBytes(int changed) {
    return withPolicy(policy.withInlineBytes(changed));
  }

  public Namespace withCompression(Compression changed) {
    return withPolicy(policy.withCompression(changed));
  }

  public Namespace withErasureRule(Optional<ErasureRule> changed) {
    return withPolicy(policy.withErasureRule(changed));
  }

  /// Returns a copy with another site constraint, which also determines the replica count.
  public Namespace withSites(SiteReplicas constraint, int minReplicas) {
    return withPolicy(policy.withSites(constraint, minReplicas));
  }

  public Namespace withMinSites(int changed) {
    return withPolicy(policy.withMinSites(changed));
  }

  public Namespace withAsyncSites(List<String> changed) {
    return withPolicy(policy.withAsyncSites(changed));
  }

  /// Returns a copy with another replica count and write quorum.
  public Namespace withReplicas(int count, int quorum) {
    return withPolicy(policy.withReplicas(count, quorum));
  }

  public static RowKey<Namespace> key(int id) {
    return new KeyBytes().int32(id).key(Table.NAMESPACE);
  }

  public static RowRange<Namespace> all() {
    return RowRange.all(Table.NAMESPACE);
  }

  @Override
  public RowKey<Namespace> key() {
    return key(id);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Namespace n
        && id == n.id
        && name.equals(n.name)
        && uid == n.uid
        && gid == n.gid
        && mode == n.mode
        && group == n.group
        && policy.equals(n.policy)
        && keyVersion == n.keyVersion
        && quota.equals(n.quota)
        && trashSeconds == n.trashSeconds
        && leaderSite.equals(n.leaderSite)
        && roles.equals(n.roles)
        && history.equals(n.history)
        && versions.equals(n.versions)
        && tiering.equals(n.tiering)
        && cacheSites.equals(n.cacheSites)
        && replicaSchedule.equals(n.replicaSchedule)
        && formerPolicies.equals(n.formerPolicies)
        && rates.equals(n.rates)
        && autoReplicas == n.autoReplicas
        && Arrays.equals(wrappedKey, n.wrappedKey);
  }

  @Override
  public int hashCode() {
    return id;
  }

  @Override
  public String toString() {
    return "Namespace[" + id + " " + name + "]";
  }
}
