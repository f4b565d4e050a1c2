package io.skerry.syncdaemon.jobs;

import io.skerry.client.spi.FailureText;
import io.skerry.proto.types.Sha256;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.syncdaemon.desktop.Notification;
import io.skerry.syncdaemon.folder.SyncText;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which conditions of the jobs deserve a notification. Each is announced once, until it
/// ends. Performs no I/O. Thread-safe.
///
/// A topic is one kind of condition of one job. Its conditions have keys, such as their paths.
final class Alerts {
  /// Further conditions of a topic are collected for this long.
  static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

  /// A desktop may appear later, for example if the daemon starts at boot.
  static final Duration RETRY_DELAY = Duration.ofMinutes(5);

  private static final int MAX_NOTIFICATIONS_AT_ONCE = 3;

  private final LongSupplier clock;
  private final Map<String, Topic> topics = new TreeMap<>();
  private final Map<String, Set<String>> announced = new HashMap<>();

  /// Maps the IDs of the jobs that the cluster refuses to their topic, which they may share.
  private final Map<String, String> refused = new HashMap<>();

  private final Semaphore changes = new Semaphore(0);

  /// @param since the time of the first observation
  /// @param lasting whether it was observed again after the delay of its kind
  private record Condition(String detail, long since, boolean lasting) {}

  private record Topic(
      Job job, AlertKind kind, Map<String, Condition> conditions, long quietUntil) {}

  /// @param earlier a result of [#announced()]
  /// @param clock in nanoseconds
  Alerts(Set<String> earlier, LongSupplier clock) {
    this.clock = clock;
    for (String entry : earlier) {
      String[] parts = entry.split(" ", 2);
      announced(parts[0]).add(parts[parts.length - 1]);
    }
  }

  /// Records a pass that ran to its end.
  synchronized void passed(Job job, List<Problem> problems) {
    observeHeld(job, AlertKind.DELETION, details(problems, Problem.Kind.DELETION));
    observeHeld(job, AlertKind.EXPOSED, details(problems, Problem.Kind.EXPOSED));
    observe(job, AlertKind.FILE_ERROR, details(problems, Problem.Kind.ERROR));
    observe(job, AlertKind.FAILED, Map.of());
    observe(job, AlertKind.OFFLINE, Map.of());
    refused.remove(job.id());
    if (!refused.containsValue(name(job, AlertKind.LOGIN))) {
      observe(job, AlertKind.LOGIN, Map.of());
    }
  }

  /// Records all unresolved conflicts of a job.
  synchronized void unresolved(Job job, List<Conflict> conflicts) {
    Map<String, String> details = new HashMap<>();
    conflicts.forEach(it -> details.put(it.copy().orElse(it.path()), it.path()));
    observe(job, AlertKind.CONFLICT, details);
  }

  /// Records that a job could not start or complete a pass.
  synchronized void failed(Job job, Throwable failure) {
    AlertKind kind = AlertKind.of(failure);
    if (kind == AlertKind.LOGIN) {
      refused.put(job.id(), name(job, kind));
    }
    observe(job, kind, Map.of("", FailureText.describe(failure)));
  }

  /// Forgets removed jobs, and the pending notifications of paused ones.
  synchronized void retain(List<Job> jobs) {
    Set<String> names = new HashSet<>();
    Set<String> running = new HashSet<>();
    for (Job job : jobs) {
      Stream.of(AlertKind.values()).forEach(kind -> names.add(name(job, kind)));
      if (!job.paused()) {
        running.add(job.id());
      }
    }
    announced.keySet().retainAll(names);
    refused.keySet().retainAll(running);
    topics.values().removeIf(topic -> !running.contains(topic.job().id()));
  }

  private static Map<String, String> details(List<Problem> problems, Problem.Kind kind) {
    Map<String, String> details = new TreeMap<>();
    problems.stream()
        .filter(problem -> problem.kind() == kind)
        .forEach(problem -> details.put(problem.path(), SyncText.describe(problem)));
    return details;
  }

  /// Held changes need one decision, even if their number grows, so one path stands for all.
  private void observeHeld(Job job, AlertKind kind, Map<String, String> details) {
    Set<String> known = announced(name(job, kind));
    Optional<String> path =
        Stream.concat(known.stream(), details.keySet().stream())
            .filter(details::containsKey)
            .findFirst();
    observe(
        job,
        kind,
        path.map(it -> Map.of(it, details.get(it) + more(details.size()))).orElse(Map.of()));
  }

