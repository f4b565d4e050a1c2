package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.Units;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The state of one external store.
///
/// @param reports what each server that is up last reported about it
/// @param backlogBytes data that tiering or a backup is waiting to copy there
/// @param backlogAge age of the oldest such data; zero if there is none
/// @param storedBytes live data with an intact copy there
/// @param onlyCopyBytes the part of it that is stored nowhere else
public record StoreHealth(
    ExternalStore store,
    Map<Subject, StoreStatus> reports,
    long backlogBytes,
    Duration backlogAge,
    long storedBytes,
    long onlyCopyBytes) {

  /// Returns the servers that cannot use the store.
  public List<Subject> failingServers() {
    return reports.entrySet().stream()
        .filter(it -> !it.getValue().problem().isEmpty())
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(Subject::kind).thenComparing(Subject::id))
        .toList();
  }

  /// Returns whether some data is only in this store, and no storage node can read it.
  boolean blocksReads() {
    List<Subject> readers =
        reports.keySet().stream().filter(it -> it.kind() == Subject.Kind.STORAGE_NODE).toList();
    return onlyCopyBytes > 0 && !readers.isEmpty() && failingServers().containsAll(readers);
  }

  List<HealthProblem> problems(RootGroupSnapshot snapshot) {
    List<HealthProblem> problems = new ArrayList<>();
    outage().ifPresent(problems::add);
    if (snapshot.isRestorePending()) {
      return problems; // a restored cluster does not write yet
    }
    if (!reports.isEmpty() && reports.values().stream().allMatch(StoreStatus::readOnly)) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORE_TAKEN_OVER,
              subject(),
              "a cluster that was restored from a backup of this one has taken over the store",
              "this cluster no longer uploads, backs up or deletes anything there",
              "stop this cluster if the restored one replaces it; otherwise turn tiering off before"
                  + " the other cluster deletes data, and back up to another store"));
    }
    if (backlogBytes > 0 && !snapshot.topology().hasLiveWorker()) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORE_NEEDS_WORKER,
              subject(),
              Units.formatRoundedSize(backlogBytes)
                  + " cannot be uploaded, because no worker is up",
              "the data stays local, and backups to the store wait",
              "start a worker: skerry server worker --config FILE"));
    }
    return problems;
  }

  private Optional<HealthProblem> outage() {
    List<Subject> failing = failingServers();
    if (failing.isEmpty()) {
      return Optional.empty();
    }
    Subject first = failing.getFirst();
    return Optional.of(
        new HealthProblem(
            ProblemCode.STORE_UNAVAILABLE,
            subject(),
            failing,
            "unusable on %d of %d servers; %s reports: %s"
                .formatted(
                    failing.size(),
                    reports.size(),
                    first,
                    Objects.requireNonNull(reports.get(first)).problem()),
            "requests are retried; writes and reads of local data continue"
                + (blocksReads()
                    ? ", but %s that is only in the store cannot be read"
                        .formatted(Units.formatRoundedSize(onlyCopyBytes))
                    : ""),
            "fix the reported cause; to check each server: "
                + ShellCommand.of("skerry store show %s", store.name())));
  }

  /// Describes the uploads and the unfinished backup, if there are any.
  Optional<HealthNotice> activity(RootGroupSnapshot snapshot) {
    List<String> parts = new ArrayList<>();
    snapshot.backups().stream()
        .filter(it -> it.store() == store.id() && !it.complete())
        .forEach(it -> parts.add("backup " + it.id() + " is in progress"));
    if (backlogBytes > 0) {
      parts.add(
          "%s to upload, the oldest written %s ago"
              .formatted(
                  Units.formatRoundedSize(backlogBytes), Units.formatRoundedDuration(backlogAge)));
    }
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HealthNotice(
                NoticeCode.STORE_UPLOAD, subject(), subject() + ": " + String.join("; ", parts)));
  }

  private Subject subject() {
    return Subject.store(store.name());
  }
}
