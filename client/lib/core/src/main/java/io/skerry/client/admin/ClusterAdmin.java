package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;
import static io.skerry.proto.annotation.Route.HOME;
import static io.skerry.proto.annotation.Route.NAMESPACE;
import static io.skerry.proto.annotation.Route.PART;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Cluster administration. Thread-safe. Unless stated otherwise, any user may query, and changes
/// require the admin role.
///
/// Methods throw a [SkerryException] with ROLE_REFUSED or NOT_PERMITTED if the caller lacks the
/// role, NOT_FOUND if a named object does not exist, INVALID_ARGUMENT if a value is out of range,
/// UNAVAILABLE if no leader responds in time, or OUTCOME_UNKNOWN if the result of a change cannot
/// be determined.
public interface ClusterAdmin {
  /// Returns the backup API.
  @Routed(PART)
  Backups backups();

  /// Returns the API for external stores.
  @Routed(PART)
  Stores stores();

  /// Returns the identity provider's administration.
  @Routed(PART)
  SignOn signOn();

  /// Returns the key management API.
  @Routed(PART)
  Keys keys();

  /// Returns the API for access tokens, devices and S3 keys.
  @Routed(PART)
  Credentials credentials();

  /// Searches the audit logs of all metadata servers. Requires the admin role.
  ///
  /// @param limit the number of records; exceeded only to include all that have the same time
  @Routed(CLUSTER)
  AuditPage searchAudit(AuditQuery query, int limit) throws SkerryException;

  /// Returns the API for connected clients and their load.
  @Routed(PART)
  Clients clients();

  /// Returns the record of sync jobs.
  @Routed(PART)
  SyncJobs syncJobs();

  /// Returns the operations on mirror links.
  @Routed(PART)
  Mirrors mirrors();

  /// Returns what this cluster and its mirror partners know about each other.
  @Routed(PART)
  Partners partners();

  /// Returns the operations that carry accounts and policy over mirror links.
  @Routed(PART)
  MirroredAccess mirroredAccess();

  /// Returns the operations that follow a rollback of the servers' disks.
  @Routed(PART)
  Rollbacks rollbacks();

  /// Checks all metadata online for dangling entries, wrong counts and orphaned rows. Requires the
  /// admin role. After a leader change the check restarts, at most twice; only findings beyond the
  /// first 100,000 may then be repeated.
  ///
  /// @param onFinding called on the calling thread as findings arrive
  /// @return the number of rows scanned
  @Routed(CLUSTER)
  long fsck(Consumer<FsckFinding> onFinding) throws SkerryException;

  /// Reports files with data that is only on nodes that are down or has no intact replica. Reads no
  /// data from storage nodes, but checks the objects in external stores that hold an only copy.
  /// Requires the admin role. Restarts like [#fsck].
  ///
  /// @param assumedDown additional storage nodes to treat as down: node names or `site/SITE`
  /// @param onFinding called for each path of an affected file
  /// @return the number of rows scanned
  @Routed(CLUSTER)
  long fsckData(List<String> assumedDown, Consumer<FsckFinding> onFinding) throws SkerryException;

  /// Returns the nodes, metadata groups and placement groups.
  @Routed(CLUSTER)
  ClusterDescription describe() throws SkerryException;

  /// Returns the current health status and problems.
  @Routed(CLUSTER)
  HealthReport health() throws SkerryException;

  /// Asks all metadata servers in parallel which groups have a quorum. Needs no leader. Returns as
  /// soon as all have one, and otherwise after observing the servers for 2.5 seconds.
  ///
  /// @param timeout how long to wait if no server is reachable; a server that accepts the
  ///   connection but is slow or starting gets the call timeout
  /// @throws SkerryException UNAUTHENTICATED if the certificate is rejected; an outage is no error
  @Routed(CLUSTER)
  QuorumReport quorum(Duration timeout) throws SkerryException;

  /// Creates a namespace. Fails with ALREADY_EXISTS if the name is in use.
  @Routed(CLUSTER)
  NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException;

  /// Changes settings of a namespace atomically: either all of them change or none. Data movement
  /// and voter changes continue in the background; see [#health] and [#describe]. Thread-safe.
  ///
  /// @param name the namespace, without a leading slash
  /// @param changes the settings to change
  /// @return the namespace with its new settings
  /// @throws SkerryException NOT_FOUND if the namespace does not exist; INVALID_ARGUMENT if a value
  ///   is out of range or conflicts with another setting; NOT_PERMITTED if a named voter is down
  default NamespaceStatus updateNamespace(String name, NamespaceSettings changes)
      throws SkerryException {
    return updateNamespace(List.of(name), changes);
  }

