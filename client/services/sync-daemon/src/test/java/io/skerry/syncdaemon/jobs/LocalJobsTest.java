package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes job definitions without a cluster or a daemon.
final class LocalJobsTest {
  private static final JobOutput SILENT =
      new JobOutput() {
        @Override
        public void note(String line) {}

        @Override
        public void error(String line) {}
      };

  @TempDir Path home = Path.of("");

  private ProcessEnvironment user() {
    return new ProcessEnvironment(Map.of(), home, home);
  }

  private LocalJobs jobs() {
    return new LocalJobs(user(), SILENT);
  }

  private Job job(String name, String id, String folder) {
    return new Job(
        name,
        id,
        FolderSettings.of(home.resolve(folder), "/demo/notes", "laptop"),
        new ClusterSelection(
            home.resolve("config.yaml"),
            Optional.of("main"),
            "alice",
            Optional.of("paris"),
            Optional.of(7)),
        Optional.of(Duration.ofMinutes(15)),
        false);
  }

  private Job define(String id) throws IOException {
    Job job = job("notes", id, "work/notes");
    Files.createDirectories(job.settings().folder());
    JobStore store = JobStore.of(user());
    store.createDirectories();
    store.write(job);
    return job;
  }

  private Job add(String name, String folder) throws IOException {
    Job job = job(name, "", folder);
    return jobs().add(Optional.of(name), job.settings(), job.selection(), job.every());
  }

  private void assertRefused(String name, String folder, String reason) {
    IOException failure = assertThrows(IOException.class, () -> add(name, folder));
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
  }

  @Test
  void findsAJobByNameAndThroughALinkToItsFolder() throws IOException {
    Job job = define("1");
    Path link = Files.createSymbolicLink(home.resolve("link"), job.settings().folder());
    assertEquals(Optional.of(job), jobs().named("notes"));
    assertEquals(Optional.of(job), jobs().ofFolder(link));
    assertEquals(Optional.empty(), jobs().ofFolder(home.resolve("work")));
    assertEquals(Optional.empty(), jobs().named("../jobs/notes"));
  }

  @Test
  void refusesOverlappingFoldersAndUnusableNames() throws IOException {
    Job job = define("1");
    assertRefused("other", "work/notes", "already synchronized by job notes");
    assertRefused("other", "work", "overlaps");
    assertRefused("other", "work/notes/inner", "overlaps");
    assertRefused("notes", "elsewhere", "already exists");
    assertThrows(IllegalArgumentException.class, () -> add("../outside", "elsewhere"));
    assertEquals(List.of(job), jobs().list(_ -> {}));
  }

  @Test
  void aPauseIsStoredAndClearsTheLastFailure() throws IOException {
    Job job = define("1");
    JobStore.of(user())
        .writeStatus(job, SyncStatus.INITIAL.withState(SyncStatus.State.FAILED, "no disk"));
    assertEquals("no disk", jobs().status(job).message());
    jobs().setPaused(job, true);
    assertEquals(Optional.of(job.withPaused(true)), jobs().named("notes"));
    assertEquals("", jobs().status(job).message());
  }

  @Test
  void aRemovedJobLosesItsLogAndCannotAffectItsSuccessor() throws IOException {
    Job first = define("1");
    JobStore.of(user()).log("notes").append("info", "old");
    jobs().remove(first);
    assertFalse(jobs().contains("notes"));
    Job second = define("2");
    assertEquals(List.of(), jobs().log(second).next());
    assertThrows(IOException.class, () -> jobs().setPaused(first, true));
    assertThrows(IOException.class, () -> jobs().remove(first));
    assertEquals(Optional.of(second), jobs().named("notes"));
  }

  @Test
  void onlyOneDaemonRunsAtATime() throws IOException {
    DaemonControl control = new DaemonControl(user(), Optional.empty());
    try (var _ = SyncDaemon.open(user(), SILENT)) {
      assertTrue(control.start().wasRunning());
      assertThrows(IOException.class, () -> SyncDaemon.open(user(), SILENT));
    }
    assertFalse(control.isRunning());
  }
}
