package io.skerry.metadata.group;

import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.command.identity.ProviderAccounts;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CaCertificates;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.store.StoreDescriptor;
import io.skerry.transport.security.TrustBundle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Immutable, indexed snapshot of the root group at one log index: users, namespaces, nodes and
/// placement groups. The root group is small enough to be held in memory in full.
public final class RootGroupSnapshot {
  /// The uid and gid of gateways, which own no files.
  private static final int NOBODY = 65_534;

  private final long index;
  private final Optional<ClusterIdentity> cluster;
  private final long mapVersion;
  private final Map<String, User> users = new TreeMap<>();
  private final Map<String, User> mirrorIdentities = new TreeMap<>();
  private final List<Token> mirrorTokens;
  private final Map<String, Credential> credentials = new HashMap<>();
  private final Map<String, List<Credential>> workloadsByUser = new HashMap<>();
  private final List<Credential> gateways;
  private final Optional<IdentityProvider> provider;
  private final Map<String, ProviderAccount> providerAccounts = new HashMap<>();
  private final Map<String, ImportedProviderAccount> importedProviderAccounts = new TreeMap<>();
  private final Map<String, List<Credential>> linksByNamespace = new HashMap<>();
  private final Map<String, Long> revokedUsers = new TreeMap<>();
  private final Map<String, Long> deletedUsers = new HashMap<>();
  private final Set<Integer> deletedUids = new HashSet<>();
  private final Set<Integer> changingUids = new HashSet<>();
  private final Set<String> joinedUsers = new HashSet<>();
  private final Map<Integer, LinkedAccount> linkedUsers = new HashMap<>();
  private final Map<Integer, LinkedAccount> linkedGroups = new HashMap<>();
  private final Map<AccountKey, Integer> linkedIds = new HashMap<>();
  private final List<AccessExchange> accessExchanges;
  private final Set<Integer> deletedGids = new HashSet<>();
  private final Map<Integer, DeletedNamespace> deletedNamespaces = new TreeMap<>();
  private final Map<Integer, User> usersByUid = new HashMap<>();
  private final Map<String, UserGroup> groups = new TreeMap<>();
  private final Map<Integer, String> groupNames = new HashMap<>();
  private final Map<String, Namespace> namespaces = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<Node> members;
  private final Map<Integer, PlacementGroup> placementGroups = new HashMap<>();
  private final List<PlacementGroup> placementGroupList;
  private final List<RevokedCredential> revokedCredentials;
  private final List<Secret> macSecrets;
  private final MacRotation macRotation;
  private final List<Peer> peers;
  private final List<Token> unregisteredTokens;
  private final Map<Integer, MetadataGroup> metadataGroups = new TreeMap<>();
  private final List<Backup> backups;
  private final Map<Integer, ExternalStore> stores = new TreeMap<>();
  private final List<RetiredKey> retiredKeys;
  private final Optional<ActiveMasterKey> masterKey;
  private final List<JobPause> pauses;
  private final Rollback rollback;
  private final WithdrawnShares withdrawnShares;
  private final ReplayGate replayGate;
  private final Optional<Secret> caKey;
  private final Optional<Secret> caCertificate;
  private final long caRetirementMillis;
  private final Optional<SiteName> siteName;
  private final Map<String, Node> nodesByName = new HashMap<>();
  private final Set<String> revokedCredentialIds = new HashSet<>();

  /// Parsed on first use; every heartbeat needs it.
  private volatile Optional<TrustBundle> trust = Optional.empty();

  public RootGroupSnapshot(long index, StateReader state) {
    this(index, state, new WithdrawnShares().catchUp(state), new ReplayGate());
  }

