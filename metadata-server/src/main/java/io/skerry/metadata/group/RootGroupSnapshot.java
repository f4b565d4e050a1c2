package io.skerry.metadata.group;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Immutable, indexed snapshot of the root group at one log index: users, namespaces, nodes and
/// placement groups. The root group is small enough to be held in memory in full.
public final class RootGroupSnapshot {
  private final AccountDirectory accounts;
  private final CredentialIndex credentials;
  private final Topology topology;
  private final ClusterKeys keys;

  private final long index;
  private final Optional<ClusterIdentity> cluster;
  private final Map<Integer, DeletedNamespace> deletedNamespaces = new TreeMap<>();
  private final Map<String, Namespace> namespaces = new TreeMap<>();
  private final List<Backup> backups;
  private final Map<Integer, ExternalStore> stores = new TreeMap<>();
  private final List<JobPause> pauses;
  private final Rollback rollback;
  private final WithdrawnShares withdrawnShares;
  private final ReplayGate replayGate;
  private final Optional<SiteName> siteName;

  public RootGroupSnapshot(long index, StateReader state) {
    this(index, state, new WithdrawnShares().catchUp(state), new ReplayGate());
  }

  RootGroupSnapshot(
      long index, StateReader state, WithdrawnShares withdrawnShares, ReplayGate replayGate) {
    this.withdrawnShares = withdrawnShares;
    this.replayGate = replayGate;
    this.index = index;
    cluster = state.get(ClusterIdentity.singletonKey());
    siteName = state.get(SiteName.singletonKey());
    accounts = new AccountDirectory(state);
    credentials = new CredentialIndex(state);
    topology = new Topology(state);
    keys = new ClusterKeys(state);
    state.scanAll(Namespace.all()).forEach(row -> namespaces.put(row.name(), row));
    state.scanAll(DeletedNamespace.all()).forEach(row -> deletedNamespaces.put(row.id(), row));
    state.scanAll(ExternalStore.all()).forEach(row -> stores.put(row.id(), row));
    backups = List.copyOf(state.scanAll(Backup.all()));
    rollback = state.rollback();
    pauses = List.copyOf(state.scanAll(JobPause.all()));
  }

  public AccountDirectory accounts() {
    return accounts;
  }

  public CredentialIndex credentials() {
    return credentials;
  }

  public Topology topology() {
    return topology;
  }

  public ClusterKeys keys() {
    return keys;
  }

  public long index() {
    return index;
  }

  /// Empty until the first leader has bootstrapped the cluster.
  public Optional<ClusterIdentity> cluster() {
    return cluster;
  }

  /// Requires a bootstrapped cluster.
  public String clusterId() {
    return cluster.orElseThrow().cluster();
  }

  /// Returns the name by which mirror partners know this cluster. Requires a bootstrapped cluster.
  public String siteName() {
    return siteName.map(SiteName::name).orElseGet(() -> PartnerSite.defaultName(clusterId()));
  }

  /// Returns the external stores that have not been removed.
  public List<ExternalStore> stores() {
    return stores.values().stream().filter(store -> !store.removed()).toList();
  }

  /// Returns the locations of [#stores].
  public List<StoreDescriptor> storeDescriptors() {
    return stores().stream().map(RootGroupSnapshot::info).toList();
  }

  public static StoreDescriptor info(ExternalStore row) {
    return new StoreDescriptor(
        row.id(), row.name(), row.url(), row.endpoint(), row.region(), row.site());
  }

  /// Returns an external store, even if it has been removed.
  public Optional<ExternalStore> store(int id) {
    return Optional.ofNullable(stores.get(id));
  }

  /// Returns the format level that every server must support.
  public int formatLevel() {
    return cluster.map(ClusterIdentity::formatLevel).orElse(FormatLevel.INITIAL);
  }

  /// Returns whether unreferenced chunks are retained until the operator finalizes a restore.
  public boolean isRestorePending() {
    return cluster
        .map(it -> it.orphanPolicy() == ClusterIdentity.OrphanPolicy.RETAIN)
        .orElse(false);
  }

