package io.skerry.cli.admin;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Diagnosis;
import io.skerry.client.admin.Diagnostics;
import io.skerry.client.admin.Outage;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Labeled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
  private static final Pattern NUMBERED =
      Pattern.compile("(pg|(?:metadata )?group)[/ ]([0-9]{1,9})");
  private static final List<Subject.Kind> SERVERS =
      List.of(Subject.Kind.METADATA_SERVER, Subject.Kind.STORAGE_NODE, Subject.Kind.WORKER);
  private static final List<Subject.Kind> NAMED =
      Stream.concat(
              SERVERS.stream(),
              Stream.of(Subject.Kind.NAMESPACE, Subject.Kind.USER, Subject.Kind.STORE))
          .toList();
  private static final String ANY_SERVER = "node ";

  /// @param problems those of all diagnoses and of the outage
  private record Result(
      String subject,
      List<Diagnosis> diagnoses,
      List<HealthProblem> problems,
      Optional<Outage> outage) {}

  @Option(
      names = "--json",
      description = "Print a JSON object with the keys subject, diagnoses, problems and outage.")
  private boolean json;

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "1..*",
      description =
          "A subject from skerry health, a name, a path, group/N (metadata group) or pg/N"
              + " (placement group).")
  private List<String> words = List.of();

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
    List<Diagnosis> diagnoses;
    try (Skerry skerry = new Connections(context()).allowingStopped(json).open(paths)) {
      outage = OutageOutput.detect(context(), skerry, paths);
      if (outage.isPresent() && outage.get().affects(namespace)) {
        diagnoses = List.of();
      } else if (path) {
        diagnoses =
            List.of(
                skerry
                    .diagnostics()
                    .diagnoseFile(Operands.single(skerry.files(), paths.getFirst()).path()));
      } else {
        diagnoses = diagnose(skerry.diagnostics(), subject);
      }
    }
    print(subject, diagnoses, outage);
    return outage.isPresent() ? ExitCode.FAILED : ExitCode.DONE;
  }

  private void print(String subject, List<Diagnosis> diagnoses, Optional<Outage> outage) {
    List<String> lines = new ArrayList<>();
    List<HealthProblem> problems = new ArrayList<>();
    if (diagnoses.isEmpty()) {
      lines.add(subject + ": details are unavailable without a quorum");
    }
    for (Diagnosis diagnosis : diagnoses) {
      lines.addAll(DiagnosisText.lines(diagnosis));
      problems.addAll(diagnosis.problems());
    }
    for (HealthProblem problem : outage.map(Outage::problems).orElse(List.of())) {
      problems.add(problem);
      lines.add(problem.subject() + ": " + problem.code().tag(problem.description()));
      lines.add("  operator action: " + problem.operatorAction());
    }
    outage.ifPresent(it -> lines.addAll(new OutageOutput(it).lines()));
    if (json) {
      terminal().json(new Result(subject, diagnoses, problems, outage));
    } else {
      lines.forEach(this::printLine);
    }
  }

  /// Returns at least one diagnosis.
  private static List<Diagnosis> diagnose(Diagnostics diagnostics, String text) throws IOException {
    List<Diagnosis> found = new ArrayList<>();
    for (Subject candidate : candidates(text)) {
      diagnostics.diagnose(candidate).ifPresent(found::add);
    }
    if (!found.isEmpty()) {
      return found;
    }
    Matcher numbered = NUMBERED.matcher(text);
    if (numbered.matches()) {
      throw CommandException.of(
          numbered.group(1).equals("pg")
              ? "pg/" + numbered.group(2) + ": no such placement group"
              : "group/" + numbered.group(2) + ": no such metadata group");
    }
    if (text.startsWith(Subject.Kind.STORE.noun() + ' ')) {
      throw CommandException.of(text + ": no problems are reported; see: skerry store list");
    }
    throw CommandException.of(
        text
            + ": not a known server, namespace or user, nor group/N, pg/N or a path; see: skerry"
            + " node list");
  }

  /// Returns what an operand may stand for. A bare name may be any server, namespace or user.
  static List<Subject> candidates(String text) {
    Matcher numbered = NUMBERED.matcher(text);
    if (numbered.matches()) {
      int id = Integer.parseInt(numbered.group(2));
      return List.of(
          numbered.group(1).equals("pg") ? Subject.placementGroup(id) : Subject.metadataGroup(id));
    }
    if (text.startsWith(ANY_SERVER)) {
      return SERVERS.stream()
          .map(it -> new Subject(it, text.substring(ANY_SERVER.length())))
          .toList();
    }
    for (Subject.Kind kind : NAMED) {
      if (text.startsWith(kind.noun() + ' ')) {
        return List.of(new Subject(kind, text.substring(kind.noun().length() + 1)));
      }
    }
    return Stream.of(
            NAMED.stream().map(it -> new Subject(it, text)),
            Labeled.parse(Job.class, text).map(Subject::job).stream(),
            Stream.of(Subject.Kind.values())
                .filter(it -> it != Subject.Kind.FILE && it.noun().equals(text))
                .map(Subject::of))
        .flatMap(it -> it)
        .toList();
  }
}
