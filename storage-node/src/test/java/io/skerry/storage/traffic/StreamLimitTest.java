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

final class StreamLimitTest {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StreamLimit limit = new StreamLimit(1, 2, Duration.ofMinutes(1), timer);
  private final List<String> admitted = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private StreamLimit.Entry enter(String name) {
    return enter(limit, "alice", name);
  }

  private StreamLimit.Entry enter(StreamLimit at, String user, String name) {
    return at.enter(user, () -> admitted.add(name), () -> admitted.add(name + " refused"));
  }

  private void awaitAdmitted(String... names) {
    await().atMost(Duration.ofSeconds(10)).until(() -> admitted.equals(List.of(names)));
  }

  @Test
  void slowStreamsLendTheirPlaces() {
    StreamLimit.Entry slow = enter("slow");
    StreamLimit.Entry second = enter("second");
    StreamLimit.Entry third = enter("third");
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
    StreamLimit eight = new StreamLimit(8, 0, Duration.ofMinutes(1), timer);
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
    StreamLimit.Entry first = enter("alice 1");
    var _ = enter("alice 2");
    var _ = enter("alice 3");
    StreamLimit.Entry spare = enter(limit, "bob", "bob");
    StreamLimit.Entry carol = enter(limit, "carol", "carol");
    awaitAdmitted("alice 1", "bob", "alice 3 refused");
    spare.leave();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol");
    carol.leave();
    assertEquals(1, limit.waiting(), "the spare place is not for who has the others");
    first.leave();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol", "alice 2");
  }
}
