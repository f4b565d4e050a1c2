package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// How many areas of files wait for workers, in words.
public final class CompactionReport {
  /// Areas are counted up to here.
  private static final int MAX_COUNTED = 10_000;

  /// Without a worker it matters from so many areas on ...
  private static final int AREAS_NOTABLE = 64;

  /// ... or when so many extents have come to one.
  private static final int PIECES_NOTABLE = 5_000;

  private final List<CompactionCandidate> areas;

  private CompactionReport(List<CompactionCandidate> areas) {
    this.areas = areas;
  }

  static CompactionReport of(List<GroupReplica> data) {
    List<CompactionCandidate> areas = new ArrayList<>();
    data.forEach(replica -> areas.addAll(waiting(replica)));
    return new CompactionReport(areas);
  }

  private static List<CompactionCandidate> waiting(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      return view.scan(CompactionCandidate.all(), MAX_COUNTED);
    }
  }

  /// Areas of one group, up to ten thousand.
  public static int count(GroupReplica replica) {
    return waiting(replica).size();
  }

  /// What workers have before them; empty if nothing waits.
  Optional<String> activity() {
    return areas.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%d stretches of files, up to 64 MiB each, are in many pieces; workers compact them"
                .formatted(areas.size()));
  }

  /// That nobody compacts files, once it matters.
  Optional<HealthProblem> problem(RootGroupSnapshot rows) {
    boolean worker = rows.nodes().stream().anyMatch(CompactionReport::works);
    boolean notable =
        areas.size() >= AREAS_NOTABLE
            || areas.stream().anyMatch(area -> area.pieces() >= PIECES_NOTABLE);
    return worker || !notable
        ? Optional.empty()
        : Optional.of(
            new HealthProblem(
                "files",
                "some are in very many pieces, and no worker runs that could compact them",
                "they are read and written all the same, more slowly, and take more space",
                "start a worker: skerry server worker --config FILE"));
  }

  private static boolean works(Node node) {
    return node.role() == Role.WORKER && node.up();
  }
}
