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

  private StreamLimiter.Entry enter(String name) {
    return enter(limit, "alice", name);
  }

  private StreamLimiter.Entry enter(StreamLimiter at, String user, String name) {
    return at.enter(user, () -> admitted.add(name), () -> admitted.add(name + " refused"));
  }

  private void awaitAdmitted(String... names) {
    await().atMost(Duration.ofSeconds(10)).until(() -> admitted.equals(List.of(names)));
  }

  @Test
  void slowStreamsLendTheirPlaces() {
    StreamLimiter.Entry slow = enter("slow");
    StreamLimiter.Entry second = enter("second");
    StreamLimiter.Entry third = enter("third");
    assertEquals(List.of("slow"), admitted);
    slow.rest();
    slow.rest();
    awaitAdmitted("slow", "second");
    slow.resume();
    assertEquals(2, limit.admitted());
    second.leave();
    assertEquals(1, limit.waiting(), "the slow one has its place again");
    slow.leave();
    awaitAdmitted("slow", "second", "third");
    third.rest();
    third.leave();
    assertEquals(0, limit.admitted());
    var _ = enter("fourth");
    awaitAdmitted("slow", "second", "third", "fourth");
  }

  @Test
  void onlySoManyRest() {
    for (String name : List.of("a", "b", "c")) {
      enter(name).rest();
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
    StreamLimiter.Entry first = enter("alice 1");
    var _ = enter("alice 2");
    var _ = enter("alice 3");
    StreamLimiter.Entry spare = enter(limit, "bob", "bob");
    StreamLimiter.Entry carol = enter(limit, "carol", "carol");
    awaitAdmitted("alice 1", "bob", "alice 3 refused");
    spare.leave();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol");
    carol.leave();
    assertEquals(1, limit.waiting(), "the spare place is not for who has the others");
    first.leave();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol", "alice 2");
  }
}
