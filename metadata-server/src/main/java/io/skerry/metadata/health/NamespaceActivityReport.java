package io.skerry.metadata.health;

import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// What the trash, recoding and the count for a first quota have to do, in words. Reads a few
/// counters of each namespace and one row of its trash. Every user may ask for `health`, so no file
/// is named.
public final class NamespaceActivityReport {
  private final Instant now;
  private final List<String> lines = new ArrayList<>();

  /// Namespaces whose trash only waits. That is how they usually are, so they share one line.
  private int waiting;

  public NamespaceActivityReport(Instant now) {
    this.now = now;
  }

  /// As this server's replicas have it.
  static NamespaceActivityReport of(RootGroupSnapshot rows, List<GroupReplica> data, Instant now) {
    NamespaceActivityReport work = new NamespaceActivityReport(now);
    for (GroupReplica replica : data) {
      try (View view = replica.appliedView()) {
        rows.namespaces().stream()
            .filter(namespace -> namespace.group() == replica.group())
            .forEach(namespace -> work.add(view, namespace));
      }
    }
    return work;
  }

  /// @param state of its group
  public void add(StateReader state, Namespace namespace) {
    if (QuotaScanWalk.scannedDirectory(state, namespace.id()) != 0) {
      say(namespace, "counts a large directory for its first quota, which is not exact until then");
    }
    addTranscode(state, namespace);
    ExpireTrash.oldest(state, namespace.id()).ifPresent(row -> addTrash(state, namespace, row));
  }

  private void addTranscode(StateReader state, Namespace namespace) {
    long left = Transcode.of(namespace).bytesLeft(state);
    if (left == 0) {
      return;
    }
    String line = "has up to %d MiB left to recode".formatted(Math.ceilDiv(left, 1 << 20));
    ClusterMap map = ClusterMap.of(state);
    if (map.nodes().stream().noneMatch(node -> node.role() == Role.WORKER && node.up())) {
      line += "; that waits for a worker: skerry server worker --config FILE";
    } else if (!BackgroundWriteHeadroom.suffices(map, namespace.policy())) {
      line += "; that waits for storage nodes that are up and a tenth free: skerry node list";
    }
    say(namespace, line);
  }

  private void addTrash(StateReader state, Namespace namespace, TrashedInode oldest) {
    Instant due = Instant.ofEpochSecond(namespace.trashSeconds(), oldest.removedNanos());
    if (TrashEviction.lacking(state, namespace)) {
      say(namespace, "is short of quota: the oldest things leave its trash before their time");
    } else if (due.isBefore(now)) {
      long seconds = Duration.between(due, now).toSeconds();
      say(namespace, "lets go of old things in its trash; one was due " + seconds + " s ago");
    } else {
      waiting++;
    }
  }

  /// `explain` finds the lines of a namespace by how they begin.
  private void say(Namespace namespace, String what) {
    lines.add("/" + namespace.name() + ' ' + what);
  }

  public List<String> activities() {
    List<String> all = new ArrayList<>(lines);
    if (waiting > 0) {
      all.add(
          "the trash of %d %s holds things whose time is not over"
              .formatted(waiting, waiting == 1 ? "namespace" : "namespaces"));
    }
    return all;
  }
}
