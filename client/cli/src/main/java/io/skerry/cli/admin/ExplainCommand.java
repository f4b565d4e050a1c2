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

/// Says in plain words how something is and what, if anything, a person must do.
@Command(
    name = "explain",
    header = "Say how something is, and what to do if it is not well.",
    description =
        "Whatever skerry health names can be explained: a server of any role, a group of metadata"
            + " servers, a placement group, a namespace; a file and a user too.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry explain s1",
      "  skerry explain node s1",
      "  skerry explain group 1",
      "  skerry explain pg/7",
      "  skerry explain namespace demo",
      "  skerry explain file /demo/report.pdf"
    })
public final class ExplainCommand implements Callable<Integer> {
  private static final Pattern NUMBERED = Pattern.compile("(pg|group)[/ ][0-9]{1,9}");
  private static final String ANY_SERVER = "node ";

  @Option(names = "--json", description = "One JSON object: subject, lines and problems.")
  private boolean json;

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "1..*",
      description = "As skerry health prints it, the bare name, group/N, pg/N, or a path.")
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

  /// A name, bare or behind the words for its kind. Two kinds may have the same name: all that have
  /// it are explained.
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
              + ": no server, namespace or user of that name (nor group/N, pg/N or path);"
              + " see: skerry node list");
    }
  }

  /// What can be explained by name, in the words of `skerry health`.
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
              ? "  follows all groups without a vote; nobody waits for it"
              : "  votes in " + (votes.isEmpty() ? "no group" : "groups " + votes));
      description.groups().stream()
          .filter(group -> group.leader().filter(name::equals).isPresent())
          .forEach(group -> say("  leads group " + group.group()));
    }
    problems(skerry, kind.words + ' ' + name, node.state().equals("up"));
    return true;
  }

  /// In how many placement groups a node is what.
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
            "/%s: namespace of %s, %d copies, at least %d before a write ends; metadata in"
                + " group %d",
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

  /// What the service does with a namespace, or what was done to it.
  private void activities(Skerry skerry, String namespace) throws IOException {
    skerry.cluster().health().activities().stream()
        .filter(line -> line.startsWith("/" + namespace + ' '))
        .forEach(line -> say("  " + line));
  }

  private boolean user(Skerry skerry, String name) throws IOException {
    Optional<UserAccount> known =
        skerry.cluster().users().stream().filter(user -> user.name().equals(name)).findFirst();
    known.ifPresent(
        user -> say(String.format("%s: user, uid %d, group %s", name, user.uid(), user.group())));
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
                () -> CommandException.of("group/" + number + ": no such group of metadata"));
    say(
        "group "
            + number
            + ": on "
            + String.join(", ", group.members())
            + ", led by "
            + group.leader().orElse("nobody"));
    problems(skerry, "group " + number, group.leader().isPresent());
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
            ? group.replicas() + " copies"
            : "a fragment of each chunk in the stripe of pg/" + group.stripe();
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

  /// Whether a problem names a placement group, or is one of a member whose list is cut short.
  static boolean mayName(HealthReport.Problem problem, int group, Set<String> members) {
    return Pattern.compile("pg/" + group + "\\b").matcher(problem.what()).find()
        || (problem.what().endsWith(", ...") && concerns(problem, members));
  }

  private void file(Skerry skerry, RemotePath path) throws IOException {
    if (path.isRoot()) {
      throw CommandException.of("/: name a namespace, for example /demo");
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
            "  sealed in chunks of up to %d bytes, written in %d copies, at least %d before a"
                + " write ends; metadata in group %d%s",
            namespace.chunkBytes(),
            namespace.replicas(),
            namespace.minReplicas(),
            namespace.metadataGroup(),
            status.isRegular() && status.size() <= namespace.inlineBytes()
                ? ", which keeps files of this size itself"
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

  /// Empty for who may not read the file.
  private Optional<FileReplicas> replicas(Skerry skerry, RemotePath path) throws IOException {
    ClusterDescription description = skerry.cluster().describe();
    try (FileReader reader = skerry.files().open(path.path())) {
      return Optional.of(FileReplicas.of(reader.locations(0, Long.MAX_VALUE), description.nodes()));
    } catch (SkerryException e) {
      say("  where its copies are cannot be seen: " + e.getMessage());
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
      say(well ? "  nothing is to be done" : "  not well, see: skerry health");
    }
  }

  /// Prints what health says of a subject; answers whether it says anything.
  private boolean printed(Skerry skerry, String about) throws IOException {
    return printed(skerry, about, problem -> problem.subject().equals(about));
  }

  /// @param about the subject that need not be named again
  private boolean printed(Skerry skerry, String about, Predicate<HealthReport.Problem> which)
      throws IOException {
    boolean found = false;
    for (HealthReport.Problem problem : skerry.cluster().health().problems()) {
      if (which.test(problem)) {
        found = true;
        problems.add(HealthCommand.json(problem));
        String subject = problem.subject().equals(about) ? "" : problem.subject() + ": ";
        say("  " + subject + problem.what() + "; " + problem.doing());
        say("  you: " + (problem.todo().isEmpty() ? "nothing" : problem.todo()));
      }
    }
    return found;
  }
}
