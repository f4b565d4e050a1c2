package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.NamespaceKeys;
import io.skerry.metadata.maintenance.repair.RepairBacklog;
import io.skerry.metadata.maintenance.repair.RepairProgress;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What is wrong with the cluster, as far as the leader of group 0 sees it, and who does something
/// about it.
public final class HealthCheck {
  /// A node with less than this part of its capacity free is low on space.
  private static final int LOW_SPACE_PARTS = 20;

  /// Debts are counted up to here.
  private static final int MAX_MISSING_REPLICAS_COUNTED = 100_000;

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final HeartbeatTracker ledger;
  private final InstantSource clock;
  private final RepairProgress progress = new RepairProgress();

  public HealthCheck(
      LocalGroups groups, RootGroupCache directory, HeartbeatTracker ledger, InstantSource clock) {
    this.groups = groups;
    this.directory = directory;
    this.ledger = ledger;
    this.clock = clock;
  }

  /// How bad it is.
  public enum Status {
    /// Everything is as the policies say.
    OK,
    /// Something is missing; files are read and written all the same.
    DEGRADED,
    /// Some files cannot be written or read.
    FAILED
  }

  /// The whole.
  ///
  /// @param missingReplicas copies still to be made
  /// @param inconsistent pairs of a placement group and a storage node that differ
  /// @param activities what the cluster does although nothing is wrong, a line each
  /// @param warnings configured lack of redundancy, such as a single replica; does not affect the
  ///   status
  public record Report(
      Status status,
      List<HealthProblem> problems,
      long missingReplicas,
      long inconsistent,
      List<String> activities,
      List<String> warnings) {
    public Report {
      problems = List.copyOf(problems);
      activities = List.copyOf(activities);
      warnings = List.copyOf(warnings);
    }
  }

  /// Notes how far repair is; now and then, by one thread.
  public void measure() {
    RootGroupSnapshot rows = directory.current();
    List<PlacementGroup> all = groups.root().leading() ? rows.placementGroups() : List.of();
    RepairBacklog backlog = new RepairBacklog(all, new RepairReport(groups, rows, ledger)::sound);
    if (backlog.filling()) {
      progress.note(RepairState.of(groups.data(), backlog::replicas), System.nanoTime());
    } else {
      progress.rest();
    }
  }

  /// Looks at everything now.
  public Report report() {
    RootGroupSnapshot rows = directory.current();
    List<HealthProblem> problems = new ArrayList<>();
    List<Node> storage = rows.nodes().stream().filter(node -> node.role() == Role.STORAGE).toList();
    new PeerHealth(groups, ledger).addProblems(rows, problems);
    new KeyHealth(rows).addProblems(ledger.voters(), problems);
    boolean led = addGroupProblems(problems);
    new ServerHealth(ledger).addProblems(rows.nodes(), problems);
    RepairReport repair = new RepairReport(groups, rows, ledger);
    storage.forEach(node -> addNodeProblems(node, repair, problems));
    problems.addAll(repair.groupProblems());
    long inconsistent = addInconsistencies(rows, problems);
    addWorkerProblems(rows, problems);
    CompactionReport compaction = CompactionReport.of(groups.data());
    compaction.problem(rows).ifPresent(problems::add);
    problems.addAll(new ErasureCodingReport(rows).problems());
    BackupReport.restored(rows).ifPresent(problems::add);
    Optional<String> held = BackupReport.held(rows, groups.data());
    held.filter(it -> storage.stream().anyMatch(this::low))
        .map(BackupReport::shortage)
        .ifPresent(problems::add);
    PauseReport pauses = PauseReport.of(directory);
    problems.addAll(pauses.problems());
    boolean writable = addPlacementProblems(rows, storage, problems) && led;
    List<MissingReplica> missingReplicas = missingReplicas();
    addLacking(
        missingReplicas.stream().filter(missingReplica -> !repair.moves(missingReplica)).count(),
        problems);
    Status status = problems.isEmpty() ? Status.OK : Status.DEGRADED;
    writable &= !ServerHealth.allFull(ledger.voters()) && !repair.anyOutOfReach();
    return new Report(
        writable ? status : Status.FAILED,
        problems,
        missingReplicas.size(),
        inconsistent,
        Stream.of(
                pauses.activities().stream(),
                progress.words().filter(it -> !problems.isEmpty()).stream(),
                repair.movement().stream(),
                repair.awaited().stream(),
                RepairReport.crowding(rows).stream(),
                new ErasureCodingReport(rows).activities().stream(),
                held.stream(),
                compaction.activity().stream(),
                NamespaceActivityReport.of(rows, groups.data(), clock.instant())
                    .activities()
                    .stream(),
                rows.unreported().stream().map(HealthCheck::unreported).distinct(),
                NamespaceKeys.activities(rows, groups).stream())
            .flatMap(lines -> lines)
            .toList(),
        warnings(rows));
  }

