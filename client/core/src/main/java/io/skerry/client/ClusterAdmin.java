package io.skerry.client;

import io.skerry.client.metadata.AdminCalls;
import io.skerry.client.metadata.BackupCalls;
import io.skerry.client.metadata.KeyCalls;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteCopies;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Administration: reading is open to every user, changing needs the role admin.
public final class ClusterAdmin {
  private final AdminCalls calls;
  private final BackupCalls backupCalls;
  private final Backups backups;
  private final Keys keys;

  ClusterAdmin(AdminCalls calls, BackupCalls backupCalls, KeyCalls keyCalls) {
    this.calls = calls;
    this.backupCalls = backupCalls;
    this.backups = new Backups(backupCalls);
    this.keys = new Keys(keyCalls);
  }

  /// Backups of the metadata; for administrators.
  public Backups backups() {
    return backups;
  }

  /// The keys that protect the keys of files; for administrators.
  public Keys keys() {
    return keys;
  }

  /// Has all metadata examined while the cluster goes on: every name must lead somewhere,
  /// everything must be counted right, and nothing left over. For administrators. When the leader
  /// changes it begins anew, twice at most; only findings beyond the first 100,000 are told again.
  ///
  /// @param found told of each finding at once
  /// @return rows that were looked at
  public long examine(Consumer<CheckFinding> found) throws SkerryException {
    return backupCalls.check(found);
  }

  /// Names the files of which something cannot be read: it lies only on storage nodes that are
  /// down, or no good copy is known. By what the metadata says; nothing is read. For
  /// administrators. Outlives a leader as {@link #examine} does.
  ///
  /// @param without storage nodes that count as down, too: their names, or `site/SITE`
  /// @param found told at once, for each name of such a file
  /// @return rows that were looked at
  public long examineContents(List<String> without, Consumer<CheckFinding> found)
      throws SkerryException {
    return backupCalls.checkContents(without, found);
  }

  /// Nodes, Raft groups and placement groups.
  public ClusterDescription describe() throws SkerryException {
    return calls.describe();
  }

  /// What is wrong now, if anything.
  public HealthReport health() throws SkerryException {
    return calls.health();
  }

  public NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException {
    return calls.policies().createNamespace(spec);
  }

  /// Has the metadata of a namespace led at a site: who changes something there waits for no long
  /// line. Where other namespaces of the same metadata group want another site the most wanted one
  /// wins; while no server there can lead, others do.
  ///
  /// @param site of a metadata server; empty: any
  public NamespaceStatus setHomeSite(String namespace, String site) throws SkerryException {
    return calls.policies().setHomeSite(namespace, site);
  }

  /// Raises the replica count of namespaces that have no site constraint. Existing data is copied
  /// in the background; [#health] reports the progress.
  ///
  /// @param namespaces must include all namespaces that have the same replica count, because they
  ///   share placement groups
  /// @param replicas the new count, 1 to 9
  /// @param minReplicas replicas that must be durable before a write is acknowledged; 0 keeps the
  ///   current value, but raises it to 2 if there are several replicas
  /// @return the new settings of the first namespace
  /// @throws SkerryException INVALID_ARGUMENT if the count is below the current one or above the
  ///   number of running storage nodes, or if a namespace is missing from the list
  public NamespaceStatus raiseReplicas(List<String> namespaces, int replicas, int minReplicas)
      throws SkerryException {
    return calls.policies().raiseReplicas(namespaces, replicas, minReplicas);
  }

  /// Binds contents to other sites, or to other numbers of copies there. Returns at once, with the
  /// first namespace; [#health] shows how far they have moved.
  ///
  /// @param namespaces all that are bound to the same sites now
  /// @param minCopies that a write waits for; 0: as before
  public NamespaceStatus setSites(List<String> namespaces, SiteCopies sites, int minCopies)
      throws SkerryException {
    return calls.policies().setSites(namespaces, sites, minCopies);
  }

  /// Says which metadata servers vote in the group of a namespace, and so of all that share it; the
  /// others follow as learners. Returns at once; [#describe] shows how far it is.
  ///
  /// @param voters names of 3 to 9 that are up; none: those that vote in the cluster
  public NamespaceStatus setVoters(String namespace, List<String> voters) throws SkerryException {
    return calls.policies().setVoters(namespace, voters);
  }

