package io.skerry.cli.admin;

import io.skerry.cli.admin.namespace.NamespaceSetting;
import io.skerry.cli.admin.node.NodeUse;
import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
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
        "Accepts any subject that skerry health reports (a server, metadata group, placement group or namespace), a file or a user.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry explain s1",
      "  skerry explain node s1",
      "  skerry explain metadata group 1",
      "  skerry explain pg/7",
      "  skerry explain namespace demo",
      "  skerry explain file /demo/report.pdf"
    })
public final class ExplainCommand implements Callable<Integer> {
  private static final Pattern NUMBERED = Pattern.compile("(pg|(metadata )?group)[/ ][0-9]{1,9}");
  private static final String ANY_SERVER = "node ";

  @Option(names = "--json", description = "Print a JSON object with the keys subject, lines and problems.")
  private boolean json;

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "1..*",
      description = "A subject from skerry health, a name, a path, group/N (metadata group) or pg/N (placement group).")
  private List<String> words = List.of();

  private final CommandContext shell;
  private final List<String> lines = new ArrayList<>();
  private final List<Object> problems = new ArrayList<>();

  public ExplainCommand(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    String subject = String.join(" ", words).replaceFirst("^file (?=/|\\w+://)", "");
    boolean path = subject.startsWith("/") || subject.contains("://");
    List<RemotePath> paths = path ? List.of(RemotePath.parse(subject)) : List.of();
    try (Skerry skerry = new Connections(shell).open(paths)) {
      if (path) {
        file(skerry, paths.getFirst());
      } else if (NUMBERED.matcher(subject).matches()) {
        int number = Integer.parseInt(subject.substring(subject.length() - digits(subject)));
        if (subject.startsWith("pg")) {
          group(skerry, number);
        } else {
          metadataGroup(skerry, number);
        }
      } else {
        named(skerry, subject);
      }
    }
    if (json) {
      Object all = Json.object("subject", subject, "lines", lines, "problems", problems);
      shell.terminal().line(Json.text(all));
    }
    return ExitCode.DONE;
  }

  private void say(String line) {
    if (json) {
      lines.add(line.strip());
    } else {
      shell.terminal().line(line);
    }
  }

  private static int digits(String subject) {
    return subject.length() - 1 - Math.max(subject.lastIndexOf('/'), subject.lastIndexOf(' '));
  }

  /// Explains a name, optionally prefixed with its kind. Without a prefix, explains every server,
  /// namespace and user that has the name.
  private void named(Skerry skerry, String subject) throws IOException {
    Optional<Kind> kind =
        Arrays.stream(Kind.values()).filter(k -> subject.startsWith(k.words + ' ')).findFirst();
    String name = kind.map(k -> subject.substring(k.words.length() + 1)).orElse(subject);
    List<Kind> kinds = kind.map(List::of).orElse(List.of(Kind.values()));
    if (subject.startsWith(ANY_SERVER)) {
      name = subject.substring(ANY_SERVER.length());
      kinds = List.of(Kind.METADATA, Kind.STORAGE, Kind.WORKER);
    }
    boolean found = false;
    for (Kind wanted : kinds) {
      found |=
          switch (wanted) {
            case NAMESPACE -> namespace(skerry, name);
            case USER -> user(skerry, name);
            default -> node(skerry, wanted, name);
          };
    }
    if (!found && !printed(skerry, subject)) {
      throw CommandException.of(
          subject
              + ": not a known server, namespace or user, nor group/N, pg/N or a path; see: skerry node list");
    }
  }

  /// The kinds of named subject, labeled as in `skerry health`.
  private enum Kind {
    METADATA("metadata server"),
    STORAGE("storage node"),
    WORKER("worker"),
    NAMESPACE("namespace"),
    USER("user");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  private boolean node(Skerry skerry, Kind kind, String name) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    Optional<ClusterDescription.Node> known =
        description.nodes().stream()
            .filter(node -> node.name().equals(name))
            .filter(node -> node.role().equals(kind.name().toLowerCase(Locale.ROOT)))
            .findFirst();
    if (known.isEmpty()) {
      return false;
    }
    ClusterDescription.Node node = known.get();
    String place = node.site().isEmpty() ? "" : " at site " + node.site() + ", rack " + node.rack();
    String address = node.address().isEmpty() ? "" : ", " + node.address();
    say(name + ": " + kind.words + place + address + ", " + node.condition());
    if (kind == Kind.STORAGE) {
      say("  " + membership(description, node.id()));
      new NodeUse(description, node).lines().forEach(line -> say("  " + line));
    } else if (kind == Kind.METADATA) {
      String votes =
          description.groups().stream()
              .filter(group -> group.members().contains(name))
              .map(group -> String.valueOf(group.group()))
              .collect(Collectors.joining(", "));
      say(
          node.duty().equals("learner")
              ? "  learner (non-voting replica) in all metadata groups"
              : "  voter in " + (votes.isEmpty() ? "no metadata group" : "metadata groups " + votes));
      description.groups().stream()
          .filter(group -> group.leader().filter(name::equals).isPresent())
          .forEach(group -> say("  leader of metadata group " + group.group()));
    }
    problems(skerry, kind.words + ' ' + name, node.state().equals("up"));
    return true;
  }

  /// Summarizes a node's placement group memberships by state.
  private static String membership(ClusterDescription description, int node) {
    Map<String, Integer> states = new TreeMap<>();
    for (ClusterDescription.PlacementGroup group : description.placementGroups()) {
      group.state(node).ifPresent(state -> states.merge(state, 1, Integer::sum));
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

  private boolean namespace(Skerry skerry, String name) throws IOException {
    Optional<NamespaceStatus> known =
        skerry.cluster().namespaces().stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst();
    if (known.isEmpty()) {
      return false;
    }
    NamespaceStatus namespace = known.get();
    say(
        String.format(
            "/%s: namespace, owner %s, replicas %d, min-replicas %d, metadata group %d",
            name,
            namespace.owner(),
            namespace.replicas(),
            namespace.minReplicas(),
            namespace.metadataGroup()));
    if (namespace.trashSeconds() > 0) {
      say("  " + NamespaceSetting.TRASH.line(namespace));
    }
    activities(skerry, name);
    problems(skerry, "namespace " + name, true);
    return true;
  }

  /// Prints the background activities that the health report lists for a namespace.
  private void activities(Skerry skerry, String namespace) throws IOException {
    skerry.cluster().health().activities().stream()
        .filter(line -> line.startsWith("/" + namespace + ' '))
        .forEach(line -> say("  " + line));
  }

  private boolean user(Skerry skerry, String name) throws IOException {
    Optional<UserAccount> known =
        skerry.cluster().users().stream().filter(user -> user.name().equals(name)).findFirst();
    known.ifPresent(
        user -> say(String.format("%s: user, uid %d, primary group %s", name, user.uid(), user.group())));
    if (known.isPresent()) {
      problems(skerry, "user " + name, true);
    }
    return known.isPresent();
  }

  private void metadataGroup(Skerry skerry, int number) throws IOException {
    ClusterDescription.MetadataGroup group =
        skerry.cluster().describe().groups().stream()
            .filter(candidate -> candidate.group() == number)
            .findFirst()
            .orElseThrow(
                () -> CommandException.of("group/" + number + ": no such metadata group"));
    say(
        "metadata group "
            + number
            + ": voters "
            + String.join(", ", group.members())
            + "; leader "
            + group.leader().orElse("none"));
    problems(skerry, "metadata group " + number, group.leader().isPresent());
  }

  private void group(Skerry skerry, int number) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    ClusterDescription.PlacementGroup group =
        description.placementGroups().stream()
            .filter(candidate -> candidate.id() == number)
            .findFirst()
            .orElseThrow(() -> CommandException.of("pg/" + number + ": no such placement group"));
    String keeps =
        group.stripe() == 0
            ? group.replicas() + " replicas"
            : "one shard of each chunk in the stripe of pg/" + group.stripe();
    say("pg/" + number + ": " + keeps + ", epoch " + group.epoch());
    Set<String> members = new TreeSet<>();
    Set<String> down = new TreeSet<>();
    for (int member : group.nodes()) {
      Optional<ClusterDescription.Node> node =
          description.nodes().stream().filter(known -> known.id() == member).findFirst();
      node.ifPresent(known -> members.add(known.name()));
      node.filter(known -> !known.state().equals("up")).ifPresent(known -> down.add(known.name()));
      String words =
          node.map(known -> known.name() + " at site " + known.site() + ", " + known.state())
              .orElse("node " + member + ", unknown");
      String state = group.state(member).orElse("full");
      say("  " + words + (state.equals("full") ? "" : ", " + state));
    }
    boolean found = printed(skerry, "", it -> mayName(it, number, members) || concerns(it, down));
    long whole = group.states().stream().filter(Set.of("full", "moving")::contains).count();
    conclude(found, whole >= group.replicas());
  }

  /// Returns whether a problem names the placement group, or concerns one of its members and has a
  /// truncated list of placement groups.
  static boolean mayName(HealthReport.Problem problem, int group, Set<String> members) {
    return Pattern.compile("pg/" + group + "\\b").matcher(problem.what()).find()
        || (problem.what().endsWith(", ...") && concerns(problem, members));
  }

  private void file(Skerry skerry, RemotePath path) throws IOException {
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
    say(
        String.format(
            "%s: %s, %d bytes, owner %s, version %d",
            path, type, status.size(), status.owner(), status.version()));
    say(
        String.format(
            "  encrypted in chunks of up to %d bytes; replicas %d, min-replicas %d, metadata group %d%s",
            namespace.chunkBytes(),
            namespace.replicas(),
            namespace.minReplicas(),
            namespace.metadataGroup(),
            status.isRegular() && status.size() <= namespace.inlineBytes()
                ? " (stores files of this size inline)"
                : ""));
    if (namespace.coding().isPresent()) {
      say("  " + NamespaceSetting.ERASURE_CODING.line(namespace));
      say("  " + NamespaceSetting.ERASURE_CODING_AFTER.line(namespace));
    }
    activities(skerry, path.names().getFirst());
    String own = "namespace " + path.names().getFirst();
    Optional<FileReplicas> replicas =
        status.isRegular() ? replicas(skerry, path) : Optional.of(FileReplicas.NONE);
    replicas.flatMap(FileReplicas::words).ifPresent(line -> say("  " + line));
    Set<String> down = replicas.map(FileReplicas::down).orElse(Set.of());
    boolean found = printed(skerry, own, it -> it.subject().equals(own) || concerns(it, down));
    conclude(found, replicas.isPresent() ? down.isEmpty() : healthy(skerry));
  }

  /// Returns the availability of a file's replicas, or empty if the file cannot be opened.
  private Optional<FileReplicas> replicas(Skerry skerry, RemotePath path) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    try (FileReader reader = skerry.files().open(path.path())) {
      return Optional.of(FileReplicas.of(reader.locations(0, Long.MAX_VALUE), description.nodes()));
    } catch (SkerryException e) {
      say("  cannot locate replicas: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean healthy(Skerry skerry) throws IOException {
    return skerry.cluster().health().problems().isEmpty();
  }

  private static boolean concerns(HealthReport.Problem problem, Set<String> nodes) {
    return nodes.stream().anyMatch(name -> problem.subject().equals("storage node " + name));
  }

  private void problems(Skerry skerry, String about, boolean well) throws IOException {
    conclude(printed(skerry, about), well);
  }

  private void conclude(boolean problemsFound, boolean well) {
    if (!problemsFound) {
      say(well ? "  no action needed" : "  unhealthy; see: skerry health");
    }
  }

  /// Prints the health problems of a subject and returns whether there were any.
  private boolean printed(Skerry skerry, String about) throws IOException {
    return printed(skerry, about, problem -> problem.subject().equals(about));
  }

  /// Prints the matching health problems and returns whether there were any. Omits the subject of
  /// those that concern `currentSubject`.
  private boolean printed(Skerry skerry, String about, Predicate<HealthReport.Problem> which)
      throws IOException {
    boolean found = false;
    for (HealthReport.Problem problem : skerry.cluster().health().problems()) {
      if (which.test(problem)) {
        found = true;
        problems.add(HealthCommand.json(problem));
        String subject = problem.subject().equals(about) ? "" : problem.subject() + ": ";
        say("  " + subject + problem.what() + "; " + problem.doing());
        say("  operator action: " + (problem.todo().isEmpty() ? "none" : problem.todo()));
      }
    }
    return found;
  }
}
