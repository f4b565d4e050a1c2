package io.skerry.storage.traffic;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StreamLimiterTest {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StreamLimiter limit = new StreamLimiter(1, 2, Duration.ofMinutes(1), timer);
  private final List<String> admitted = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private StreamLimiter.Permit enter(String name) {
    return enter(limit, "alice", name);
  }

  private StreamLimiter.Permit enter(StreamLimiter at, String user, String name) {
    return at.acquire(user, () -> admitted.add(name), () -> admitted.add(name + " refused"));
  }

  private void awaitAdmitted(String... names) {
    await().atMost(Duration.ofSeconds(10)).until(() -> admitted.equals(List.of(names)));
  }

  @Test
  void slowStreamsLendTheirPlaces() {
    StreamLimiter.Permit slow = enter("slow");
    StreamLimiter.Permit second = enter("second");
    StreamLimiter.Permit third = enter("third");
    assertEquals(List.of("slow"), admitted);
    slow.suspend();
    slow.suspend();
    awaitAdmitted("slow", "second");
    slow.resume();
    assertEquals(2, limit.admitted());
    second.release();
    assertEquals(1, limit.waiting(), "the slow one has its place again");
    slow.release();
    awaitAdmitted("slow", "second", "third");
    third.suspend();
    third.release();
    assertEquals(0, limit.admitted());
    var _ = enter("fourth");
    awaitAdmitted("slow", "second", "third", "fourth");
  }

  @Test
  void onlySoManyRest() {
    for (String name : List.of("a", "b", "c")) {
      enter(name).suspend();
    }
    var _ = enter("d");
    awaitAdmitted("a", "b", "c");
    assertEquals(1, limit.waiting());
  }

  @Test
  void whoHasAllPlacesKeepsNobodyOut() {
    StreamLimiter eight = new StreamLimiter(8, 0, Duration.ofMinutes(1), timer);
    for (int i = 0; i < 8; i++) {
      var _ = enter(eight, "greedy", "greedy");
    }
    admitted.clear();
    for (String user : List.of("greedy", "bob", "bob", "carol", "dave")) {
      var _ = enter(eight, user, user);
    }
    assertEquals(
        List.of("greedy refused", "bob", "bob refused", "carol", "dave refused"), admitted);
  }

  @Test
  void whoHasLessWaitsLess() {
    StreamLimiter.Permit first = enter("alice 1");
    var _ = enter("alice 2");
    var _ = enter("alice 3");
    StreamLimiter.Permit spare = enter(limit, "bob", "bob");
    StreamLimiter.Permit carol = enter(limit, "carol", "carol");
    awaitAdmitted("alice 1", "bob", "alice 3 refused");
    spare.release();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol");
    carol.release();
    assertEquals(1, limit.waiting(), "the spare place is not for who has the others");
    first.release();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol", "alice 2");
  }
}
