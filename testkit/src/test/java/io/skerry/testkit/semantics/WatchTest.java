package io.skerry.testkit.semantics;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The change feed delivers each event exactly once, reports expired cursors and enforces
/// permissions.
@Tag("e2e")
class WatchTest {
  private static final int WRITERS = 4;

  /// Each round produces three events. The total stays below the retention limit so that a slow
  /// reader loses none.
  private static final int ROUNDS = 150;

  private static final int MAX_RETAINED_EVENTS = 2_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    ClusterSpec spec =
        ClusterSpec.standard()
            .withStorage(0)
            .withSetting("changeFeed.maxEvents", String.valueOf(MAX_RETAINED_EVENTS));
    cluster = LocalCluster.start(spec, directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String text(ChangeEvent event) {
    return event.kind() + " " + event.path();
  }

  /// Creates, renames and removes directories, and returns the expected events.
  private static List<String> write(FileSystem files, String home) throws SkerryException {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      String name = home + "/d" + i;
      files.createDirectory(name, 0755);
      files.rename(name, name + "x", false);
      files.removeDirectory(name + "x");
      expected.addAll(List.of("CREATED " + name, "MOVED " + name + "x", "REMOVED " + name + "x"));
    }
    return expected;
  }

  @Test
  void eventsAreDeliveredExactlyOnceAcrossFailovers() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry reader = cluster.connect("alice");
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
      alice.files().createDirectory("/demo/live", 0755);
      for (int i = 0; i < WRITERS; i++) {
        alice.files().createDirectory("/demo/live/w" + i, 0755);
      }
      try (ChangeFeed feed = reader.files().watch("/demo/live")) {
        List<Future<List<String>>> written = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          String home = "/demo/live/w" + i;
          written.add(writers.submit(() -> write(alice.files(), home)));
        }
        List<ChangeEvent> events = new ArrayList<>();
        int all = WRITERS * ROUNDS * 3;
        int kills = 0;
        while (events.size() < all) {
          if (events.size() > all * (kills + 1) / 4 && kills < 2) {
            kills++;
            String leader = cluster.awaitLeader(1);
            cluster.kill(leader);
            cluster.restart(leader);
          }
          List<ChangeEvent> batch = feed.next(TIMEOUT);
          assertTrue(!batch.isEmpty(), () -> "timed out after " + events.size() + " events");
          events.addAll(batch);
        }
        assertEquals(2, kills);
        assertEquals(List.of(), feed.next(Duration.ofMillis(300)));
        for (int i = 0; i < WRITERS; i++) {
          String home = "/demo/live/w" + i + "/";
          List<String> received =
              events.stream().map(WatchTest::text).filter(it -> it.contains(home)).toList();
          assertEquals(written.get(i).get(), received);
        }
        for (int i = 1; i < events.size(); i++) {
          assertTrue(events.get(i - 1).sequence() < events.get(i).sequence());
        }
        assertResumes(reader.files(), events);
      }
    }
  }

  /// Asserts that resuming from an event's cursor yields exactly the subsequent events.
  private static void assertResumes(FileSystem files, List<ChangeEvent> events) throws Exception {
    int middle = events.size() / 2;
    List<ChangeEvent> resumed = new ArrayList<>();
    try (ChangeFeed feed = files.watch("/demo/live", events.get(middle).cursor())) {
      while (resumed.size() < events.size() - middle - 1) {
        resumed.addAll(feed.next(TIMEOUT));
      }
    }
    assertEquals(
        withoutCursors(events.subList(middle + 1, events.size())), withoutCursors(resumed));
  }

  private static List<String> withoutCursors(List<ChangeEvent> events) {
    return events.stream().map(it -> it.toString().replace(it.cursor(), "")).toList();
  }

  @Test
  void slowReadersCursorExpiresWithoutBlockingWriters() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
      alice.files().createDirectory("/demo/busy", 0755);
      try (var endpoint = new ClusterEndpoint(alice, "/demo/busy");
          ChangeFeed slow = alice.files().watch("/demo/busy")) {
        String syncCursor = endpoint.changes("").cursor();
        List<Future<?>> written = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          String home = "/demo/busy/w" + i;
          written.add(
              writers.submit(() -> {
                alice.files().createDirectory(home, 0755);
                for (int j = 0; j < MAX_RETAINED_EVENTS / WRITERS + 50; j++) {
                  alice.files().setMode(home, j % 2 == 0 ? 0755 : 0700);
                }
                return home;
              }));
        }
        for (Future<?> one : written) {
          one.get();
        }
        String cursor = slow.cursor();
        await()
            .atMost(Duration.ofSeconds(60))
            .until(() ->
                errorCodeOf(() -> alice.files().watch("/demo", cursor))
                    == ErrorCode.CURSOR_EXPIRED);
        assertEquals(ErrorCode.CURSOR_EXPIRED, errorCodeOf(() -> slow.next(TIMEOUT)));
        assertEquals(
            new Endpoint.Hints(Set.of(""), endpoint.changes("").cursor()),
            endpoint.changes(syncCursor));
      }
    }
  }

  private static ErrorCode errorCodeOf(FailingCall call) throws Exception {
    try {
      call.run();
      return ErrorCode.INTERNAL;
    } catch (SkerryException e) {
      return e.errorCode();
    }
  }

  private interface FailingCall {
    Object run() throws Exception;
  }

  @Test
  void hidesEventsInUnreadableDirectories() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      alice.files().createDirectory("/demo/private", 0700);
      alice.files().createDirectory("/demo/public", 0755);
      SkerryException failure =
          assertThrows(SkerryException.class, () -> bob.files().watch("/demo/private"));
      assertEquals(ErrorCode.PERMISSION_DENIED, failure.errorCode());
      try (ChangeFeed all = bob.files().watch("/demo");
          ChangeFeed part = bob.files().watch("/demo/public")) {
        alice.files().createDirectory("/demo/private/secret", 0755);
        alice.files().createDirectory("/demo/public/seen", 0755);
        alice.files().rename("/demo/private/secret", "/demo/public/told", false);

        List<String> expected = List.of("CREATED /demo/public/seen", "CREATED /demo/public/told");
        assertEquals(expected, read(all, 2));
        assertEquals(expected, read(part, 2));

        // Revoking permission stops delivery.
        alice.files().setMode("/demo/public", 0700);
        alice.files().createDirectory("/demo/public/later", 0755);
        assertEquals(List.of("ATTRIBUTES /demo/public"), read(all, 1));
        assertEquals(List.of(), all.next(Duration.ofSeconds(1)));
        assertEquals(ErrorCode.PERMISSION_DENIED, errorCodeOf(() -> part.next(TIMEOUT)));
      }
    }
  }

  private static List<String> read(ChangeFeed feed, int count) throws Exception {
    List<String> received = new ArrayList<>();
    while (received.size() < count) {
      List<ChangeEvent> events = feed.next(TIMEOUT);
      assertTrue(!events.isEmpty(), () -> "timed out after receiving " + received);
      events.forEach(event -> received.add(text(event)));
    }
    return received;
  }

  @Test
  void closeUnblocksReader() throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/quiet", 0755);
      ChangeFeed feed = alice.files().watch("/demo/quiet");
      var read =
          new FutureTask<>(
              () -> assertThrows(IllegalStateException.class, () -> feed.next(Duration.ofDays(1))));
      Thread reader = Thread.ofPlatform().daemon().start(read);
      await().atMost(TIMEOUT).until(() -> reader.getState().name().endsWith("WAITING"));
      feed.close();
      read.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }
}
