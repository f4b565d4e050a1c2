package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.Conflict;
import io.skerry.sync.Direction;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Problem;
import io.skerry.sync.folder.FolderSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class AlertsTest {
  private final Job notes = job("notes", "alice");
  private long now;
  private Alerts alerts = new Alerts(Set.of(), () -> now);

  private static Job job(String name, String identity) {
    return new Job(
        name,
        "id-" + name,
        new FolderSettings(
            Path.of("/my " + name), "/demo", Direction.BOTH, List.of(), List.of(), 0, "laptop"),
        new ClusterSelection(
            Path.of("/config"), Optional.empty(), identity, Optional.empty(), Optional.empty()),
        Optional.empty(),
        false);
  }

  private static List<Problem> problems(Problem.Kind kind, String... paths) {
    return Stream.of(paths).map(path -> new Problem(path, kind, "reason", 0)).toList();
  }

  private void conflicts(Job job, String... paths) {
    alerts.unresolved(
        job, Stream.of(paths).map(it -> new Conflict(it, Optional.of(it + ".c"), true)).toList());
  }

  private List<String> shown() {
    List<String> texts = new ArrayList<>();
    alerts.announce(it -> texts.add(it.title() + " | " + it.detail() + " | " + it.advice()));
    return texts;
  }

  private int countAfter(Duration time) {
    now += time.toNanos();
    return shown().size();
  }

  @Test
  void conflictsAreSummarizedAndAnnouncedOnceEvenAcrossRestarts() {
    conflicts(notes, "a", "b");
    String advice = " | Run: skerry sync conflicts '/my notes'";
    assertEquals(List.of("Skerry: conflict in notes | a (and 1 more)" + advice), shown());
    conflicts(notes, "a", "b", "c");
    assertEquals(List.of(), shown());
    conflicts(notes, "a", "b", "c", "d");
    now += Alerts.QUIET_PERIOD.toNanos();
    assertEquals(List.of("Skerry: conflict in notes | c (and 1 more)" + advice), shown());

    alerts = new Alerts(alerts.announced(), () -> now);
    alerts.retain(List.of(notes));
    conflicts(notes, "a", "d");
    assertEquals(0, countAfter(Duration.ofDays(1)));
    conflicts(notes, "a", "b");
    assertEquals(List.of("Skerry: conflict in notes | b" + advice), shown());
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETION", "EXPOSED"})
  void heldChangesAreOneConditionUntilTheyAreDecided(Problem.Kind kind) {
    alerts.passed(notes, problems(kind, "m", "n"));
    assertTrue(shown().getFirst().contains("await confirmation | m: reason (and 1 more) | Run:"));
    alerts.passed(notes, problems(kind, "a", "m", "n"));
    assertEquals(0, countAfter(Duration.ofDays(1)));
    alerts.passed(notes, problems(kind, "x"));
    assertEquals(1, shown().size());
  }

  @Test
  void onlyAFailureThatRecursAfterAMinuteIsAnnounced() {
    alerts.failed(notes, new IOException("no disk"));
    assertEquals(0, countAfter(Duration.ofMinutes(5)));
    alerts.passed(notes, List.of());
    alerts.failed(notes, new IOException("no disk"));
    assertEquals(0, countAfter(Duration.ofMinutes(1)));
    alerts.failed(notes, new IOException("no disk"));
    assertEquals(
        List.of("Skerry: notes cannot be synchronized | no disk | Run: skerry sync status notes"),
        shown());
    alerts.failed(notes, new IOException("other words"));
    assertEquals(0, countAfter(Duration.ofDays(1)));
  }

  @Test
  void lastingFileErrorsAreAnnouncedButNotBusyFiles() {
    alerts.passed(notes, problems(Problem.Kind.BUSY, "a"));
    assertEquals(0, countAfter(Duration.ofHours(1)));
    alerts.passed(notes, problems(Problem.Kind.BUSY, "a"));
    alerts.passed(notes, problems(Problem.Kind.ERROR, "a"));
    assertEquals(0, countAfter(Duration.ofMinutes(1)));
    alerts.passed(notes, problems(Problem.Kind.ERROR, "a", "b"));
    assertTrue(shown().getFirst().endsWith("| a: reason | Run: skerry sync log notes"));
  }

  @Test
  void beingOfflineIsNormalForAnHour() {
    var offline = new OfflineException("no response", null);
    for (int minutes : List.of(59, 1)) {
      alerts.failed(notes, offline);
      assertEquals(0, countAfter(Duration.ofMinutes(minutes)));
    }
    alerts.failed(notes, offline);
    assertEquals(1, shown().size());
  }

  static Stream<Throwable> refusals() {
    return Stream.of(
        new SkerryException(ErrorCode.UNAUTHENTICATED, "", "revoked"),
        new OfflineException("", new SkerryException(ErrorCode.SUSPENDED, "", "suspended")),
        new IllegalStateException(new CertificateExpiredException()));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void refusedLoginIsAnnouncedAtOnceAndOnceForAllItsJobs(Throwable refusal) {
    Job photos = job("photos", "alice");
    alerts.failed(notes, refusal);
    assertTrue(shown().getFirst().matches(".*login of alice.*Run: skerry login.*"));
    alerts.passed(photos, List.of()); // has not noticed yet
    alerts.failed(photos, refusal);
    assertEquals(0, countAfter(Duration.ofDays(1)));
    alerts.failed(job("other", "bob"), refusal);
    assertEquals(1, shown().size());

    alerts.passed(notes, List.of());
    alerts.passed(photos, List.of());
    alerts.failed(notes, refusal);
    assertEquals(1, shown().size());
  }

  @Test
  void manyJobsShareOneSummary() {
    Stream.of("a", "b", "c", "d").forEach(name -> conflicts(job(name, "alice"), "f"));
    assertEquals(
        List.of(
            "Skerry: 4 sync problems need attention | Affected: a, b, c, d"
                + " | Run: skerry sync status"),
        shown());
    assertEquals(0, countAfter(Duration.ofDays(1)));
  }

  @Test
  void notificationWaitsForADesktopUnlessItsJobIsPausedOrRemoved() {
    Job paused = job("paused", "alice");
    Stream.of(notes, paused, job("removed", "alice")).forEach(job -> conflicts(job, "a"));
    alerts.announce(_ -> false);
    alerts.retain(List.of(notes, paused.withPaused(true)));
    assertEquals(0, countAfter(Alerts.QUIET_PERIOD));
    assertEquals(1, countAfter(Alerts.RETRY_DELAY));
    alerts.retain(List.of());
    assertEquals(Set.of(), alerts.announced());
  }
}