  private List<String> warnings(RootGroupSnapshot rows) {
    List<String> warnings = new ArrayList<>();
    if (groups.root().members().size() == 1) {
      warnings.add("metadata has one replica; add two metadata servers to survive the loss of one");
    }
    for (var namespace : rows.namespaces()) {
      if (namespace.policy().replicas() == 1) {
        warnings.add(
            "namespace %s has one replica; add nodes, then run: skerry namespace set %s %s"
                .formatted(
                    namespace.name(),
                    namespace.name(),
                    namespace.policy().sites().anywhere() ? "replicas=3" : "sites=SITE=N,..."));
      } else if (namespace.policy().minReplicas() == 1) {
        warnings.add("namespace " + namespace.name() + " acknowledges writes after one replica");
      }
    }
    return warnings;
  }

  private static void addLacking(long lacking, List<HealthProblem> problems) {
    if (lacking > 0) {
      problems.add(
          new HealthProblem(
              "copies",
              lacking + (lacking == 1 ? " copy is" : " copies are") + " still to be made",
              "the nodes that should have them fetch them when they are up",
              ""));
    }
  }

  private static String unreported(Token token) {
    return "%s %s has a certificate and has never reported: start it, or: skerry node revoke %s"
        .formatted(token.role().word(), token.name(), token.name());
  }

  private long addInconsistencies(RootGroupSnapshot rows, List<HealthProblem> problems) {
    return RepairState.of(
        groups.data(),
        facts -> new InconsistencyReport(facts.groups(), rows).addProblems(problems));
  }

  /// Whether every group has a leader. Group 0 has: its leader is the one that looks.
  private boolean addGroupProblems(List<HealthProblem> problems) {
    boolean led = true;
    for (GroupReplica replica : groups.data()) {
      if (replica.leaderAddress().isEmpty() || outvoted(replica)) {
        led = false;
        problems.add(
            new HealthProblem(
                "group " + replica.group(),
                "no leader is known: its namespaces can be neither read nor changed, and no drain"
                    + " or backup ends",
                "it elects one as soon as a majority of its metadata servers answers",
                "start the metadata servers that are down: skerry node list"));
      }
    }
    return led;
  }

  /// Whether half of its voters are down: a learner never notices that its leader is gone.
  private boolean outvoted(GroupReplica replica) {
    List<String> members = replica.members();
    long down =
        ledger.voters().stream().filter(it -> !it.up() && members.contains(it.address())).count();
    return !replica.leading() && 2 * down >= Math.max(1, members.size());
  }

  private void addWorkerProblems(RootGroupSnapshot rows, List<HealthProblem> problems) {
    for (Node node : rows.nodes()) {
      if (node.role() == Role.WORKER && !node.up()) {
        problems.add(
            new HealthProblem(
                "worker " + node.name(),
                "down, last heard of %d s ago".formatted(ledger.silence(node.id()).toSeconds()),
                "nothing waits for it",
                "start it: skerry server worker --config FILE, on its machine"));
      }
    }
  }

