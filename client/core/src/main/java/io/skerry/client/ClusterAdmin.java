package io.skerry.client;

import io.skerry.client.metadata.AdminCalls;
import io.skerry.client.metadata.BackupCalls;
import io.skerry.client.metadata.KeyCalls;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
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

  /// Changes settings of a namespace atomically: either all of them change or none. Data movement
  /// and voter changes continue in the background; see [#health] and [#describe]. Thread-safe.
  ///
  /// @param name the namespace, without a leading slash
  /// @param update the settings to change
  /// @return the namespace with its new settings
  /// @throws SkerryException NOT_FOUND if the namespace does not exist; INVALID_ARGUMENT if a value
  ///   is out of range or conflicts with another setting; NOT_PERMITTED if a named voter is down
  public NamespaceStatus updateNamespace(String name, NamespaceUpdate update)
      throws SkerryException {
    return updateNamespace(List.of(name), update);
  }

  /// Like [#updateNamespace(String, NamespaceUpdate)], for several namespaces in one transaction.
  /// Namespaces that share placement groups must change their replica count or sites together.
  ///
  /// @return the first namespace; the settings of the others may take effect slightly later
  public NamespaceStatus updateNamespace(List<String> names, NamespaceUpdate update)
      throws SkerryException {
    return calls.policies().updateNamespace(names, update);
  }

  /// Has workers write anew what lies in fragments of another coding than the namespace has now. It
  /// ends by itself; [NamespaceStatus#recodingBytes] says what is left. Files stay as they are and
  /// in use, but clones share those contents no more.
  ///
  /// @return bytes that this concerns at most; 0: there is nothing to do
  public long startRecoding(String namespace) throws SkerryException {
    return calls.policies().startRecoding(namespace);
  }

  /// Leaves the rest as it is.
  ///
  /// @return bytes that were left at the last count; 0: it was not under way
  public long stopRecoding(String namespace) throws SkerryException {
    return calls.policies().stopRecoding(namespace);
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