  RootGroupSnapshot(
      long index, StateReader state, WithdrawnShares withdrawnShares, ReplayGate replayGate) {
    this.withdrawnShares = withdrawnShares;
    this.replayGate = replayGate;
    this.index = index;
    cluster = state.get(ClusterIdentity.singletonKey());
    mapVersion = state.get(MapVersion.singletonKey()).map(MapVersion::version).orElse(0L);
    List<User> accounts = all(state, User.all());
    accounts.forEach(user -> (user.isMirror() ? mirrorIdentities : users).put(user.name(), user));
    users.values().forEach(user -> usersByUid.put(user.uid(), user));
    siteName = state.get(SiteName.singletonKey());
    provider = state.get(IdentityProvider.singletonKey());
    loadRevocations(state, accounts);
    all(state, LinkedAccount.all()).forEach(this::addLinked);
    accessExchanges = List.copyOf(all(state, AccessExchange.all()));
    gateways = loadCredentials(state);
    all(state, DeletedNamespace.all()).forEach(row -> deletedNamespaces.put(row.id(), row));
    for (UserGroup group : all(state, UserGroup.all())) {
      groups.put(group.name(), group);
      groupNames.put(group.gid(), group.name());
    }
    all(state, Namespace.all()).forEach(row -> namespaces.put(row.name(), row));
    all(state, Node.all()).forEach(row -> nodes.put(row.id(), row));
    nodes.values().forEach(row -> nodesByName.putIfAbsent(row.role() + "/" + row.name(), row));
    members = nodes.values().stream().filter(RootGroupSnapshot::isMember).toList();
    placementGroupList = List.copyOf(all(state, PlacementGroup.all()));
    placementGroupList.forEach(row -> placementGroups.put(row.id(), row));
    peers = List.copyOf(all(state, Peer.all()));
    List<Token> tokens = all(state, Token.all());
    mirrorTokens = tokens.stream().filter(token -> token.role() == Role.MIRROR).toList();
    unregisteredTokens =
        RevokeUnregisteredNode.unregisteredTokens(
            state, tokens.stream().filter(it -> it.use().isPresent()).toList());
    all(state, MetadataGroup.all()).forEach(row -> metadataGroups.put(row.number(), row));
    backups = List.copyOf(all(state, Backup.all()));
    all(state, ExternalStore.all()).forEach(row -> stores.put(row.id(), row));
    revokedCredentials = List.copyOf(all(state, RevokedCredential.all()));
    revokedCredentials.forEach(token -> revokedCredentialIds.add(token.id()));
    macRotation = MacSecrets.rotation(state);
    List<Secret> macs = all(state, Secret.of(Secret.Kind.MAC));
    macSecrets =
        List.copyOf(macRotation.phase() == MacRotation.Phase.DISTRIBUTING ? macs.reversed() : macs);
    retiredKeys = List.copyOf(all(state, RetiredKey.all()));
    masterKey = state.get(ActiveMasterKey.singletonKey());
    rollback = state.rollback();
    pauses = List.copyOf(all(state, JobPause.all()));
    caKey = all(state, Secret.of(Secret.Kind.CA_KEY)).stream().findFirst();
    caCertificate = all(state, Secret.of(Secret.Kind.CA_CERTIFICATE)).stream().findFirst();
    caRetirementMillis = state.counter(Counter.Kind.CA_RETIREMENT, 0);
  }

  /// Indexes devices, sessions and S3 keys, and returns the devices of gateways.
  private List<Credential> loadCredentials(StateReader state) {
    List<Credential> devices = all(state, Credential.of(CredentialKind.DEVICE));
    devices.forEach(row -> credentials.put(row.id(), row));
    for (CredentialKind kind : List.of(CredentialKind.S3_KEY, CredentialKind.SESSION)) {
      all(state, Credential.of(kind)).forEach(row -> credentials.put(row.id(), row));
    }
    for (Credential link : all(state, Credential.of(CredentialKind.LINK))) {
      credentials.put(link.id(), link);
      linksByNamespace
          .computeIfAbsent(link.terms().scope().namespace(), _ -> new ArrayList<>())
          .add(link);
    }
    for (Credential row : all(state, Credential.of(CredentialKind.WORKLOAD))) {
      credentials.put(row.id(), row);
      workloadsByUser.computeIfAbsent(row.name(), _ -> new ArrayList<>()).add(row);
    }
    all(state, ProviderAccount.all()).stream()
        .filter(row -> !row.user().isEmpty())
        .forEach(row -> providerAccounts.put(row.user(), row));
    credentials.values().stream()
        .filter(it -> it.role().isUser())
        .filter(it -> it.kind() == CredentialKind.DEVICE || it.kind() == CredentialKind.SESSION)
        .forEach(it -> joinedUsers.add(it.name()));
    all(state, ImportedProviderAccount.all())
        .forEach(row -> importedProviderAccounts.put(row.user(), row));
    return devices.stream().filter(row -> row.role() == Role.GATEWAY).toList();
  }