  private void observe(Job job, AlertKind kind, Map<String, String> details) {
    String name = name(job, kind);
    long now = clock.getAsLong();
    Topic before = topics.getOrDefault(name, new Topic(job, kind, Map.of(), now));
    Map<String, Condition> conditions = new TreeMap<>();
    details.forEach((key, detail) -> {
      Condition old = before.conditions().get(key);
      long since = old == null ? now : old.since();
      conditions.put(key, new Condition(detail, since, now - since >= kind.delay().toNanos()));
    });
    topics.put(name, new Topic(job, kind, conditions, before.quietUntil()));
    if (announced(name).retainAll(details.keySet()) || !pending(name).isEmpty()) {
      changes.release();
    }
  }

  /// The jobs of one identity share the topic of its login.
  private static String name(Job job, AlertKind kind) {
    ClusterSelection login = job.selection();
    return kind
        + "-"
        + (kind == AlertKind.LOGIN
            ? Sha256.hex(login.source() + "\n" + login.cluster() + "\n" + login.identity())
            : job.id());
  }

  private Set<String> announced(String topic) {
    return announced.computeIfAbsent(topic, _ -> new HashSet<>());
  }

  /// Returns the conditions that have been announced and have not ended.
  synchronized Set<String> announced() {
    Set<String> entries = new HashSet<>();
    announced.forEach((topic, keys) -> keys.forEach(key -> entries.add(topic + " " + key)));
    return entries;
  }

  /// Returns the details of a topic's conditions that await a notification, by key.
  private SortedMap<String, String> pending(String name) {
    SortedMap<String, String> details = new TreeMap<>();
    Topic topic = topics.get(name);
    if (topic != null) {
      topic
          .conditions()
          .forEach((key, condition) -> {
            if (condition.lasting() && !announced(name).contains(key)) {
              details.put(key, condition.detail());
            }
          });
    }
    return details;
  }

  private static String more(int total) {
    return total > 1 ? " (and " + (total - 1) + " more)" : "";
  }

  /// Waits until [#announce] may have work.
  void awaitChange() throws InterruptedException {
    boolean waiting;
    synchronized (this) {
      waiting = topics.keySet().stream().anyMatch(name -> !pending(name).isEmpty());
    }
    boolean _ =
        changes.tryAcquire(waiting ? QUIET_PERIOD.toSeconds() : Long.MAX_VALUE, TimeUnit.SECONDS);
    changes.drainPermits();
  }

  /// The new conditions of a topic.
  private record Due(String name, Topic topic, SortedMap<String, String> details) {
    Notification notification() {
      String first = details.firstEntry().getValue();
      return topic.kind().notification(topic.job(), first + more(details.size()));
    }
  }

  /// Shows the notifications that are due, or a summary if there are many.
  ///
  /// @param desktop returns whether it has shown a notification; may block without delaying others
  void announce(Predicate<Notification> desktop) {
    List<Due> due = due();
    if (due.size() > MAX_NOTIFICATIONS_AT_ONCE) {
      String jobs =
          due.stream()
              .map(it -> it.topic().job().name())
              .distinct()
              .sorted()
              .collect(Collectors.joining(", "));
      boolean shown =
          desktop.test(
              new Notification(
                  "Skerry: " + due.size() + " sync problems need attention",
                  "Affected: " + jobs,
                  "Run: skerry sync status"));
      due.forEach(it -> attempted(it, shown));
    } else {
      due.forEach(it -> attempted(it, desktop.test(it.notification())));
    }
  }

  private synchronized List<Due> due() {
    long now = clock.getAsLong();
    return topics.entrySet().stream()
        .filter(entry -> now - entry.getValue().quietUntil() >= 0)
        .map(entry -> new Due(entry.getKey(), entry.getValue(), pending(entry.getKey())))
        .filter(it -> !it.details().isEmpty())
        .toList();
  }

  private synchronized void attempted(Due due, boolean shown) {
    Topic topic = topics.get(due.name());
    if (topic == null) {
      return;
    }
    if (shown) {
      due.details().keySet().stream()
          .filter(topic.conditions()::containsKey)
          .forEach(announced(due.name())::add);
    }
    long quietUntil = clock.getAsLong() + (shown ? QUIET_PERIOD : RETRY_DELAY).toNanos();
    topics.put(due.name(), new Topic(topic.job(), topic.kind(), topic.conditions(), quietUntil));
  }
}
