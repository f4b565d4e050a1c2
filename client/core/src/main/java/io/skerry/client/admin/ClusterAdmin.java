package io.skerry.client.admin;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Administration: reading is open to every user, changing needs the role admin.
public interface ClusterAdmin {
  /// Backups of the metadata; for administrators.
  Backups backups();

  /// The keys that protect the keys of files; for administrators.
  Keys keys();

  /// Has all metadata examined while the cluster goes on: every name must lead somewhere,
  /// everything must be counted right, and nothing left over. For administrators. When the leader
  /// changes it begins anew, twice at most; only findings beyond the first 100,000 are told again.
  ///
  /// @param found told of each finding at once
  /// @return rows that were looked at
  long examine(Consumer<FsckFinding> found) throws SkerryException;

  /// Names the files of which something cannot be read: it lies only on storage nodes that are
  /// down, or no good copy is known. By what the metadata says; nothing is read. For
  /// administrators. Outlives a leader as {@link #examine} does.
  ///
  /// @param without storage nodes that count as down, too: their names, or `site/SITE`
  /// @param found told at once, for each name of such a file
  /// @return rows that were looked at
  long examineContents(List<String> without, Consumer<FsckFinding> found) throws SkerryException;

  /// Nodes, Raft groups and placement groups.
  ClusterDescription describe() throws SkerryException;

  /// What is wrong now, if anything.
  HealthReport health() throws SkerryException;

  NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException;

  /// Changes settings of a namespace atomically: either all of them change or none. Data movement
  /// and voter changes continue in the background; see [#health] and [#describe]. Thread-safe.
  ///
  /// @param name the namespace, without a leading slash
  /// @param update the settings to change
  /// @return the namespace with its new settings
  /// @throws SkerryException NOT_FOUND if the namespace does not exist; INVALID_ARGUMENT if a value
  ///   is out of range or conflicts with another setting; NOT_PERMITTED if a named voter is down
  default NamespaceStatus updateNamespace(String name, NamespaceUpdate update)
      throws SkerryException {
    return updateNamespace(List.of(name), update);
  }

  /// Like [#updateNamespace(String, NamespaceUpdate)], for several namespaces in one transaction.
  /// Namespaces that share placement groups must change their replica count or sites together.
  ///
  /// @return the first namespace; the settings of the others may take effect slightly later
  NamespaceStatus updateNamespace(List<String> names, NamespaceUpdate update)
      throws SkerryException;

  /// Has workers write anew what lies in fragments of another coding than the namespace has now. It
  /// ends by itself; [NamespaceStatus#recodingBytes] says what is left. Files stay as they are and
  /// in use, but clones share those contents no more.
  ///
  /// @return bytes that this concerns at most; 0: there is nothing to do
  long startTranscode(String namespace) throws SkerryException;

  /// Leaves the rest as it is.
  ///
  /// @return bytes that were left at the last count; 0: it was not under way
  long stopTranscode(String namespace) throws SkerryException;

  /// Gives a role in a namespace instead of the one before; its owners may, too. Of the roles that
  /// fit somebody the highest counts, and at first everybody is a writer. What is taken away is
  /// gone everywhere within a minute, for files that are open, too; locks stay until their session
  /// ends.
  ///
  /// @param grantee `everybody`, `user:NAME` or `group:NAME`
  NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException;

  List<NamespaceStatus> namespaces() throws SkerryException;

  /// Refuses, within a minute, all certificates and join tokens that a user was given until now.
  /// The user and all files stay; a new token lets the person join again. Nobody revokes his own.
  UserAccount revokeUser(String name) throws SkerryException;

  /// @param uid 0 takes the next free one
  /// @param groups beside the primary one
  UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException;

  /// Says for whom a user may make calls on files, as the mount of a machine with many users does,
  /// at once and instead of what was allowed before. Never for uid 0.
  ///
  /// @param ranges none takes the right away
  UserAccount setActing(String name, List<IdRange> ranges) throws SkerryException;

  /// Says which groups a user is in beside the primary one, instead of those before. It counts
  /// everywhere within a minute; the user need not join or connect again. What he has open for
  /// writing, and his locks, stay his until he closes them or is revoked.
  UserAccount setUserGroups(String name, List<String> groups) throws SkerryException;

  List<UserAccount> users() throws SkerryException;

  /// @param gid 0 takes the next free one
  UserGroup createGroup(String name, int gid) throws SkerryException;

  List<UserGroup> groups() throws SkerryException;

  /// The text with which somebody joins once, see `JoinClient`.
  ///
  /// @param role storage, worker, user or admin
  /// @param name of the node or user
  /// @param validFor zero takes the cluster's default of an hour
  String createToken(String role, String name, String site, String rack, Duration validFor)
      throws SkerryException;

  /// Makes a token by which a program acts for a user until it ends, from any machine, see
  /// `TokenLogin`.
  ///
  /// @param user empty: the caller; only an administrator names others
  /// @param note what it is for
  /// @param validFor at most 30 days
  default NewAccessToken createAccessToken(String user, String note, Duration validFor)
      throws SkerryException {
    return createAccessToken(user, note, validFor, TokenScope.FULL);
  }

  /// The same for less than the user may do himself.
  NewAccessToken createAccessToken(String user, String note, Duration validFor, TokenScope scope)
      throws SkerryException;

  /// @param user empty: the caller
  List<AccessTokenStatus> accessTokens(String user) throws SkerryException;

  /// Shuts out, within a minute, every program that acts by this token.
  ///
  /// @param user whose token it is; empty: the caller
  void revokeAccessToken(String user, String tokenId) throws SkerryException;

  /// Moves what a storage node holds to others; it serves until that is done.
  ///
  /// @return placement groups that it is still a member of
  int drainNode(String name) throws SkerryException;

  /// Lets a storage node be away for work on its machine: its copies are not made elsewhere for so
  /// long, whatever silence usually means. Refused if a chunk would miss more than the copy that
  /// this node has.
  ///
  /// @param away a minute to 7 days, from now on
  void maintainNode(String name, Duration away) throws SkerryException;

  /// Lets a metadata server vote, or follow without a vote as a learner: it answers clients at its
  /// site, and nobody waits for it. Refused if too few would be left to vote.
  void setNodeVote(String name, boolean votes) throws SkerryException;

  /// What the cluster does by itself.
  List<BackgroundJob> jobs() throws SkerryException;

  /// Stops a background job for a while; it goes on by itself.
  ///
  /// @param pause from now on, at most 7 days; zero: it goes on at once
  void pauseJob(String name, Duration pause) throws SkerryException;

  /// Refuses every certificate that a storage node or worker was given until now. What it holds
  /// stays its own: it comes back when it joins again with a new token. A server of any role that
  /// has never reported loses its join tokens, and is removed if it has used one. A metadata server
  /// that has reported loses its unused tokens only.
  NodeRevocation revokeNode(String name) throws SkerryException;

  /// Takes a drain or maintenance back.
  void resumeNode(String name) throws SkerryException;

  /// Takes a storage node out of the cluster for good, if nobody needs what it holds.
  ///
  /// @param lost it is down and will not come back; refused if a chunk has its last copy there
  void removeNode(String name, boolean lost) throws SkerryException;

  /// Whom the cluster takes the caller for.
  UserAccount whoAmI() throws SkerryException;

  /// The format levels of the cluster and its servers.
  UpgradeStatus upgrade() throws SkerryException;

  /// Raises the cluster to the newest format level, for good: older versions are kept out. Refused
  /// with `NOT_PERMITTED` unless every server answers and supports it.
  UpgradeStatus finalizeUpgrade() throws SkerryException;
}
