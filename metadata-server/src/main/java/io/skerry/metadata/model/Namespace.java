package io.skerry.metadata.model;

import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.Arrays;
import java.util.Optional;

/// A file tree with its own root, owner and policy. Written by group 0, copied into the group that
/// holds it.
///
/// @param uid owner of the root directory
/// @param mode permission bits of the root directory at creation
/// @param group metadata group that holds the tree, for ever
/// @param wrappedKey namespace key, wrapped by the cluster's master key; empty: destroyed
/// @param keyVersion counts its rotations; former versions are rows of their own
/// @param quota what it may hold
/// @param trashSeconds how long what is removed can be brought back; 0: not at all
/// @param homeSite where the leader of its group shall stand; empty: anywhere
/// @param roles who may enter, and change something
@SuppressWarnings("ArrayRecordComponent") // handed over, not changed; compared by content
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
    String homeSite,
    Roles roles)
    implements Row {

  /// One without quota and trash.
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
        Roles.OPEN);
  }

  /// How the bytes are kept.
  ///
  /// @param replicas members of a placement group
  /// @param minReplicas receipts that a commit needs
  /// @param blockBytes plaintext bytes of a block
  /// @param chunkBytes plaintext bytes of a full chunk
  /// @param inlineBytes size up to which the metadata group keeps a file's bytes itself; 0: never
  /// @param compression that clients shall use for what they write
  /// @param coding of chunks that are not new any more; empty: they stay in copies
  /// @param sites where the copies lie
  public record Policy(
      int replicas,
      int minReplicas,
      int blockBytes,
      int chunkBytes,
      int inlineBytes,
      Compression compression,
      Optional<CodingRule> coding,
      SiteReplicas sites) {
    /// One by which all bytes go to storage nodes as they are.
    public Policy(int replicas, int minReplicas, int blockBytes, int chunkBytes) {
      this(
          replicas,
          minReplicas,
          blockBytes,
          chunkBytes,
          0,
          Compression.NONE,
          Optional.empty(),
          SiteReplicas.ANYWHERE);
    }

    Policy withSites(SiteReplicas bound, int awaited) {
      return new Policy(
          bound.ofReplicas().size(),
          awaited,
          blockBytes,
          chunkBytes,
          inlineBytes,
          compression,
          coding,
          bound);
    }

    Policy withReplicas(int count, int quorum) {
      return new Policy(
          count, quorum, blockBytes, chunkBytes, inlineBytes, compression, coding, sites);
    }

    Policy withInlineBytes(int changed) {
      return new Policy(
          replicas, minReplicas, blockBytes, chunkBytes, changed, compression, coding, sites);
    }

    Policy withCompression(Compression changed) {
      return new Policy(
          replicas, minReplicas, blockBytes, chunkBytes, inlineBytes, changed, coding, sites);
    }

    Policy withCoding(Optional<CodingRule> changed) {
      return new Policy(
          replicas, minReplicas, blockBytes, chunkBytes, inlineBytes, compression, changed, sites);
    }
  }

  /// When chunks are cut into fragments, and how.
  ///
  /// @param afterSeconds age of a chunk
  public record CodingRule(ErasureScheme coding, long afterSeconds) {}

  /// Limits of what all files and directories together may take; 0 for none.
  ///
  /// @param bytes of content, each counted once, holes not
  /// @param inodes files, directories and everything else that has a name
  public record Quota(long bytes, long inodes) {
    public static final Quota NONE = new Quota(0, 0);
  }

  /// The same with other limits.
  public Namespace withQuota(Quota changed) {
    return with(policy, changed, trashSeconds);
  }

  /// The same with another time for which what is removed can be brought back.
  public Namespace withTrashSeconds(long changed) {
    return with(policy, quota, changed);
  }

  /// The same with another key.
  public Namespace withKey(byte[] wrapped, int version) {
    return new Namespace(
        id,
        name,
        uid,
        gid,
        mode,
        group,
        policy,
        wrapped,
        version,
        quota,
        trashSeconds,
        homeSite,
        roles);
  }

  /// Whether its key was destroyed: nothing in it can be read or written.
  public boolean erased() {
    return wrappedKey.length == 0;
  }

  private Namespace with(Policy how, Quota limits, long trash) {
    return new Namespace(
        id,
        name,
        uid,
        gid,
        mode,
        group,
        how,
        wrappedKey,
        keyVersion,
        limits,
        trash,
        homeSite,
        roles);
  }

  /// The same with its metadata led at another site.
  public Namespace withHomeSite(String changed) {
    return new Namespace(
        id,
        name,
        uid,
        gid,
        mode,
        group,
        policy,
        wrappedKey,
        keyVersion,
        quota,
        trashSeconds,
        changed,
        roles);
  }

  /// The same for other people.
  public Namespace withRoles(Roles changed) {
    return new Namespace(
        id,
        name,
        uid,
        gid,
        mode,
        group,
        policy,
        wrappedKey,
        keyVersion,
        quota,
        trashSeconds,
        homeSite,
        changed);
  }

  /// The same with other files kept by the metadata group.
  public Namespace withInlineBytes(int changed) {
    return with(policy.withInlineBytes(changed), quota, trashSeconds);
  }

  /// The same with new contents compressed in another way.
  public Namespace withCompression(Compression changed) {
    return with(policy.withCompression(changed), quota, trashSeconds);
  }

  /// The same with old contents kept in another way.
  public Namespace withCoding(Optional<CodingRule> changed) {
    return with(policy.withCoding(changed), quota, trashSeconds);
  }

  /// The same with as many copies as these sites have.
  public Namespace withSites(SiteReplicas bound, int minReplicas) {
    return with(policy.withSites(bound, minReplicas), quota, trashSeconds);
  }

  /// Returns a copy with another replica count and write quorum.
  public Namespace withReplicas(int count, int quorum) {
    return with(policy.withReplicas(count, quorum), quota, trashSeconds);
  }

  public static RowKey<Namespace> key(int id) {
    return new RowKey<>(Table.NAMESPACE, new KeyBytes().int32(id).done());
  }

  public static RowRange<Namespace> all() {
    return RowRange.all(Table.NAMESPACE, new byte[0]);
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
        && homeSite.equals(n.homeSite)
        && roles.equals(n.roles)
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
