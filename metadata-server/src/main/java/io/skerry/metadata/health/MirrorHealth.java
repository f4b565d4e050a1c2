package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// The state of this cluster's mirror links. Any user may run `health`, so messages contain neither
/// paths nor the service's error text.
///
/// @param links the links of each namespace that has any, by its name
public record MirrorHealth(Map<String, List<Mirror>> links, long nowMillis) {
  /// A link is behind if its lag exceeds two intervals by this much.
  private static final long LAG_GRACE_MILLIS = 5 * 60_000;

  private static final int MAX_LISTED = 20;
  private static final long IMPORT_WARNING_MILLIS = Duration.ofDays(7).toMillis();

  /// Reads the links from the local replicas.
  static MirrorHealth of(RootGroupSnapshot snapshot, LocalGroups groups, long nowMillis) {
    Map<String, List<Mirror>> links = new TreeMap<>();
    for (Namespace namespace : snapshot.namespaces()) {
      groups
          .group(namespace.group())
          .map(replica -> replica.readApplied(view -> view.mirrors(namespace.id())))
          .filter(it -> !it.isEmpty())
          .ifPresent(it -> links.put(namespace.name(), it));
    }
    return new MirrorHealth(links, nowMillis);
  }

  /// Returns the sum of a value over all links.
  public double sum(ToDoubleFunction<Mirror> value) {
    return all().mapToDouble(value).sum();
  }

  private Stream<Mirror> all() {
    return links.values().stream().flatMap(List::stream);
  }

  /// Returns a notice for each link.
  public List<HealthNotice> activities() {
    List<HealthNotice> lines = new ArrayList<>();
    links.forEach((name, own) ->
        own.forEach(link ->
            lines.add(
                new HealthNotice(
                    NoticeCode.MIRROR_PROGRESS,
                    Subject.namespace(name),
                    "/" + name + ' ' + describe(link)))));
    return lines;
  }

  /// Names the namespaces without a link, if others are mirrored to another cluster.
  Optional<HealthNotice> unlinked(RootGroupSnapshot snapshot) {
    List<String> names =
        snapshot.namespaces().stream()
            .map(Namespace::name)
            .filter(it -> !links.containsKey(it))
            .sorted()
            .toList();
    boolean mirrored =
        all()
            .filter(it -> it.role() == MirrorConfig.Role.PRIMARY)
            .anyMatch(it -> !it.config().peer().clusterId().equals(snapshot.clusterId()));
    if (!mirrored || names.isEmpty()) {
      return Optional.empty();
    }
    int listed = Math.min(names.size(), MAX_LISTED);
    String text =
        "not mirrored, and unavailable after a failover: /"
            + String.join(", /", names.subList(0, listed))
            + (listed == names.size() ? "" : " and " + (names.size() - listed) + " more");
    return Optional.of(new HealthNotice(NoticeCode.NAMESPACE_NOT_MIRRORED, Subject.CLUSTER, text));
  }

  /// Returns a warning for each link whose recent imports differ from their source.
  List<HealthNotice> importWarnings(RootGroupSnapshot snapshot) {
    List<HealthNotice> lines = new ArrayList<>();
    links.forEach((name, own) -> {
      for (Mirror link : own) {
        AccessExchange exchange = snapshot.accounts().accessExchange(link.namespace(), link.id());
        long recent =
            exchange.notices().stream()
                .filter(it -> nowMillis - it.atMillis() < IMPORT_WARNING_MILLIS)
                .count();
        if (recent > 0 || !exchange.omissions().isEmpty()) {
          String state =
              exchange.omissions().isEmpty()
                  ? "has " + recent + " new import notice(s)"
                  : "omits shares or credentials";
          String text =
              "mirror %s %s; see: %s"
                  .formatted(
                      link.name(), state, ShellCommand.of("skerry mirror status %s", link.name()));
          lines.add(
              new HealthNotice(NoticeCode.MIRROR_ACCOUNTS_DIFFER, Subject.namespace(name), text));
        }
      }
    });
    return lines;
  }

