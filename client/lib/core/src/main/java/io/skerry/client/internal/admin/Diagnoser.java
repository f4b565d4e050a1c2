package io.skerry.client.internal.admin;

import io.skerry.client.ContentLocation;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.ClusterDescription.Node;
import io.skerry.client.admin.Diagnosis;
import io.skerry.client.admin.Diagnostics;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Implements [Diagnostics] by combining the cluster's description with its health report.
public final class Diagnoser implements Diagnostics {
  private final ClusterAdmin cluster;
  private final FileSystem files;

  public Diagnoser(ClusterAdmin cluster, FileSystem files) {
    this.cluster = cluster;
    this.files = files;
  }

  @Override
  public Optional<Diagnosis> diagnose(Subject subject) throws SkerryException {
    return switch (subject.kind()) {
      case FILE -> Optional.of(diagnoseFile(subject.id()));
      case METADATA_SERVER, STORAGE_NODE, WORKER ->
          server(subject, cluster.describe(), cluster.health());
      case METADATA_GROUP -> metadataGroup(subject, cluster.describe(), cluster.health());
      case PLACEMENT_GROUP -> placementGroup(subject, cluster.describe(), cluster.health());
      case NAMESPACE -> named(subject, namespace(subject.id()).map(Diagnosis.Namespace::new));
      case USER ->
          named(
              subject,
              cluster.users().stream()
                  .filter(it -> it.name().equals(subject.id()))
                  .findAny()
                  .map(Diagnosis.User::new));
      default ->
          Optional.of(of(subject, Optional.empty(), true, cluster.health()))
              .filter(it -> !it.healthy());
    };
  }

  private Optional<NamespaceStatus> namespace(String name) throws SkerryException {
    return cluster.namespaces().stream().filter(it -> it.name().equals(name)).findAny();
  }

  private Optional<Diagnosis> named(Subject subject, Optional<Diagnosis.Details> details)
      throws SkerryException {
    return details.isEmpty()
        ? Optional.empty()
        : Optional.of(of(subject, details, true, cluster.health()));
  }

  /// Returns a diagnosis with the problems that have this subject.
  private static Diagnosis of(
      Subject subject,
      Optional<Diagnosis.Details> details,
      boolean available,
      HealthReport health) {
    List<HealthProblem> problems = problems(health, it -> it.subject().equals(subject));
    return new Diagnosis(
        subject,
        details,
        available && problems.isEmpty(),
        problems,
        subject.kind() == Subject.Kind.NAMESPACE || subject.kind() == Subject.Kind.STORAGE_NODE
            ? activities(health, subject)
            : List.of());
  }

  private static List<HealthProblem> problems(
      HealthReport health, Predicate<HealthProblem> filter) {
    return health.problems().stream().filter(filter).toList();
  }

  private static List<HealthNotice> activities(HealthReport health, Subject subject) {
    return health.activities().stream().filter(it -> it.subject().equals(subject)).toList();
  }

  static Optional<Diagnosis> server(
      Subject subject, ClusterDescription cluster, HealthReport health) {
    return cluster.nodes().stream()
        .filter(it -> it.subject().equals(subject))
        .findAny()
        .map(node -> of(subject, Optional.of(serverDetails(node, cluster)), node.isUp(), health));
  }

  private static Diagnosis.Server serverDetails(Node node, ClusterDescription cluster) {
    Map<PlacementState, Integer> states = new EnumMap<>(PlacementState.class);
    int movingIn = 0;
    for (ClusterDescription.PlacementGroup group : cluster.placementGroups()) {
      Optional<PlacementState> state = group.state(node.id());
      state.ifPresent(it -> states.merge(it, 1, Integer::sum));
      if (state.equals(Optional.of(PlacementState.BACKFILLING))
          && group.states().contains(PlacementState.MOVING)) {
        movingIn++;
      }
    }
    return new Diagnosis.Server(
        node,
        new Diagnosis.Placement(Collections.unmodifiableMap(states), movingIn),
        groupIds(cluster, it -> it.members().contains(node.name())),
        groupIds(cluster, it -> it.leader().equals(Optional.of(node.name()))));
  }

  private static List<Integer> groupIds(
      ClusterDescription cluster, Predicate<ClusterDescription.MetadataGroup> filter) {
    return cluster.groups().stream()
        .filter(filter)
        .map(ClusterDescription.MetadataGroup::group)
        .toList();
  }

  private static Optional<Diagnosis> metadataGroup(
      Subject subject, ClusterDescription cluster, HealthReport health) {
    return cluster.groups().stream()
        .filter(it -> Subject.metadataGroup(it.group()).equals(subject))
        .findAny()
        .map(it ->
            of(
                subject,
                Optional.of(new Diagnosis.MetadataGroup(it)),
                it.leader().isPresent(),
                health));
  }