  /// Returns a share link, unless it has expired or its namespace forbids links.
  public Optional<Credential> usableLink(String id, long nowMillis) {
    return credentials
        .credential(CredentialKind.LINK, id)
        .filter(link -> link.isValidAt(nowMillis))
        .filter(link ->
            namespace(link.terms().scope().namespace())
                .filter(it -> it.roles().linksAllowed())
                .isPresent());
  }

  /// Returns why a user's credentials with this role do not work at present, if they do not.
  public Optional<String> suspension(Role role, String user, long nowMillis) {
    if (rollback.needsReview() && waitsForReview(role)) {
      return Optional.of(
          "the cluster was restored to an earlier state, and admits only administrators until one"
              + " of them has reviewed the accounts with: skerry user review");
    }
    return role.isUser() ? accounts.suspension(role, user, nowMillis) : Optional.empty();
  }

  /// Returns whether a caller with this role has to retry, because of the server's [ReplayGate].
  public boolean awaitsReplay(Role role) {
    return !stores.isEmpty() && waitsForReview(role) && replayGate.holds();
  }

  /// Returns whether a role has no access while withdrawals may be missing.
  private static boolean waitsForReview(Role role) {
    return role == Role.USER || role == Role.OPERATOR || role == Role.MIRROR;
  }

  /// Returns whether a user was revoked and has not connected a device or browser since.
  public boolean isLockedOut(User user) {
    return user.revokedAtMillis() > accounts.deletedUsers().getOrDefault(user.name(), 0L)
        && !credentials.hasJoined(user.name());
  }

  /// Returns the IDs of the clusters that a uid belongs to: this one, unless a link imported it,
  /// and several for a merged account.
  public Set<String> homes(int uid) {
    return accounts
        .linkedAccount(false, uid)
        .map(it -> Set.copyOf(it.keys().stream().map(AccountKey::home).toList()))
        .orElseGet(() -> Set.of(clusterId()));
  }

  /// Returns a caller with the homes of a user, as `Roles.audience` names them.
  public Caller withHomes(Caller caller, int uid) {
    return accounts
        .linkedAccount(false, uid)
        .map(it -> caller.withHomes(it.keys(), clusterId()))
        .orElse(caller);
  }

  /// Returns a user without privileges, to find out which role the user has.
  public Caller caller(User user) {
    return withHomes(
        new Caller(user.name(), user.uid(), user.gid(), user.groups(), false), user.uid());
  }

  public boolean isDeletedNamespace(int id) {
    return deletedNamespaces.containsKey(id);
  }

  public List<DeletedNamespace> deletedNamespaces() {
    return List.copyOf(deletedNamespaces.values());
  }

  /// Returns whether the withdrawal log names a share, in constant time. The result may include
  /// withdrawals that are later than this snapshot.
  public boolean isShareWithdrawn(long id) {
    return withdrawnShares.contains(id);
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  public List<Namespace> namespaces() {
    return List.copyOf(namespaces.values());
  }

  /// Returns the highest metadata group ID, or 0 before bootstrap.
  public int lastGroup() {
    return cluster.map(topology::lastGroup).orElse(0);
  }

  /// Returns the backups that retain data, oldest first.
  public List<Backup> backups() {
    return backups;
  }

  /// Returns when an identity was last revoked, or 0 if never.
  public long revokedAtMillis(Role role, String name) {
    return role.isServer()
        ? topology.nodeIncludingRemoved(role, name).map(Node::revokedAtMillis).orElse(0L)
        : accounts.account(role, name).map(User::revokedAtMillis).orElse(0L);
  }

  public Rollback rollback() {
    return rollback;
  }

  /// Returns the remaining pause of a background job, or zero if it is not paused.
  public Duration remainingPause(Job job, long nowMillis) {
    return pauses.stream()
        .filter(pause -> pause.job() == job && pause.untilMillis() > nowMillis)
        .map(pause -> Duration.ofMillis(pause.untilMillis() - nowMillis))
        .findFirst()
        .orElse(Duration.ZERO);
  }
}
