package io.skerry.metadata.group;

import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.JobPause;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.RevokedToken;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Group 0 as of one index, arranged for look-ups: who people are, where namespaces live, which
/// nodes there are. Small beside the namespaces themselves, so it is kept whole.
public final class RootGroupSnapshot {
  private final long index;
  private final Optional<ClusterIdentity> cluster;
  private final long mapVersion;
  private final Map<String, User> users = new TreeMap<>();
  private final List<User> revoked;
  private final Map<Integer, User> usersByNumber = new HashMap<>();
  private final Map<String, UserGroup> groups = new TreeMap<>();
  private final Map<Integer, String> groupNames = new HashMap<>();
  private final Map<String, Namespace> namespaces = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, PlacementGroup> placementGroups = new TreeMap<>();
  private final List<RevokedToken> revokedTokens;
  private final List<Secret> macSecrets;
  private final List<Peer> peers;
  private final List<Token> unreported;
  private final Map<Integer, MetadataGroup> metadataGroups = new TreeMap<>();
  private final List<Backup> backups;
  private final List<RetiredKey> formerKeys;
  private final Optional<ActiveMasterKey> masterKey;
  private final List<JobPause> pauses;
  private final Optional<Secret> authorityKey;
  private final Optional<Secret> authorityCertificate;
  private final Map<String, Node> nodesByName = new HashMap<>();
  private final Set<String> revokedTokenIds = new HashSet<>();