  /// Like [#updateNamespace(String, NamespaceSettings)], for several namespaces in one transaction.
  /// [NamespaceStatus#relocation] shows the progress after a change of replicas or sites.
  ///
  /// @return the first namespace; the settings of the others may take effect slightly later
  @Routed(NAMESPACE)
  NamespaceStatus updateNamespace(List<String> names, NamespaceSettings changes)
      throws SkerryException;

  /// Starts rewriting data whose erasure scheme differs from the namespace's current setting.
  /// Workers do this in the background; [NamespaceStatus#transcodeBytes] shows what remains. Files
  /// stay available, but clones stop sharing the rewritten data.
  ///
  /// @return an upper bound on the bytes to rewrite; 0 if there are none
  @Routed(CLUSTER)
  long startTranscode(String namespace) throws SkerryException;

  /// Stops transcoding and leaves the remaining data unchanged.
  ///
  /// @return the bytes remaining at the last count; 0 if no transcode was running
  @Routed(CLUSTER)
  long stopTranscode(String namespace) throws SkerryException;

  /// Sets a grantee's role in a namespace. Namespace owners may also call this. A user has the
  /// highest of all matching roles; by default `everybody` has none. Reduced access takes effect
  /// within a minute, even for open files, but locks remain until their session ends.
  ///
  /// @param grantee `everybody`, `user:NAME` or `group:NAME`
  @Routed(NAMESPACE)
  NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException;

  /// Reports what deleting a namespace would destroy. Requires the admin role.
  @Routed(CLUSTER)
  NamespaceContents inspectNamespace(String name) throws SkerryException;

  /// Irreversibly deletes a namespace with its keys and grants, and revokes the credentials that
  /// are restricted to it. The name is free on return. Space is freed in the background; see
  /// [#health].
  ///
  /// @param recursive whether to delete files, snapshots, versions and trash too
  /// @throws SkerryException DIRECTORY_NOT_EMPTY if it has any and `recursive` is false;
  ///   NOT_PERMITTED if it has a locked snapshot or a mirror link
  default void deleteNamespace(String name, boolean recursive) throws SkerryException {
    deleteNamespace(inspectNamespace(name), recursive);
  }

  /// Like [#deleteNamespace(String, boolean)], but never deletes a newer namespace of the same
  /// name. Succeeds if the inspected namespace is already deleted, so it is safe to repeat.
  @Routed(CLUSTER)
  void deleteNamespace(NamespaceContents inspected, boolean recursive) throws SkerryException;

  /// Lists the namespaces.
  @Routed(CLUSTER)
  List<NamespaceStatus> namespaces() throws SkerryException;