  /// Says which files the metadata service keeps itself from now on. What is there stays where it
  /// is, and can be read whatever is said here.
  ///
  /// @param bytes of the largest, at most 65,536; 0: storage nodes take everything
  public NamespaceStatus setInline(String namespace, int bytes) throws SkerryException {
    return calls.policies().setInline(namespace, bytes);
  }

  /// Says how clients compress what they write to a namespace from now on. What is there stays as
  /// it is, and can be read whatever is said here.
  public NamespaceStatus setCompression(String namespace, Compression compression)
      throws SkerryException {
    return calls.policies().setCompression(namespace, compression);
  }

  /// Has contents that are not new any more cut into fragments, which take less room than copies
  /// and outlive as many losses. It takes a storage node for each fragment; until there are enough,
  /// contents stay in copies. What lies in fragments already stays so until [#startRecoding].
  ///
  /// @param age that contents must have
  public NamespaceStatus setCoding(String namespace, Coding coding, Duration age)
      throws SkerryException {
    return calls.policies().setCoding(namespace, Optional.of(coding), age.toSeconds());
  }

  /// Has all contents that are still in copies stay so.
  public NamespaceStatus keepCopies(String namespace) throws SkerryException {
    return calls.policies().setCoding(namespace, Optional.empty(), 0);
  }

  /// Has workers write anew what lies in fragments of another coding than the namespace has now. It
  /// ends by itself; [NamespaceStatus#recodingBytes] says what is left. Files stay as they are and
  /// in use, but clones share those contents no more.
  ///
  /// @return bytes that this concerns at most; 0: there is nothing to do
  /// @throws SkerryException NOT_SUPPORTED below format level 8
  public long startRecoding(String namespace) throws SkerryException {
    return calls.policies().startRecoding(namespace);
  }

  /// Leaves the rest as it is.
  ///
  /// @return bytes that were left at the last count; 0: it was not under way
  public long stopRecoding(String namespace) throws SkerryException {
    return calls.policies().stopRecoding(namespace);
  }

  /// Limits what a namespace may hold. What is there stays, even if it is more. What was deleted
  /// counts until it is purged, some seconds for large trees.
  ///
  /// @param bytes content of all files, each byte counted once, holes not; 0: no limit
  /// @param inodes files, directories and other things; 0: no limit
  public NamespaceStatus setQuota(String namespace, long bytes, long inodes)
      throws SkerryException {
    return calls.policies().setQuota(namespace, bytes, inodes);
  }

  /// Says how long what is removed from a namespace can be brought back: {@link FileSystem#trash}.
  /// It holds for what is in the trash already, too.
  ///
  /// @param time in whole seconds; zero: what is removed is gone
  public NamespaceStatus setTrash(String namespace, Duration time) throws SkerryException {
    return calls.policies().setTrash(namespace, time.toSeconds());
  }