  static Optional<Diagnosis> placementGroup(
      Subject subject, ClusterDescription cluster, HealthReport health) {
    return cluster.placementGroups().stream()
        .filter(it -> Subject.placementGroup(it.id()).equals(subject))
        .findAny()
        .map(it -> placementGroup(it, cluster.nodes(), health));
  }

  private static Diagnosis placementGroup(
      ClusterDescription.PlacementGroup group, List<Node> nodes, HealthReport health) {
    Subject subject = Subject.placementGroup(group.id());
    List<Diagnosis.Member> members =
        group.nodes().stream()
            .map(id ->
                new Diagnosis.Member(
                    id,
                    nodes.stream().filter(it -> it.id() == id).findAny(),
                    group.state(id).orElse(PlacementState.FULL)))
            .toList();
    List<Subject> down =
        members.stream()
            .flatMap(it -> it.node().stream())
            .filter(it -> !it.isUp())
            .map(Node::subject)
            .toList();
    List<HealthProblem> problems =
        problems(health, it -> it.concerns(subject) || down.contains(it.subject()));
    long complete =
        group.states().stream()
            .filter(it -> it == PlacementState.FULL || it == PlacementState.MOVING)
            .count();
    return new Diagnosis(
        subject,
        Optional.of(new Diagnosis.PlacementGroup(group, members)),
        problems.isEmpty() && complete >= group.replicas(),
        problems,
        List.of());
  }

  @Override
  public Diagnosis diagnoseFile(String path) throws SkerryException {
    String name = RemotePath.parse(path).namespace();
    if (name.isEmpty()) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT, path, "specify a namespace, for example /demo");
    }
    FileStatus status = files.stat(path);
    NamespaceStatus namespace =
        namespace(name)
            .orElseThrow(() -> SkerryException.of(ErrorCode.NOT_FOUND, path, "no such namespace"));
    Diagnosis.Replicas replicas =
        status.isRegular() ? locate(path) : replicas(List.of(), List.of());
    boolean inline =
        status.isRegular() && status.size() <= namespace.get(NamespaceSetting.INLINE_THRESHOLD);
    HealthReport health = cluster.health();
    Subject owner = Subject.namespace(name);
    List<Subject> down = replicas.down().stream().map(Subject::storageNode).toList();
    List<Subject> causes = new ArrayList<>(down);
    causes.add(owner);
    if (status.isRegular()) {
      causes.addAll(requiredStores(path));
    }
    List<HealthProblem> problems = problems(health, it -> causes.contains(it.subject()));
    // If the replicas are unknown, any problem may affect the file.
    boolean available = replicas.failure().isEmpty() ? down.isEmpty() : health.problems().isEmpty();
    return new Diagnosis(
        new Subject(Subject.Kind.FILE, path),
        Optional.of(
            new Diagnosis.File(
                status.type(),
                status.size(),
                status.owner(),
                status.version(),
                namespace,
                inline,
                replicas)),
        available && problems.isEmpty(),
        problems,
        activities(health, owner));
  }

  /// Returns the stores that hold data of a file, unless all of it is local.
  private List<Subject> requiredStores(String path) throws SkerryException {
    DataLocation location = files.dataLocation(path);
    return location.externalBytes() == 0
        ? List.of()
        : location.storeBytes().keySet().stream().map(Subject::store).toList();
  }

  private Diagnosis.Replicas locate(String path) throws SkerryException {
    List<Node> nodes = cluster.describe().nodes();
    try (FileReader reader = files.open(path)) {
      return replicas(reader.locations(0, Long.MAX_VALUE), nodes);
    } catch (SkerryException e) {
      return new Diagnosis.Replicas(List.of(), 0, Optional.of(String.valueOf(e.getMessage())));
    }
  }

  static Diagnosis.Replicas replicas(List<ContentLocation> locations, List<Node> nodes) {
    Set<String> up =
        nodes.stream()
            .filter(node -> node.role() == Role.STORAGE && node.isUp())
            .map(Node::name)
            .collect(Collectors.toSet());
    Set<String> down = new TreeSet<>();
    long bytes = 0;
    for (ContentLocation location : locations) {
      List<String> unavailable =
          location.nodes().stream()
              .map(ContentLocation.StorageNode::name)
              .filter(name -> !up.contains(name))
              .toList();
      down.addAll(unavailable);
      if (!unavailable.isEmpty() && unavailable.size() == location.nodes().size()) {
        bytes += location.length();
      }
    }
    return new Diagnosis.Replicas(List.copyOf(down), bytes, Optional.empty());
  }
}