  private void addNodeProblems(Node node, RepairReport repair, List<HealthProblem> problems) {
    String subject = "storage node " + node.name();
    if (!node.up() && !repair.replaced(node)) {
      problems.add(
          new HealthProblem(
              subject,
              "down, last heard of %d s ago".formatted(ledger.silence(node.id()).toSeconds()),
              repair.doingAbout(node),
              "start it, or see why " + node.address() + " is not reached"));
    }
    repair.drainProblem(node).ifPresent(problems::add);
    Node.Space space = space(node);
    if (node.up() && space.full()) {
      problems.add(
          new HealthProblem(
              subject,
              "the disk of %s is full: nothing of its %d MiB is free beyond its reserve"
                  .formatted(node.name(), mebibytes(space.capacityBytes())),
              "new chunks go to other nodes; it is read and deletes go on",
              "delete files, free space on its disk or add storage nodes"));
    } else if (low(node)) {
      problems.add(
          new HealthProblem(
              subject,
              "%d MiB free of %d MiB"
                  .formatted(mebibytes(space.freeBytes()), mebibytes(space.capacityBytes())),
              "it refuses new chunks below its reserve",
              "delete files or add storage nodes"));
    }
  }

  private boolean low(Node node) {
    Node.Space space = space(node);
    return node.up() && space.freeBytes() < space.capacityBytes() / LOW_SPACE_PARTS;
  }

  private Node.Space space(Node node) {
    return ledger.space(node.id()).orElse(node.space());
  }

  /// Whether every namespace can be written.
  private boolean addPlacementProblems(
      RootGroupSnapshot rows, List<Node> storage, List<HealthProblem> problems) {
    boolean writable = true;
    for (var namespace : rows.namespaces()) {
      int replicas = namespace.policy().replicas();
      SiteReplicas sites = namespace.policy().sites();
      List<Node> up =
          storage.stream().filter(node -> node.up() && sites.allows(node.place().site())).toList();
      List<Node> roomy = up.stream().filter(node -> !space(node).full()).toList();
      boolean placed =
          rows.placementGroups().stream().anyMatch(group -> group.keeps(replicas, sites));
      Optional<String> lacking =
          sites.names().stream().filter(site -> at(up, site) < sites.at(site)).findFirst();
      if (lacking.isPresent()) {
        problems.add(
            new HealthProblem(
                "namespace " + namespace.name(),
                "bound to %s, and %d storage nodes are up at %s"
                    .formatted(sites, at(up, lacking.get()), lacking.get()),
                "the copies of that site are made nowhere else",
                "start or add storage nodes at " + lacking.get()));
      } else if (!placed) {
        problems.add(
            new HealthProblem(
                "namespace " + namespace.name(),
                "no placement group of %d copies, %d storage nodes are up"
                    .formatted(replicas, up.size()),
                "groups are made as soon as there are enough nodes",
                "start %d storage nodes".formatted(replicas)));
      }
      writable &= placed && replicasOn(roomy, sites) >= namespace.policy().minReplicas();
    }
    return writable;
  }

  /// How many copies of one chunk these nodes may take.
  private static long replicasOn(List<Node> nodes, SiteReplicas sites) {
    return sites.anywhere()
        ? nodes.size()
        : sites.names().stream().mapToLong(site -> Math.min(sites.at(site), at(nodes, site))).sum();
  }

  private static long at(List<Node> nodes, String site) {
    return nodes.stream().filter(node -> node.place().site().equals(site)).count();
  }

  private List<MissingReplica> missingReplicas() {
    List<MissingReplica> missingReplicas = new ArrayList<>();
    for (GroupReplica replica : groups.data()) {
      try (View view = replica.appliedView()) {
        missingReplicas.addAll(view.scan(MissingReplica.all(), MAX_MISSING_REPLICAS_COUNTED));
      }
    }
    return missingReplicas;
  }

  private static long mebibytes(long bytes) {
    return bytes >> 20;
  }
}