  public RootGroupSnapshot(long index, StateReader state) {
    this.index = index;
    cluster = state.get(ClusterIdentity.only());
    mapVersion = state.get(MapVersion.only()).map(MapVersion::version).orElse(0L);
    for (User user : all(state, User.all())) {
      users.put(user.name(), user);
      usersByNumber.put(user.uid(), user);
    }
    revoked = users.values().stream().filter(user -> user.revokedAtMillis() > 0).toList();
    for (UserGroup group : all(state, UserGroup.all())) {
      groups.put(group.name(), group);
      groupNames.put(group.gid(), group.name());
    }
    all(state, Namespace.all()).forEach(row -> namespaces.put(row.name(), row));
    all(state, Node.all()).forEach(row -> nodes.put(row.id(), row));
    nodes.values().forEach(row -> nodesByName.putIfAbsent(row.role() + "/" + row.name(), row));
    all(state, PlacementGroup.all()).forEach(row -> placementGroups.put(row.id(), row));
    peers = List.copyOf(all(state, Peer.all()));
    unreported =
        RevokeUnregisteredNode.among(
            state, all(state, Token.all()).stream().filter(it -> it.use().isPresent()).toList());
    all(state, MetadataGroup.all()).forEach(row -> metadataGroups.put(row.number(), row));
    backups = List.copyOf(all(state, Backup.all()));
    revokedTokens = List.copyOf(all(state, RevokedToken.all()));
    revokedTokens.forEach(token -> revokedTokenIds.add(token.id()));
    macSecrets = List.copyOf(all(state, Secret.of(Secret.Kind.MAC)));
    formerKeys = List.copyOf(all(state, RetiredKey.all()));
    masterKey = state.get(ActiveMasterKey.only());
    pauses = List.copyOf(all(state, JobPause.all()));
    authorityKey = state.get(Secret.key(Secret.Kind.AUTHORITY_KEY, 1));
    authorityCertificate = state.get(Secret.key(Secret.Kind.AUTHORITY_CERTIFICATE, 1));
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

  /// What every server must support.
  public int formatLevel() {
    return cluster.map(ClusterIdentity::formatLevel).orElse(FormatLevel.INITIAL);
  }

  public long mapVersion() {
    return mapVersion;
  }

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /// Whether users and their groups are as they were.
  public boolean sameUsers(RootGroupSnapshot earlier) {
    return users.equals(earlier.users) && groups.equals(earlier.groups);
  }

  public List<User> users() {
    return List.copyOf(users.values());
  }

  /// Users whose certificates were revoked at some time.
  public List<User> revoked() {
    return revoked;
  }

  /// Access tokens that were taken back within the life of a certificate, oldest first.
  public List<RevokedToken> revokedTokens() {
    return revokedTokens;
  }

  public boolean tokenRevoked(String id) {
    return revokedTokenIds.contains(id);
  }

  /// The user's name, or the number where nobody has it.
  public String userName(int uid) {
    return userOf(uid).map(User::name).orElseGet(() -> Integer.toUnsignedString(uid));
  }

  /// The user who has this number.
  public Optional<User> userOf(int uid) {
    return Optional.ofNullable(usersByNumber.get(uid));
  }

  public Optional<UserGroup> userGroup(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  public List<UserGroup> userGroups() {
    return List.copyOf(groups.values());
  }

  /// The group's name, or the number where there is none.
  public String groupName(int gid) {
    String name = groupNames.get(gid);
    return name == null ? Integer.toUnsignedString(gid) : name;
  }

  /// Whether a group of the cluster has this number.
  public boolean knowsGroup(int gid) {
    return groupNames.containsKey(gid);
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  public List<Namespace> namespaces() {
    return List.copyOf(namespaces.values());
  }

  /// A node of the cluster; empty for one that has been removed.
  public Optional<Node> node(int id) {
    return Optional.ofNullable(nodes.get(id)).filter(RootGroupSnapshot::present);
  }

  /// The nodes of the cluster.
  public List<Node> nodes() {
    return nodes.values().stream().filter(RootGroupSnapshot::present).toList();
  }

  /// The rows of all nodes that there ever were.
  public List<Node> nodesEver() {
    return List.copyOf(nodes.values());
  }

  /// A storage node or worker that there is or was.
  public Optional<Node> nodeEver(Role role, String name) {
    return Optional.ofNullable(nodesByName.get(role + "/" + name));
  }

  private static boolean present(Node node) {
    return node.duty() != Node.Duty.REMOVED;
  }

  public Optional<PlacementGroup> placementGroup(int id) {
    return Optional.ofNullable(placementGroups.get(id));
  }

  public List<PlacementGroup> placementGroups() {
    return List.copyOf(placementGroups.values());
  }

  /// Every metadata server that there is or was, by name; none until the first ones are written
  /// down.
  public List<Peer> peersEver() {
    return peers;
  }

  /// The metadata server of this name, a removed one too.
  public Optional<Peer> peer(String name) {
    return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
  }

  /// Used tokens of servers that have never sent a heartbeat.
  public List<Token> unreported() {
    return unreported;
  }

  /// What is wanted of a group, group 0 included.
  public MetadataGroup metadataGroup(int number) {
    return metadataGroups.getOrDefault(number, MetadataGroup.usual(number));
  }

  /// Whether a group was made later or has had voters of its own.
  public boolean special(int number) {
    return metadataGroups.containsKey(number);
  }

  /// The highest number of a group; 0 until the cluster is bootstrapped.
  public int lastGroup() {
    return cluster.map(it -> MetadataGroup.last(it, metadataGroups.values())).orElse(0);
  }

  /// Whether a server is in a group what it shall be there, a voter or a learner.
  public boolean seated(Peer peer, GroupReplica group) {
    boolean votes = metadataGroup(group.group()).votes(peer);
    return (votes ? group.members() : group.learners()).contains(peer.address());
  }

  /// Backups that data is held for, oldest first.
  public List<Backup> backups() {
    return backups;
  }

  /// Oldest version first.
  public List<Secret> macSecrets() {
    return macSecrets;
  }

  /// Keys of namespaces that are on their way out, or were destroyed.
  public List<RetiredKey> formerKeys() {
    return formerKeys;
  }

  /// The master key that wraps everything; empty until it was changed for the first time.
  public Optional<ActiveMasterKey> masterKey() {
    return masterKey;
  }

  /// Of the cluster's authority, wrapped.
  public Optional<Secret> authorityKey() {
    return authorityKey;
  }

  public Optional<Secret> authorityCertificate() {
    return authorityCertificate;
  }

  public int masterVersion() {
    return masterKey.map(ActiveMasterKey::version).orElse(ActiveMasterKey.FIRST);
  }

  /// How much longer a background job rests; zero if it does not.
  public Duration pause(Job job, long nowMillis) {
    return pauses.stream()
        .filter(pause -> pause.job() == job && pause.untilMillis() > nowMillis)
        .map(pause -> Duration.ofMillis(pause.untilMillis() - nowMillis))
        .findFirst()
        .orElse(Duration.ZERO);
  }

  /// Where some nodes stand.
  public SiteReplicas sitesOf(List<Integer> ids) {
    return new SiteReplicas(
        ids.stream().flatMap(id -> node(id).stream()).map(node -> node.place().site()).toList());
  }
}