  private void addLinked(LinkedAccount account) {
    (account.isGroup() ? linkedGroups : linkedUsers).put(account.id(), account);
    account.keys().forEach(key -> linkedIds.put(key, account.id()));
  }

  private void loadRevocations(StateReader state, List<User> accounts) {
    for (DeletedAccount user : all(state, DeletedAccount.users())) {
      deletedUsers.merge(user.name(), user.revokedAtMillis(), Math::max);
      deletedUids.add(user.id());
    }
    deletedUsers.remove(""); // uids that their users have exchanged for others
    all(state, Counter.of(Counter.Kind.FORMER_UID)).forEach(it -> changingUids.add(it.scope()));
    all(state, DeletedAccount.groups()).forEach(group -> deletedGids.add(group.id()));
    revokedUsers.putAll(deletedUsers);
    accounts.stream()
        .filter(user -> user.revokedAtMillis() > 0)
        .forEach(user -> revokedUsers.put(user.name(), user.revokedAtMillis()));
  }

  private static <R extends Row> List<R> all(StateReader state, RowRange<R> range) {
    return state.scan(range, Integer.MAX_VALUE);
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

  public long mapVersion() {
    return mapVersion;
  }

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /// Looks up the user or mirror identity that a client's certificate names. A gateway has only a
  /// device, and gets an account without privileges.
  public Optional<User> account(Role role, String name) {
    return role == Role.GATEWAY
        ? Optional.of(new User(name, NOBODY, NOBODY, List.of()))
        : Optional.ofNullable((role == Role.MIRROR ? mirrorIdentities : users).get(name));
  }

  /// Looks up a device, a session or an S3 key. Access tokens are too numerous to be part of a
  /// snapshot.
  public Optional<Credential> credential(CredentialKind kind, String id) {
    return Optional.ofNullable(credentials.get(id)).filter(row -> row.kind() == kind);
  }

  /// Returns the other users who may be known as `name` at a mirror partner. A colliding name gets
  /// a suffix, as in `NAME.SITE`, and the first administrators are merged whatever their names.
  public List<String> namesAtOtherSites(String name) {
    return users.values().stream()
        .filter(it -> !it.name().equals(name))
        .filter(it ->
            it.uid() == 0 || it.name().startsWith(name + '.') || name.startsWith(it.name() + '.'))
        .map(User::name)
        .toList();
  }

  /// Returns the workload bindings of a user.
  public List<Credential> workloads(String user) {
    return List.copyOf(workloadsByUser.getOrDefault(user, List.of()));
  }

  /// Returns the devices that have the gateway role.
  public List<Credential> gateways() {
    return gateways;
  }

  /// Returns the S3 URL that a gateway registered most recently, or an empty string.
  public String gatewayEndpoint() {
    return newestUrl(Credential.Device::endpoint);
  }

  /// Returns the share links into a namespace, including expired ones.
  public List<Credential> links(String namespace) {
    return Collections.unmodifiableList(linksByNamespace.getOrDefault(namespace, List.of()));
  }

  /// Returns a share link, unless it has expired or its namespace forbids links.
  public Optional<Credential> usableLink(String id, long nowMillis) {
    return credential(CredentialKind.LINK, id)
        .filter(link -> link.isValidAt(nowMillis))
        .filter(link ->
            namespace(link.terms().scope().namespace())
                .filter(it -> it.roles().linksAllowed())
                .isPresent());
  }

  /// Like [#gatewayEndpoint], for the shared console. The URL does not end with a slash.
  public String consoleUrl() {
    return newestUrl(Credential.Device::consoleUrl);
  }

  private String newestUrl(Function<Credential.Device, String> url) {
    return gateways.stream()
        .map(row -> (Credential.Device) row.detail())
        .filter(it -> !url.apply(it).isEmpty())
        .max(Comparator.comparingLong(Credential.Device::registeredAtMillis))
        .map(url)
        .orElse("");
  }

  public Optional<IdentityProvider> provider() {
    return provider;
  }

  /// Returns a user's link to the identity provider; empty for a local account.
  public Optional<ProviderAccount> providerAccount(String user) {
    return Optional.ofNullable(providerAccounts.get(user));
  }

  public List<ProviderAccount> providerAccounts() {
    return List.copyOf(providerAccounts.values());
  }

  public Optional<ImportedProviderAccount> importedProviderAccount(String user) {
    return Optional.ofNullable(importedProviderAccounts.get(user));
  }

  public List<ImportedProviderAccount> importedProviderAccounts() {
    return List.copyOf(importedProviderAccounts.values());
  }

  /// Returns why a user's credentials with this role do not work at present, if they do not.
  public Optional<String> suspension(Role role, String user, long nowMillis) {
    if (rollback.needsReview() && waitsForReview(role)) {
      return Optional.of(
          "the cluster was restored to an earlier state, and admits only administrators until one"
              + " of them has reviewed the accounts with: skerry user review");
    }
    if (!role.isUser()) {
      return Optional.empty();
    }
    Optional<ProviderAccount> own = providerAccount(user);
    return own.flatMap(it -> ProviderAccounts.suspension(it, provider, role, nowMillis))
        .or(() ->
            importedProviderAccount(user).flatMap(it -> it.suspension(own.isPresent(), nowMillis)))
        .or(() -> uidChange(user));
  }

  /// Returns whether a caller with this role has to retry, because of the server's [ReplayGate].
  public boolean awaitsReplay(Role role) {
    return !stores.isEmpty() && waitsForReview(role) && replayGate.holds();
  }

  /// Returns whether a role has no access while withdrawals may be missing.
  private static boolean waitsForReview(Role role) {
    return role == Role.USER || role == Role.OPERATOR || role == Role.MIRROR;
  }

  private Optional<String> uidChange(String name) {
    return changingUids.isEmpty()
        ? Optional.empty()
        : user(name)
            .filter(it -> changingUids.contains(it.uid()))
            .map(it ->
                "the uid of "
                    + name
                    + " is being changed; if that was interrupted, an administrator repeats: "
                    + ShellCommand.of(
                        "skerry user set-uid %s %s", name, Integer.toUnsignedString(it.uid())));
  }

  /// Returns whether a user was revoked and has not connected a device or browser since.
  public boolean isLockedOut(User user) {
    return user.revokedAtMillis() > deletedUsers.getOrDefault(user.name(), 0L)
        && !joinedUsers.contains(user.name());
  }

  /// Includes revoked identities.
  public List<User> mirrorIdentities() {
    return List.copyOf(mirrorIdentities.values());
  }

  /// Returns the unexpired mirror tokens that are unused or whose pairing has not ended.
  public List<Token> mirrorTokens(long nowMillis) {
    return mirrorTokens.stream().filter(token -> token.expiresAtMillis() > nowMillis).toList();
  }

  /// Returns whether users and user groups are unchanged since an earlier snapshot.
  public boolean hasSameUsers(RootGroupSnapshot earlier) {
    return users.equals(earlier.users) && groups.equals(earlier.groups);
  }

  public List<User> users() {
    return List.copyOf(users.values());
  }

  /// Returns the time of the last revocation or deletion in epoch milliseconds, by user name.
  public Map<String, Long> revokedUsers() {
    return Collections.unmodifiableMap(revokedUsers);
  }

  /// Like [#revokedUsers], for deletions only. A name may be in use again.
  public Map<String, Long> deletedUsers() {
    return Collections.unmodifiableMap(deletedUsers);
  }

  /// Returns whether the uid belonged to a deleted user and has not been assigned again.
  public boolean isDeletedUid(int uid) {
    return deletedUids.contains(uid) && !usersByUid.containsKey(uid);
  }

  /// Returns the record of a uid or gid that a mirror link has exported, imported or reserved.
  public Optional<LinkedAccount> linkedAccount(boolean isGroup, int id) {
    return Optional.ofNullable((isGroup ? linkedGroups : linkedUsers).get(id));
  }

  /// Returns the local ID of an account that a mirror link has exported, imported or reserved.
  public Optional<Integer> linkedId(AccountKey key) {
    return Optional.ofNullable(linkedIds.get(key));
  }

  /// Returns the IDs of the clusters that a uid belongs to: this one, unless a link imported it,
  /// and several for a merged account.
  public Set<String> homes(int uid) {
    return linkedAccount(false, uid)
        .map(it -> Set.copyOf(it.keys().stream().map(AccountKey::home).toList()))
        .orElseGet(() -> Set.of(clusterId()));
  }

  /// Returns a caller with the homes of a user, as `Roles.audience` names them.
  public Caller withHomes(Caller caller, int uid) {
    return linkedAccount(false, uid)
        .map(it -> caller.withHomes(it.keys(), clusterId()))
        .orElse(caller);
  }

  /// Returns a user without privileges, to find out which role the user has.
  public Caller caller(User user) {
    return withHomes(
        new Caller(user.name(), user.uid(), user.gid(), user.groups(), false), user.uid());
  }

  /// Returns the site name of a cluster whose users were imported, or else its ID.
  public String siteOfHome(String home) {
    return linkedUsers.values().stream()
        .filter(it -> it.keys().getFirst().home().equals(home))
        .map(it -> it.origin().site())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse(home);
  }

  /// Returns whether a mirror link has exported or imported any user.
  public boolean hasLinkedUsers() {
    return !linkedUsers.isEmpty();
  }

  /// Returns when a user was last revoked, by the clock of the cluster that decided it. An imported
  /// revocation takes effect here later than that.
  public long originalRevocationMillis(User user) {
    return linkedAccount(false, user.uid())
        .filter(it -> it.seen().revokedAtMillis() >= user.revokedAtMillis())
        .map(it -> it.history().revokedAtMillis())
        .orElse(user.revokedAtMillis());
  }

  /// Returns what one side of a mirror link has exported and imported.
  public AccessExchange accessExchange(int namespace, String link) {
    return AccessExchange.orEmpty(
        accessExchanges.stream()
            .filter(it -> it.namespace() == namespace && it.link().equals(link))
            .findFirst(),
        namespace,
        link);
  }

  public boolean isDeletedNamespace(int id) {
    return deletedNamespaces.containsKey(id);
  }

  public List<DeletedNamespace> deletedNamespaces() {
    return List.copyOf(deletedNamespaces.values());
  }

  /// Returns the revoked credentials whose certificates may not have expired.
  public List<RevokedCredential> revokedCredentials() {
    return revokedCredentials;
  }

  public boolean isCredentialRevoked(String id) {
    return revokedCredentialIds.contains(id);
  }

  /// Returns whether the withdrawal log names a share, in constant time. The result may include
  /// withdrawals that are later than this snapshot.
  public boolean isShareWithdrawn(long id) {
    return withdrawnShares.contains(id);
  }

  /// Returns the user name, or the numeric uid if it is unknown.
  public String userName(int uid) {
    return userByUid(uid).map(User::name).orElseGet(() -> Integer.toUnsignedString(uid));
  }

  public Optional<User> userByUid(int uid) {
    return Optional.ofNullable(usersByUid.get(uid));
  }

  public Optional<UserGroup> userGroup(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  public List<UserGroup> userGroups() {
    return List.copyOf(groups.values());
  }

  /// Returns the user group name, or the numeric gid if it is unknown.
  public String groupName(int gid) {
    String name = groupNames.get(gid);
    return name == null ? Integer.toUnsignedString(gid) : name;
  }

  /// Returns whether the gid belongs to a current or deleted user group, or is reserved for one.
  public boolean isClusterGid(int gid) {
    return groupNames.containsKey(gid)
        || deletedGids.contains(gid)
        || linkedGroups.containsKey(gid);
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  public List<Namespace> namespaces() {
    return List.copyOf(namespaces.values());
  }

  /// Returns the node, or empty if it is unknown or was removed.
  public Optional<Node> node(int id) {
    return Optional.ofNullable(nodes.get(id)).filter(RootGroupSnapshot::isMember);
  }

  /// Returns whether the node is a cluster member and is up.
  public boolean isUp(int id) {
    return node(id).filter(Node::up).isPresent();
  }

  public boolean hasLiveWorker() {
    return nodes().stream().anyMatch(node -> node.role() == Role.WORKER && node.up());
  }

  /// Returns all nodes that have not been removed.
  public List<Node> nodes() {
    return members;
  }

  public List<Node> nodesIncludingRemoved() {
    return List.copyOf(nodes.values());
  }

  /// Looks up a storage node or worker by name.
  public Optional<Node> nodeIncludingRemoved(Role role, String name) {
    return Optional.ofNullable(nodesByName.get(role + "/" + name));
  }

  private static boolean isMember(Node node) {
    return node.adminState() != Node.AdminState.REMOVED;
  }

  public Optional<PlacementGroup> placementGroup(int id) {
    return Optional.ofNullable(placementGroups.get(id));
  }

  public List<PlacementGroup> placementGroups() {
    return placementGroupList;
  }

  /// Returns all metadata servers, ordered by name. Empty until the initial peers are recorded.
  public List<Peer> peersIncludingRemoved() {
    return peers;
  }

  /// Looks up a metadata server by name, including removed ones.
  public Optional<Peer> peer(String name) {
    return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
  }

  /// Returns the redeemed join tokens of servers that have never sent a heartbeat.
  public List<Token> unregisteredTokens() {
    return unregisteredTokens;
  }

  /// Returns the desired configuration of the root group or a data group.
  public MetadataGroup metadataGroup(int groupId) {
    return metadataGroups.getOrDefault(groupId, MetadataGroup.withDefaults(groupId));
  }

  /// Returns whether the group was created after bootstrap or has ever had custom voters.
  public boolean hasCustomConfig(int groupId) {
    return metadataGroups.containsKey(groupId);
  }

  /// Returns the highest metadata group ID, or 0 before bootstrap.
  public int lastGroup() {
    return cluster.map(it -> MetadataGroup.highestNumber(it, metadataGroups.values())).orElse(0);
  }

  /// Returns whether the peer has its desired Raft role, voter or learner, in the group.
  public boolean hasDesiredRole(Peer peer, GroupReplica group) {
    boolean votes = metadataGroup(group.group()).isVoter(peer);
    return (votes ? group.voters() : group.learners()).contains(peer.address());
  }

  /// Returns the backups that retain data, oldest first.
  public List<Backup> backups() {
    return backups;
  }

  /// Returns the accepted MAC secrets. The last one signs.
  public List<Secret> macSecrets() {
    return macSecrets;
  }

  /// Returns the MAC secret that remains after a running rotation. Requires a bootstrapped cluster.
  public Secret newestMacSecret() {
    return Collections.max(macSecrets, Comparator.comparingInt(Secret::version));
  }

  public MacRotation macRotation() {
    return macRotation;
  }

  /// Returns the namespace keys that are being retired or have been destroyed.
  public List<RetiredKey> retiredKeys() {
    return retiredKeys;
  }

  /// Returns the active master key. Empty until the first rotation.
  public Optional<ActiveMasterKey> masterKey() {
    return masterKey;
  }

  /// Returns the wrapped private key of the cluster CA.
  public Optional<Secret> caKey() {
    return caKey;
  }

  public Optional<Secret> caCertificate() {
    return caCertificate;
  }

  /// Returns the trusted CAs. Empty before bootstrap.
  public Optional<TrustBundle> trust() {
    if (trust.isEmpty()) {
      trust = caCertificate.map(row -> CaCertificates.of(row).trust());
    }
    return trust;
  }

  /// Returns when the previous CA is to be retired, or 0 if no CA rotation is in progress.
  public long caRetirementMillis() {
    return caRetirementMillis;
  }

  /// Returns when an identity was last revoked, or 0 if never.
  public long revokedAtMillis(Role role, String name) {
    return role.isServer()
        ? nodeIncludingRemoved(role, name).map(Node::revokedAtMillis).orElse(0L)
        : account(role, name).map(User::revokedAtMillis).orElse(0L);
  }

  public int masterVersion() {
    return masterKey.map(ActiveMasterKey::version).orElse(ActiveMasterKey.INITIAL_VERSION);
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

  /// Returns the distribution of the given nodes over sites.
  public SiteReplicas sitesOf(List<Integer> ids) {
    return new SiteReplicas(
        ids.stream().flatMap(id -> node(id).stream()).map(node -> node.location().site()).toList());
  }
}
