package io.skerry.metadata.health;

import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.snapshot.MaintainSnapshots;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.query.OldKeyUsage;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.conversion.ShareConversion;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/// Describes pending trash expiry, transcoding, quota scans and refused scheduled snapshots. Any
/// user may run `health`, so messages never contain file names.
public final class NamespaceActivityReport {
  private final Instant now;
  private final List<HealthNotice> lines = new ArrayList<>();

  /// The namespaces whose trash has only unexpired entries. This is the normal state, so they share
  /// one line.
  private final List<Subject> namespacesWithTrash = new ArrayList<>();

  public NamespaceActivityReport(Instant now) {
    this.now = now;
  }

  /// Builds the report from the local replicas.
  static NamespaceActivityReport of(
      RootGroupSnapshot snapshot, List<GroupReplica> data, Instant now) {
    NamespaceActivityReport report = new NamespaceActivityReport(now);
    for (GroupReplica replica : data) {
      try (View view = replica.appliedView()) {
        snapshot.namespaces().stream()
            .filter(namespace -> namespace.group() == replica.group())
            .forEach(namespace -> report.add(view, namespace));
        Namespaces.beingPurged(view).forEach(namespace -> report.addPurge(view, namespace));
      }
    }
    return report;
  }

  /// @param state reader of the namespace's metadata group
  public void add(StateReader state, Namespace namespace) {
    if (QuotaScanWalk.scannedDirectory(state, namespace.id()) != 0) {
      addLine(
          namespace,
          NoticeCode.QUOTA_SCAN,
          "is running an initial quota scan of a large directory; usage is approximate until it"
              + " completes");
    }
    if (new ShareConversion(state, namespace).isRunning()) {
      addLine(
          namespace,
          NoticeCode.SHARE_CONVERSION,
          "is converting its shares after the upgrade; they apply, but cannot be changed yet");
    }
    addTranscode(state, namespace);
    state
        .get(Reencryption.key(namespace.id()))
        .filter(row -> !row.isComplete())
        .ifPresent(row -> addReencryption(state, namespace, row));
    new MaintainSnapshots(EpochNanos.now(InstantSource.fixed(now)), namespace.id())
        .refusal(state, namespace)
        .ifPresent(reason ->
            addLine(
                namespace,
                NoticeCode.SNAPSHOTS_SKIPPED,
                "is skipping scheduled snapshots. " + reason));
    ExpireTrash.oldest(state, namespace.id()).ifPresent(row -> addTrash(state, namespace, row));
  }

  private void addPurge(StateReader state, Namespace namespace) {
    int id = namespace.id();
    long bytes =
        state.counter(Counter.Kind.BYTES_LIVE, id) + state.counter(Counter.Kind.HISTORY_BYTES, id);
    lines.add(
        new HealthNotice(
            NoticeCode.NAMESPACE_PURGE,
            Subject.namespace(namespace.name()),
            "deleted namespace /%s is being purged: %d inodes, %d history rows and %d MiB left"
                .formatted(
                    namespace.name(),
                    state.counter(Counter.Kind.INODES_LIVE, id),
                    state.counter(Counter.Kind.HISTORY_ROWS, id),
                    Math.ceilDiv(bytes, 1 << 20))));
  }

  private void addTranscode(StateReader state, Namespace namespace) {
    long remainingBytes = Transcode.of(namespace).bytesLeft(state);
    if (remainingBytes == 0) {
      return;
    }
    String line =
        "has up to %d MiB left to transcode".formatted(Math.ceilDiv(remainingBytes, 1 << 20));
    ClusterMap map = ClusterMap.of(state);
    if (map.nodes().stream().noneMatch(node -> node.role() == Role.WORKER && node.up())) {
      line += "; waiting for a worker: skerry server worker --config FILE";
    } else if (!BackgroundWriteHeadroom.isSufficient(map, namespace.policy())) {
      line += "; waiting for storage nodes that are up and have 10% free space: skerry node list";
    }
    addLine(namespace, NoticeCode.TRANSCODING, line);
  }

  private void addReencryption(StateReader state, Namespace namespace, Reencryption row) {
    String next =
        new OldKeyUsage(state, row)
            .obstacle()
            .map(it -> "waiting for " + it)
            .orElse(
                "see: " + ShellCommand.of("skerry key reencrypt /%s --status", namespace.name()));
    addLine(
        namespace,
        NoticeCode.REENCRYPTION,
        "is being re-encrypted, with %d file(s) queued; %s".formatted(row.pendingFiles(), next));
  }

  private void addTrash(StateReader state, Namespace namespace, TrashedInode oldest) {
    Instant expiry = Instant.ofEpochSecond(namespace.trashSeconds(), oldest.removedNanos());
    if (TrashEviction.needsEviction(state, namespace)) {
      addLine(
          namespace,
          NoticeCode.TRASH_EVICTION,
          "is low on quota; writes will evict the oldest trash entries");
    } else if (expiry.isBefore(now)) {
      long seconds = Duration.between(expiry, now).toSeconds();
      addLine(
          namespace,
          NoticeCode.TRASH_PURGE,
          "is purging expired trash entries; the oldest expired " + seconds + " s ago");
    } else {
      namespacesWithTrash.add(Subject.namespace(namespace.name()));
    }
  }

  private void addLine(Namespace namespace, NoticeCode code, String message) {
    lines.add(
        new HealthNotice(
            code, Subject.namespace(namespace.name()), "/" + namespace.name() + ' ' + message));
  }

  public List<HealthNotice> activities() {
    List<HealthNotice> all = new ArrayList<>(lines);
    int count = namespacesWithTrash.size();
    if (count > 0) {
      all.add(
          new HealthNotice(
              NoticeCode.TRASH_RETAINED,
              Subject.CLUSTER,
              namespacesWithTrash,
              "unexpired trash entries in %d %s"
                  .formatted(count, count == 1 ? "namespace" : "namespaces")));
    }
    return all;
  }
}