  /// Gives a role in a namespace instead of the one before; its owners may, too. Of the roles that
  /// fit somebody the highest counts, and at first everybody is a writer. What is taken away is
  /// gone everywhere within a minute, for files that are open, too; locks stay until their session
  /// ends.
  ///
  /// @param grantee `everybody`, `user:NAME` or `group:NAME`
  public NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    return calls.policies().grantRole(namespace, grantee, role);
  }

  public List<NamespaceStatus> namespaces() throws SkerryException {
    return calls.policies().namespaces();
  }

  /// Refuses, within a minute, all certificates and join tokens that a user was given until now.
  /// The user and all files stay; a new token lets the person join again. Nobody revokes his own.
  public UserAccount revokeUser(String name) throws SkerryException {
    return calls.revokeUser(name);
  }

  /// @param uid 0 takes the next free one
  /// @param groups beside the primary one
  public UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException {
    return calls.createUser(name, uid, groups);
  }

  /// Says for whom a user may make calls on files, as the mount of a machine with many users does,
  /// at once and instead of what was allowed before. Never for uid 0.
  ///
  /// @param ranges none takes the right away
  public UserAccount setActing(String name, List<IdRange> ranges) throws SkerryException {
    return calls.setActing(name, ranges);
  }

  /// Says which groups a user is in beside the primary one, instead of those before. It counts
  /// everywhere within a minute; the user need not join or connect again. What he has open for
  /// writing, and his locks, stay his until he closes them or is revoked.
  public UserAccount setUserGroups(String name, List<String> groups) throws SkerryException {
    return calls.setUserGroups(name, groups);
  }

  public List<UserAccount> users() throws SkerryException {
    return calls.users();
  }

  /// @param gid 0 takes the next free one
  public UserGroup createGroup(String name, int gid) throws SkerryException {
    return calls.createGroup(name, gid);
  }

  public List<UserGroup> groups() throws SkerryException {
    return calls.groups();
  }

  /// The text with which somebody joins once, see {@link JoinClient}.
  ///
  /// @param role storage, worker, user or admin
  /// @param name of the node or user
  /// @param validFor zero takes the cluster's default of an hour
  public String createToken(String role, String name, String site, String rack, Duration validFor)
      throws SkerryException {
    return calls.createToken(role, name, site, rack, Math.toIntExact(validFor.toSeconds()));
  }

  /// Makes a token by which a program acts for a user until it ends, from any machine, see {@link
  /// TokenLogin}.
  ///
  /// @param user empty: the caller; only an administrator names others
  /// @param note what it is for
  /// @param validFor at most 30 days
  public NewAccessToken createAccessToken(String user, String note, Duration validFor)
      throws SkerryException {
    return createAccessToken(user, note, validFor, TokenScope.FULL);
  }

  /// The same for less than the user may do himself.
  public NewAccessToken createAccessToken(
      String user, String note, Duration validFor, TokenScope scope) throws SkerryException {
    return calls.createAccessToken(user, note, Math.toIntExact(validFor.toSeconds()), scope);
  }

  /// @param user empty: the caller
  public List<AccessTokenStatus> accessTokens(String user) throws SkerryException {
    return calls.accessTokens(user);
  }

  /// Shuts out, within a minute, every program that acts by this token.
  ///
  /// @param user whose token it is; empty: the caller
  public void revokeAccessToken(String user, String id) throws SkerryException {
    calls.revokeAccessToken(user, id);
  }

  /// Moves what a storage node holds to others; it serves until that is done.
  ///
  /// @return placement groups that it is still a member of
  public int drainNode(String name) throws SkerryException {
    return calls.drainNode(name);
  }

  /// Lets a storage node be away for work on its machine: its copies are not made elsewhere for so
  /// long, whatever silence usually means. Refused if a chunk would miss more than the copy that
  /// this node has.
  ///
  /// @param away a minute to 7 days, from now on
  public void maintainNode(String name, Duration away) throws SkerryException {
    calls.maintainNode(name, away);
  }

  /// Lets a metadata server vote, or follow without a vote as a learner: it answers clients at its
  /// site, and nobody waits for it. Refused if too few would be left to vote.
  public void setNodeVote(String name, boolean votes) throws SkerryException {
    calls.setNodeVote(name, votes);
  }

  /// What the cluster does by itself.
  public List<BackgroundJob> jobs() throws SkerryException {
    return calls.jobs();
  }

  /// Stops a background job for a while; it goes on by itself.
  ///
  /// @param pause from now on, at most 7 days; zero: it goes on at once
  public void pauseJob(String name, Duration pause) throws SkerryException {
    calls.pauseJob(name, pause);
  }

  /// Refuses every certificate that a storage node or worker was given until now. What it holds
  /// stays its own: it comes back when it joins again with a new token. A server of any role that
  /// has never reported loses its join tokens, and is removed if it has used one. A metadata server
  /// that has reported loses its unused tokens only.
  public NodeRevocation revokeNode(String name) throws SkerryException {
    return calls.revokeNode(name);
  }

  /// Takes a drain or maintenance back.
  public void resumeNode(String name) throws SkerryException {
    calls.resumeNode(name);
  }

  /// Takes a storage node out of the cluster for good, if nobody needs what it holds.
  ///
  /// @param lost it is down and will not come back; refused if a chunk has its last copy there
  public void removeNode(String name, boolean lost) throws SkerryException {
    calls.removeNode(name, lost);
  }

  /// Whom the cluster takes the caller for.
  public UserAccount whoAmI() throws SkerryException {
    return calls.whoAmI();
  }

  /// The format levels of the cluster and its servers.
  public UpgradeStatus upgrade() throws SkerryException {
    return calls.upgrade();
  }

  /// Raises the cluster to the newest format level, for good: older versions are kept out. Refused
  /// with `NOT_PERMITTED` unless every server answers and supports it.
  public UpgradeStatus finalizeUpgrade() throws SkerryException {
    return calls.finalizeUpgrade();
  }
}
