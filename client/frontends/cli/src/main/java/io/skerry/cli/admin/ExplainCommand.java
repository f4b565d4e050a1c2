package io.skerry.cli.admin;

import io.skerry.cli.admin.node.NodeUsage;
import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.PlacementState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Describes the state of one part of the cluster and any action the operator must take (P7).
@Command(
    name = "explain",
    header = "Diagnose a server, namespace or file and suggest what to do.",
    description =
        "Accepts any subject that skerry health reports (a server, metadata group, placement group"
            + " or namespace), a file or a user. Without a quorum, shows the ways to recover and"
            + " exits with 1.",
    footer = {
      "  skerry explain s1",
      "  skerry explain node s1",
      "  skerry explain metadata group 1",
      "  skerry explain pg/7",
      "  skerry explain namespace demo",
      "  skerry explain file /demo/report.pdf"
    })
public final class ExplainCommand extends Subcommand {
  private static final Pattern NUMBERED = Pattern.compile("(pg|(metadata )?group)[/ ][0-9]{1,9}");
  private static final String ANY_SERVER = "node ";

  @Option(
      names = "--json",
      description = "Print a JSON object with the keys subject, lines, problems and outage.")
  private boolean json;

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "1..*",
      description =
          "A subject from skerry health, a name, a path, group/N (metadata group) or pg/N"
              + " (placement group).")
  private List<String> words = List.of();

  private final List<String> lines = new ArrayList<>();
  private final List<Object> problems = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    String subject = String.join(" ", words).replaceFirst("^file (?=/|\\w+://)", "");
    boolean path = subject.startsWith("/") || subject.contains("://");
    List<RemotePath> paths = path ? List.of(RemotePath.parse(subject)) : List.of();
    String namespace =
        paths.stream()
            .flatMap(it -> it.names().stream())
            .findFirst()
            .orElse(subject.replaceFirst("^namespace ", ""));
    Optional<Outage> outage;
    try (Skerry skerry = new Connections(context()).open(paths)) {
      outage = OutageOutput.detect(context(), skerry, paths);
      if (outage.isPresent() && outage.get().affects(namespace)) {
        emit(subject + ": details are unavailable without a quorum");
      } else if (path) {
        explainFile(skerry, Operands.single(skerry.files(), paths.getFirst()));
      } else if (NUMBERED.matcher(subject).matches()) {
        int id = Integer.parseInt(subject.substring(subject.length() - trailingDigits(subject)));
        if (subject.startsWith("pg")) {
          explainPlacementGroup(skerry, id);
        } else {
          explainMetadataGroup(skerry, id);
        }
      } else {
        explainName(skerry, subject);
      }
    }
    outage.ifPresent(this::explainOutage);
    if (json) {
      Object all =
          Json.object(
              "subject",
              subject,
              "lines",
              lines,
              "problems",
              problems,
              "outage",
              outage.map(OutageOutput::new).map(OutageOutput::json));
      terminal().json(all);
    }
    return outage.isPresent() ? ExitCode.FAILED : ExitCode.DONE;
  }

  private void explainOutage(Outage outage) {
    for (HealthProblem problem : outage.problems()) {
      problems.add(HealthCommand.json(problem));
      emit(problem.subject() + ": " + problem.description());
      emit("  operator action: " + problem.operatorAction());
    }
    new OutageOutput(outage).lines().forEach(this::emit);
  }

  private void emit(String line) {
    if (json) {
      lines.add(line.strip());
    } else {
      printLine(line);
    }
  }

  private static int trailingDigits(String subject) {
    return subject.length() - 1 - Math.max(subject.lastIndexOf('/'), subject.lastIndexOf(' '));
  }

  /// Explains a name, optionally prefixed with its kind. Without a prefix, explains every server,
  /// namespace and user that has the name.
  private void explainName(Skerry skerry, String subject) throws IOException {
    Optional<Kind> kind =
        Arrays.stream(Kind.values()).filter(k -> subject.startsWith(k.label + ' ')).findFirst();
    String name = kind.map(k -> subject.substring(k.label.length() + 1)).orElse(subject);
    List<Kind> kinds = kind.map(List::of).orElse(List.of(Kind.values()));
    if (subject.startsWith(ANY_SERVER)) {
      name = subject.substring(ANY_SERVER.length());
      kinds = List.of(Kind.METADATA, Kind.STORAGE, Kind.WORKER);
    }
    boolean found = false;
    for (Kind candidate : kinds) {
      found |=
          switch (candidate) {
            case NAMESPACE -> explainNamespace(skerry, name);
            case USER -> explainUser(skerry, name);
            default -> explainNode(skerry, candidate, name);
          };
    }
    if (!found && !printProblems(skerry, subject)) {
      throw CommandException.of(
          subject
              + ": not a known server, namespace or user, nor group/N, pg/N or a path; see: skerry"
              + " node list");
    }
  }

  /// The kinds of named subject, labeled as in `skerry health`.
  private enum Kind {
    METADATA("metadata server"),
    STORAGE("storage node"),
    WORKER("worker"),
    NAMESPACE("namespace"),
    USER("user");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  private boolean explainNode(Skerry skerry, Kind kind, String name) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    Optional<ClusterDescription.Node> match =
        description.nodes().stream()
            .filter(node -> node.name().equals(name))
            .filter(node -> node.role().name().equals(kind.name()))
            .findFirst();
    if (match.isEmpty()) {
      return false;
    }
    ClusterDescription.Node node = match.get();
    String location =
        node.site().isEmpty() ? "" : " at site " + node.site() + ", rack " + node.rack();
    String address = node.address().isEmpty() ? "" : ", " + node.address();
    emit(name + ": " + kind.label + location + address + ", " + node.displayState());
    if (kind == Kind.STORAGE) {
      emit("  " + membership(description, node.id()));
      new NodeUsage(description, node).lines().forEach(line -> emit("  " + line));
    } else if (kind == Kind.METADATA) {
      String votes =
          description.groups().stream()
              .filter(group -> group.members().contains(name))
              .map(group -> String.valueOf(group.group()))
              .collect(Collectors.joining(", "));
      emit(
          node.adminState() == AdminState.LEARNER
              ? "  learner (non-voting replica) in all metadata groups"
              : "  voter in "
                  + (votes.isEmpty() ? "no metadata group" : "metadata groups " + votes));
      description.groups().stream()
          .filter(group -> group.leader().filter(name::equals).isPresent())
          .forEach(group -> emit("  leader of metadata group " + group.group()));
    }
    printDiagnosis(skerry, kind.label + ' ' + name, node.isUp());
    return true;
  }

  /// Summarizes a node's placement group memberships by state.
  private static String membership(ClusterDescription description, int node) {
    Map<String, Integer> states = new TreeMap<>();
    for (ClusterDescription.PlacementGroup group : description.placementGroups()) {
      group.state(node).ifPresent(state -> states.merge(state.label(), 1, Integer::sum));
    }
    int all = states.values().stream().mapToInt(Integer::intValue).sum();
    String text = "member of " + all + " placement groups";
    return states.keySet().equals(Set.of("full")) || all == 0
        ? text
        : text
            + states.entrySet().stream()
                .map(state -> state.getValue() + " " + state.getKey())
                .collect(Collectors.joining(", ", ": ", ""));
  }

  private boolean explainNamespace(Skerry skerry, String name) throws IOException {
    Optional<NamespaceStatus> match =
        skerry.cluster().namespaces().stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst();
    if (match.isEmpty()) {
      return false;
    }
    NamespaceStatus namespace = match.get();
    emit(
        String.format(
            "/%s: namespace, owner %s, replicas %d, min-replicas %d, metadata group %d",
            name,
            namespace.owner(),
            namespace.get(NamespaceSetting.REPLICAS),
            namespace.get(NamespaceSetting.MIN_REPLICAS),
            namespace.metadataGroup()));
    if (!namespace.get(NamespaceSetting.TRASH).isZero()) {
      emit("  trash: " + namespace.settings().text(NamespaceSetting.TRASH));
    }
    printActivities(skerry, name);
    printDiagnosis(skerry, "namespace " + name, true);
    return true;
  }

  /// Prints the background activities that the health report lists for a namespace.
  private void printActivities(Skerry skerry, String namespace) throws IOException {
    skerry.cluster().health().activities().stream()
        .filter(it -> it.subject().equals(Subject.namespace(namespace)))
        .forEach(it -> emit("  " + it.line()));
  }

  private boolean explainUser(Skerry skerry, String name) throws IOException {
    Optional<UserAccount> match =
        skerry.cluster().users().stream().filter(user -> user.name().equals(name)).findFirst();
    match.ifPresent(
        user ->
            emit(
                String.format(
                    "%s: user, uid %d, primary group %s",
                    name, Integer.toUnsignedLong(user.uid()), user.group())));
    if (match.isPresent()) {
      printDiagnosis(skerry, "user " + name, true);
    }
    return match.isPresent();
  }

  private void explainMetadataGroup(Skerry skerry, int id) throws IOException {
    ClusterDescription.MetadataGroup group =
        skerry.cluster().describe().groups().stream()
            .filter(candidate -> candidate.group() == id)
            .findFirst()
            .orElseThrow(() -> CommandException.of("group/" + id + ": no such metadata group"));
    emit(
        "metadata group "
            + id
            + ": voters "
            + String.join(", ", group.members())
            + "; leader "
            + group.leader().orElse("none"));
    printDiagnosis(skerry, "metadata group " + id, group.leader().isPresent());
  }

  private void explainPlacementGroup(Skerry skerry, int id) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    ClusterDescription.PlacementGroup group =
        description.placementGroups().stream()
            .filter(candidate -> candidate.id() == id)
            .findFirst()
            .orElseThrow(() -> CommandException.of("pg/" + id + ": no such placement group"));
    String layout =
        group.stripe() == 0
            ? group.replicas() + " replicas"
            : "one shard of each chunk in the stripe of pg/" + group.stripe();
    emit("pg/" + id + ": " + layout + ", epoch " + group.epoch());
    Set<String> members = new TreeSet<>();
    Set<String> down = new TreeSet<>();
    for (int member : group.nodes()) {
      Optional<ClusterDescription.Node> node =
          description.nodes().stream().filter(match -> match.id() == member).findFirst();
      node.ifPresent(match -> members.add(match.name()));
      node.filter(match -> !match.isUp()).ifPresent(match -> down.add(match.name()));
      String summary =
          node.map(match -> match.name() + " at site " + match.site() + ", " + match.state())
              .orElse("node " + member + ", unknown");
      String state = group.state(member).orElse(PlacementState.FULL).label();
      emit("  " + summary + (state.equals("full") ? "" : ", " + state));
    }
    boolean found =
        printProblems(skerry, "", it -> mayAffect(it, id, members) || concerns(it, down));
    long completeReplicas =
        group.states().stream()
            .filter(Set.of(PlacementState.FULL, PlacementState.MOVING)::contains)
            .count();
    printVerdict(found, completeReplicas >= group.replicas());
  }

  /// Returns whether a problem names the placement group, or concerns one of its members and has a
  /// truncated list of placement groups.
  static boolean mayAffect(HealthProblem problem, int group, Set<String> members) {
    return Pattern.compile("pg/" + group + "\\b").matcher(problem.description()).find()
        || (problem.description().endsWith(", ...") && concerns(problem, members));
  }

  private void explainFile(Skerry skerry, RemotePath path) throws IOException {
    if (path.isRoot()) {
      throw CommandException.of("/: specify a namespace, for example /demo");
    }
    FileStatus status = skerry.files().stat(path.path());
    NamespaceStatus namespace =
        skerry.cluster().namespaces().stream()
            .filter(candidate -> candidate.name().equals(path.names().getFirst()))
            .findFirst()
            .orElseThrow(() -> CommandException.of(path + ": no such namespace"));
    String type =
        status.isDirectory() ? "directory" : status.isRegular() ? "file" : "symbolic link";
    emit(
        String.format(
            "%s: %s, %d bytes, owner %s, version %d",
            path, type, status.size(), status.owner(), status.version()));
    emit(
        String.format(
            "  encrypted in chunks of up to %d bytes; replicas %d, min-replicas %d, metadata group"
                + " %d%s",
            namespace.chunkBytes(),
            namespace.get(NamespaceSetting.REPLICAS),
            namespace.get(NamespaceSetting.MIN_REPLICAS),
            namespace.metadataGroup(),
            status.isRegular() && status.size() <= namespace.get(NamespaceSetting.INLINE_THRESHOLD)
                ? " (stores files of this size inline)"
                : ""));
    if (namespace.get(NamespaceSetting.ERASURE_CODING).isPresent()) {
      emit("  erasure-coding: " + namespace.settings().text(NamespaceSetting.ERASURE_CODING));
      emit(
          "  erasure-coding-after: "
              + namespace.settings().text(NamespaceSetting.ERASURE_CODING_AFTER));
    }
    printActivities(skerry, path.names().getFirst());
    String namespaceSubject = "namespace " + path.names().getFirst();
    Optional<FileReplicas> replicas =
        status.isRegular() ? replicas(skerry, path) : Optional.of(FileReplicas.NONE);
    replicas.flatMap(FileReplicas::warning).ifPresent(line -> emit("  " + line));
    Set<String> down = replicas.map(FileReplicas::down).orElse(Set.of());
    boolean found =
        printProblems(
            skerry,
            namespaceSubject,
            it -> it.subject().toString().equals(namespaceSubject) || concerns(it, down));
    printVerdict(found, replicas.isPresent() ? down.isEmpty() : isHealthy(skerry));
  }

  /// Returns the availability of a file's replicas, or empty if the file cannot be opened.
  private Optional<FileReplicas> replicas(Skerry skerry, RemotePath path) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    try (FileReader reader = skerry.files().open(path.path())) {
      return Optional.of(FileReplicas.of(reader.locations(0, Long.MAX_VALUE), description.nodes()));
    } catch (SkerryException e) {
      emit("  cannot locate replicas: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean isHealthy(Skerry skerry) throws IOException {
    return skerry.cluster().health().problems().isEmpty();
  }

  private static boolean concerns(HealthProblem problem, Set<String> nodes) {
    return nodes.stream().anyMatch(name -> problem.subject().equals(Subject.storageNode(name)));
  }

  private void printDiagnosis(Skerry skerry, String currentSubject, boolean healthy)
      throws IOException {
    printVerdict(printProblems(skerry, currentSubject), healthy);
  }

  private void printVerdict(boolean problemsFound, boolean healthy) {
    if (!problemsFound) {
      emit(healthy ? "  no action needed" : "  unhealthy; see: skerry health");
    }
  }

  /// Prints the health problems of a subject and returns whether there were any.
  private boolean printProblems(Skerry skerry, String currentSubject) throws IOException {
    return printProblems(
        skerry, currentSubject, problem -> problem.subject().toString().equals(currentSubject));
  }

  /// Prints the matching health problems and returns whether there were any. Omits the subject of
  /// those that concern `currentSubject`.
  private boolean printProblems(
      Skerry skerry, String currentSubject, Predicate<HealthProblem> filter) throws IOException {
    boolean found = false;
    for (HealthProblem problem : skerry.cluster().health().problems()) {
      if (filter.test(problem)) {
        found = true;
        problems.add(HealthCommand.json(problem));
        String subject =
            problem.subject().toString().equals(currentSubject) ? "" : problem.subject() + ": ";
        emit("  " + subject + problem.description() + "; " + problem.automaticAction());
        emit(
            "  operator action: "
                + (problem.operatorAction().isEmpty() ? "none" : problem.operatorAction()));
      }
    }
    return found;
  }
}
