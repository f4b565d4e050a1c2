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
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who follows changes misses none and hears of none twice, is told when he comes too late, and
/// learns nothing that he may not see.
class WatchTest {
  private static final int WRITERS = 4;

  /// Rounds of three changes: together fewer than are kept, so that a slow machine loses none.
  private static final int ROUNDS = 150;

  private static final int EVENTS_KEPT = 2_000;
  private static final Duration WAIT = Duration.ofSeconds(20);

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    ClusterSpec spec =
        ClusterSpec.standard()
            .withStorage(0)
            .withSetting("changeFeed.maxEvents", String.valueOf(EVENTS_KEPT));
    cluster = LocalCluster.start(spec, directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String text(ChangeEvent event) {
    return event.kind() + " " + event.path();
  }

  /// Makes, renames and removes directories; answers what must be told of it.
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
  void noEventIsLostOrToldTwiceWhileLeadersDie() throws Exception {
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
          List<ChangeEvent> more = feed.next(WAIT);
          assertTrue(!more.isEmpty(), () -> "nothing comes after " + events.size() + " events");
          events.addAll(more);
        }
        assertEquals(2, kills);
        assertEquals(List.of(), feed.next(Duration.ofMillis(300)));
        for (int i = 0; i < WRITERS; i++) {
          String home = "/demo/live/w" + i + "/";
          List<String> told =
              events.stream().map(WatchTest::text).filter(it -> it.contains(home)).toList();
          assertEquals(written.get(i).get(), told);
        }
        for (int i = 1; i < events.size(); i++) {
          assertTrue(events.get(i - 1).sequence() < events.get(i).sequence());
        }
        resumes(reader.files(), events);
      }
    }
  }

  /// From the place of any event on come exactly those behind it.
  private static void resumes(FileSystem files, List<ChangeEvent> events) throws Exception {
    int middle = events.size() / 2;
    List<ChangeEvent> again = new ArrayList<>();
    try (ChangeFeed feed = files.watch("/demo/live", events.get(middle).cursor())) {
      while (again.size() < events.size() - middle - 1) {
        again.addAll(feed.next(WAIT));
      }
    }
    assertEquals(events.subList(middle + 1, events.size()), again);
  }

  @Test
  void whoComesTooLateIsToldAndHoldsNobodyUp() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
      alice.files().createDirectory("/demo/busy", 0755);
      try (ChangeFeed slow = alice.files().watch("/demo/busy")) {
        List<Future<?>> written = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          String home = "/demo/busy/w" + i;
          written.add(
              writers.submit(
                  () -> {
                    alice.files().createDirectory(home, 0755);
                    for (int j = 0; j < EVENTS_KEPT / WRITERS + 50; j++) {
                      alice.files().setMode(home, j % 2 == 0 ? 0755 : 0700);
                    }
                    return home;
                  }));
        }
        for (Future<?> one : written) {
          one.get();
        }
        String place = slow.cursor();
        await()
            .atMost(Duration.ofSeconds(60))
            .until(
                () -> code(() -> alice.files().watch("/demo", place)) == ErrorCode.CURSOR_EXPIRED);
        assertEquals(ErrorCode.CURSOR_EXPIRED, code(() -> slow.next(WAIT)));
      }
    }
  }

  private static ErrorCode code(Failing call) throws Exception {
    try {
      call.run();
      return ErrorCode.INTERNAL;
    } catch (SkerryException e) {
      return e.errorCode();
    }
  }

  private interface Failing {
    Object run() throws Exception;
  }

  @Test
  void whoMayNotSeeADirectoryLearnsNothingOfIt() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      alice.files().createDirectory("/demo/private", 0700);
      alice.files().createDirectory("/demo/public", 0755);
      SkerryException refused =
          assertThrows(SkerryException.class, () -> bob.files().watch("/demo/private"));
      assertEquals(ErrorCode.PERMISSION_DENIED, refused.errorCode());
      try (ChangeFeed all = bob.files().watch("/demo");
          ChangeFeed part = bob.files().watch("/demo/public")) {
        alice.files().createDirectory("/demo/private/secret", 0755);
        alice.files().createDirectory("/demo/public/seen", 0755);
        alice.files().rename("/demo/private/secret", "/demo/public/told", false);

        List<String> told = List.of("CREATED /demo/public/seen", "CREATED /demo/public/told");
        assertEquals(told, read(all, 2));
        assertEquals(told, read(part, 2));

        // A right that is taken away ends it.
        alice.files().setMode("/demo/public", 0700);
        alice.files().createDirectory("/demo/public/later", 0755);
        assertEquals(List.of("ATTRIBUTES /demo/public"), read(all, 1));
        assertEquals(List.of(), all.next(Duration.ofSeconds(1)));
        assertEquals(ErrorCode.PERMISSION_DENIED, code(() -> part.next(WAIT)));
      }
    }
  }

  private static List<String> read(ChangeFeed feed, int count) throws Exception {
    List<String> told = new ArrayList<>();
    while (told.size() < count) {
      List<ChangeEvent> events = feed.next(WAIT);
      assertTrue(!events.isEmpty(), () -> "only " + told);
      events.forEach(event -> told.add(text(event)));
    }
    return told;
  }

  @Test
  void closingEndsAWaitAtOnce() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      alice.files().createDirectory("/demo/quiet", 0755);
      ChangeFeed feed = alice.files().watch("/demo/quiet");
      Future<IllegalStateException> ended =
          other.submit(() -> assertThrows(IllegalStateException.class, () -> feed.next(WAIT)));
      await().pollDelay(Duration.ofMillis(300)).until(() -> !ended.isDone());
      long before = System.nanoTime();
      feed.close();
      ended.get();
      assertTrue(System.nanoTime() - before < 1_500_000_000L);
    }
  }
}