  /// Returns one element of [#namespaces].
  ///
  /// @param name the namespace, without a leading slash
  /// @throws SkerryException NOT_FOUND if the namespace does not exist
  default NamespaceStatus namespace(String name) throws SkerryException {
    return namespaces().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new SkerryException(
                ErrorCode.NOT_FOUND, "/" + name, "/" + name + ": no such namespace"));
  }

  /// Revokes all devices, tokens and S3 keys of a user, effective within a minute. The account and
  /// its files remain, and the user can join again with a new token. Callers cannot revoke
  /// themselves.
  @Routed(CLUSTER)
  UserAccount revokeUser(String name) throws SkerryException;

  /// Creates a user.
  ///
  /// @param uid the user ID; 0 assigns one that no account has had and no file mentions
  /// @param groups names of supplementary groups
  /// @throws SkerryException ALREADY_EXISTS if the user exists
  @Routed(CLUSTER)
  UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException;

  /// Sets the uids that a user may impersonate in file operations, as a multi-user mount does.
  /// Takes effect immediately. Uid 0 cannot be impersonated.
  ///
  /// @param ranges replaces the previous ranges; empty disables impersonation
  @Routed(CLUSTER)
  UserAccount setImpersonation(String name, List<IdRange> ranges) throws SkerryException;

  /// Replaces a user's supplementary groups. Takes effect within a minute, without reconnecting.
  /// Locks and files open for writing remain usable until they are closed or the user is revoked.
  @Routed(CLUSTER)
  UserAccount setUserGroups(String name, List<String> groups) throws SkerryException;

  /// Deletes a user with all credentials, sessions, grants and sync job reports, effective within a
  /// minute. The primary group is deleted too unless it has other members. Files keep the numeric
  /// uid, which is never assigned again automatically.
  ///
  /// @throws SkerryException NOT_PERMITTED if the user is the caller or a namespace's only owner
  @Routed(CLUSTER)
  void deleteUser(String name) throws SkerryException;

  /// Lists the users.
  @Routed(CLUSTER)
  List<UserAccount> users() throws SkerryException;

  /// Returns the user with this name, if there is one.
  default Optional<UserAccount> findUser(String name) throws SkerryException {
    return users().stream().filter(it -> it.name().equals(name)).findFirst();
  }

  /// Creates a user, the groups that do not exist, and a join token for the user's first device.
  ///
  /// @param ttl validity period of the token, at most 30 days
  /// @throws SkerryException ALREADY_EXISTS if the name is in use, even if its user has never
  ///   joined; see [#inviteDevice]
  default Invitation invite(String name, List<String> groups, Duration ttl) throws SkerryException {
    return invite(name, groups, "", ttl, TokenScope.FULL);
  }

  /// Like [#invite(String, List, Duration)], with the note and scope of [#createDeviceToken].
  default Invitation invite(
      String name, List<String> groups, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    return invite(new NewUser(name, 0, groups), note, ttl, scope);
  }

  /// Like [#invite(String, List, String, Duration, TokenScope)], with a choice of the uid.
  default Invitation invite(NewUser user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    return Invitation.ofNewUser(
        this, user, ttl, () -> createDeviceToken(Role.USER, user.name(), note, ttl, scope));
  }

  /// Like [#invite(String, List, Duration)], for a device or browser that gets this role.
  default Invitation invite(Role role, String name, List<String> groups, Duration ttl)
      throws SkerryException {
    return Invitation.ofNewUser(
        this,
        new NewUser(name, 0, groups),
        ttl,
        () -> createDeviceToken(role, name, "", ttl, TokenScope.FULL));
  }

  /// Invites a device or browser into the account of an existing user. The parameters are those of
  /// [#createDeviceToken].
  ///
  /// @throws SkerryException NOT_FOUND if the user does not exist
  default Invitation inviteDevice(
      Role role, String name, String note, Duration ttl, TokenScope scope) throws SkerryException {
    return Invitation.ofDevice(
        this, name, ttl, () -> createDeviceToken(role, name, note, ttl, scope));
  }

  /// Gives a user another uid, also in all files, ACLs, roles, trash and history. Files that have
  /// the new uid already become the user's. The user is suspended until the call has succeeded, so
  /// repeat it after a failure. It takes time in proportion to the files of the cluster.
  ///
  /// @throws SkerryException ALREADY_EXISTS if another user has the uid; NOT_PERMITTED for the
  ///   caller and the first administrator
  @Routed(CLUSTER)
  Reassigned setUid(String name, int uid) throws SkerryException;

  /// Gives a user the files, ACL entries, roles, shares, bucket names, trash and history of another
  /// person. ACL entries that exclude either of them remain. Not atomic, but safe to repeat after a
  /// failure. It takes time in proportion to the files of the cluster.
  ///
  /// @param from the name of a present or deleted user, or a decimal uid
  @Routed(CLUSTER)
  Reassigned transferFiles(String from, String to) throws SkerryException;

  /// Creates a user group.
  ///
  /// @param gid the group ID; 0 assigns one that no account has had and no file mentions
  /// @throws SkerryException ALREADY_EXISTS if the group exists
  @Routed(CLUSTER)
  UserGroup createGroup(String name, int gid) throws SkerryException;

  /// Deletes a user group that has no members; see [#deleteGroup(String, boolean)].
  default void deleteGroup(String name) throws SkerryException {
    deleteGroup(name, /* removeMembers= */ false);
  }

  /// Deletes a user group and its grants. Files keep the numeric gid, which is never assigned again
  /// automatically.
  ///
  /// @throws SkerryException NOT_PERMITTED if it is a primary group, if it has members and
  ///   `removeMembers` is false, or if a namespace would lose its last owner
  @Routed(CLUSTER)
  void deleteGroup(String name, boolean removeMembers) throws SkerryException;

  /// Returns the user group with this name, if there is one.
  default Optional<UserGroup> findGroup(String name) throws SkerryException {
    return groups().stream().filter(it -> it.name().equals(name)).findFirst();
  }

  /// Lists the user groups.
  @Routed(CLUSTER)
  List<UserGroup> groups() throws SkerryException;

  /// Creates a single-use join token for a user, a gateway or a new server; see `JoinClient`. A
  /// gateway needs no user account, and several may share a name.
  ///
  /// @param name name of the node, gateway or user
  /// @param site the node's site; may be empty
  /// @param rack the node's rack; may be empty
  /// @param ttl validity period; zero for the default of one hour
  /// @return the token, which is a secret
  /// @throws SkerryException ALREADY_EXISTS if the token is for a server and one has that name
  @Routed(CLUSTER)
  String createJoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException;

  /// Like [#createJoinToken], for the device of a user or for a gateway.
  ///
  /// @param note describes the device; empty for its host name
  /// @param scope restricts the device; must be full unless the role is `USER`
  @Routed(CLUSTER)
  String createDeviceToken(Role role, String name, String note, Duration ttl, TokenScope scope)
      throws SkerryException;

  /// Like [#createJoinToken], but also for an existing server that needs a new certificate. Any
  /// machine that redeems the token obtains that server's identity.
  @Routed(CLUSTER)
  String createRejoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException;

  /// Creates a token with which a program can authenticate as a user from any machine; see
  /// `TokenLogin`.
  ///
  /// @param user empty for the caller; only administrators may name another user
  /// @param note a description shown in listings
  /// @param ttl validity period, at most 30 days
  default NewAccessToken createAccessToken(String user, String note, Duration ttl)
      throws SkerryException {
    return createAccessToken(user, note, ttl, TokenScope.FULL);
  }

  /// Like [#createAccessToken(String, String, Duration)], but restricted to `scope`.
  @Routed(CLUSTER)
  NewAccessToken createAccessToken(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException;

  /// Starts moving a storage node's data to other nodes. The node keeps serving in the meantime.
  ///
  /// @return the number of placement groups that it still belongs to
  @Routed(CLUSTER)
  int drainNode(String name) throws SkerryException;

  /// Puts a storage node into maintenance, during which its data is not re-replicated even if it is
  /// down. Fails if a chunk on the node already lacks another replica.
  ///
  /// @param duration from one minute to 7 days, starting now
  @Routed(CLUSTER)
  void startNodeMaintenance(String name, Duration duration) throws SkerryException;

  /// Makes a metadata server a voter or a learner. A learner serves reads at its site and is not
  /// part of the quorum. Fails if too few voters would remain.
  @Routed(CLUSTER)
  void setNodeVote(String name, boolean voter) throws SkerryException;

  /// Lists the background jobs.
  @Routed(CLUSTER)
  List<BackgroundJob> jobs() throws SkerryException;

  /// Pauses a background job, which resumes automatically.
  ///
  /// @param duration at most 7 days, starting now; zero resumes the job immediately
  @Routed(CLUSTER)
  void pauseJob(Job job, Duration duration) throws SkerryException;

  /// Revokes all certificates issued so far to a storage node or worker. The node keeps its data
  /// and can join again with a new token.
  ///
  /// A server of any role that has never sent a heartbeat loses its join tokens, and is removed if
  /// it has used one. A metadata server that has sent a heartbeat loses only its unused tokens.
  @Routed(CLUSTER)
  NodeRevocation revokeNode(String name) throws SkerryException;

  /// Cancels a drain or ends maintenance.
  @Routed(CLUSTER)
  void resumeNode(String name) throws SkerryException;

  /// Permanently removes a node. Fails if its data is still needed. For a metadata server, waits
  /// until it has left all metadata groups, which normally takes seconds.
  ///
  /// @param lost whether the node is permanently down; removal still fails if it has the last
  ///   replica of a chunk
  /// @throws SkerryException UNAVAILABLE if the removal is still in progress after a minute
  @Routed(CLUSTER)
  void removeNode(String name, boolean lost) throws SkerryException;

  /// Returns the account that the caller is authenticated as.
  @Routed(CLUSTER)
  UserAccount whoAmI() throws SkerryException;

  /// Issues a new 90-day certificate for the caller's identity and key. Any user may call this;
  /// `IdentityRenewer` does so when needed and stores the result.
  ///
  /// @return the certificate, as PEM
  /// @throws SkerryException UNAUTHENTICATED if the current certificate has expired or was revoked;
  ///   ROLE_REFUSED if it is short-lived, as for an access token; NOT_PERMITTED if it is less than
  ///   a day old
  @Routed(HOME)
  String renewCertificate() throws SkerryException;

  /// Returns the format levels of the cluster and its servers, and the version of each server.
  @Routed(CLUSTER)
  UpgradeStatus upgradeStatus() throws SkerryException;

  /// Irreversibly raises the cluster to the newest format level, which excludes older server
  /// versions.
  ///
  /// @throws SkerryException NOT_PERMITTED unless every server responds and supports that level
  @Routed(CLUSTER)
  UpgradeStatus finalizeUpgrade() throws SkerryException;
}