  private String describe(Mirror link) {
    MirrorReport report = link.report();
    String point =
        link.snapshots()
            .recoveryPoint()
            .map(it -> ", recovery point " + it.sourceTime().truncatedTo(ChronoUnit.SECONDS))
            .orElse(link.role() == MirrorConfig.Role.PEER ? "" : ", no recovery point yet");
    return ("mirror %s with %s (%s%s): lag %d s, backlog %d files, %d bytes, %d conflicts,"
            + " %d divergent%s")
        .formatted(
            link.name(),
            link.config().peer().siteName(),
            link.role().label(),
            link.config().settings().paused() ? ", paused" : "",
            link.lagMillis(nowMillis) / 1_000,
            report.backlogFiles(),
            report.backlogBytes(),
            report.conflicts(),
            report.divergent(),
            point);
  }

  /// Returns what needs an operator, under the subject of each link's namespace.
  public List<HealthProblem> problems() {
    List<HealthProblem> problems = new ArrayList<>();
    links.forEach((name, own) -> {
      for (Mirror link : own) {
        NamedLink named = new NamedLink(name, link);
        roleProblem(named).ifPresent(problems::add);
        serviceProblem(named).ifPresent(problems::add);
        if (link.report().divergent() > 0) {
          problems.add(
              named.problem(
                  ProblemCode.MIRROR_DIVERGENT,
                  "has " + link.report().divergent() + " divergent path(s)",
                  "other paths are mirrored",
                  "status"));
        }
      }
    });
    return problems;
  }

  private record NamedLink(String namespace, Mirror link) {
    HealthProblem problem(ProblemCode code, String state, String effect, String command) {
      return new HealthProblem(
          code,
          Subject.namespace(namespace),
          "mirror %s with %s %s".formatted(link.name(), link.config().peer().siteName(), state),
          effect,
          "run: " + ShellCommand.of("skerry mirror %s %s", command, link.name()));
    }
  }

  private static Optional<HealthProblem> roleProblem(NamedLink named) {
    String effect = "the namespace is read-only";
    if (named.link().role() == MirrorConfig.Role.PROMOTING) {
      return Optional.of(
          named.problem(
              ProblemCode.MIRROR_FAILOVER_UNFINISHED,
              "has an unfinished failover",
              effect,
              "failover"));
    }
    return named
        .link()
        .config()
        .freezeReason()
        .map(it ->
            named.problem(
                ProblemCode.MIRROR_FROZEN, "is frozen " + it.describe(), effect, "status"));
  }

  private Optional<HealthProblem> serviceProblem(NamedLink named) {
    Mirror link = named.link();
    MirrorConfig.Settings settings = link.config().settings();
    long lag = link.lagMillis(nowMillis);
    if (settings.paused()) {
      return Optional.empty();
    } else if (link.isSilent(nowMillis)) {
      String retained =
          link.snapshots().names().isEmpty() ? "" : ", and its snapshots retain deleted data";
      return Optional.of(
          named.problem(
              ProblemCode.MIRROR_SERVICE_SILENT,
              "has had no report from its service for "
                  + link.reportAgeMillis(nowMillis) / 1_000
                  + " s",
              "nothing is mirrored" + retained,
              "run"));
    } else if (!link.report().error().isEmpty()) {
      return Optional.of(
          named.problem(
              ProblemCode.MIRROR_ERROR, "reports an error", "the service retries", "status"));
    } else if ((lag - LAG_GRACE_MILLIS) / 2 > settings.interval().toMillis()) {
      return Optional.of(
          named.problem(
              ProblemCode.MIRROR_BEHIND,
              "is " + lag / 1_000 + " s behind",
              "the service is copying",
              "status"));
    }
    return Optional.empty();
  }
}
