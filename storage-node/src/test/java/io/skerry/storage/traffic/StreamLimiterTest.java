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
  private final StreamLimiter limiter = new StreamLimiter(1, 2, Duration.ofDays(1), timer, _ -> {});
  private final List<String> admitted = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private StreamLimiter.Permit acquire(String name) {
    return acquire(limiter, "alice", name);
  }

  private StreamLimiter.Permit acquire(StreamLimiter target, String user, String name) {
    return target.acquire(user, () -> admitted.add(name), () -> admitted.add(name + " refused"));
  }

  private void awaitAdmitted(String... names) {
    await().atMost(Duration.ofMinutes(1)).until(() -> admitted.equals(List.of(names)));
  }

  @Test
  void suspendedStreamYieldsItsPermit() {
    StreamLimiter.Permit slow = acquire("slow");
    StreamLimiter.Permit second = acquire("second");
    StreamLimiter.Permit third = acquire("third");
    assertEquals(List.of("slow"), admitted);
    slow.suspend();
    slow.suspend();
    awaitAdmitted("slow", "second");
    slow.resume();
    assertEquals(2, limiter.admitted());
    second.release();
    assertEquals(1, limiter.waiting(), "the resumed stream holds its permit again");
    slow.release();
    awaitAdmitted("slow", "second", "third");
    third.suspend();
    third.release();
    assertEquals(0, limiter.admitted());
    var _ = acquire("fourth");
    awaitAdmitted("slow", "second", "third", "fourth");
  }

  @Test
  void suspendedStreamsAreBounded() {
    for (String name : List.of("a", "b", "c")) {
      acquire(name).suspend();
    }
    var _ = acquire("d");
    awaitAdmitted("a", "b", "c");
    assertEquals(1, limiter.waiting());
  }

  @Test
  void oneUserCannotStarveOthers() {
    StreamLimiter eight = new StreamLimiter(8, 0, Duration.ofDays(1), timer, _ -> {});
    for (int i = 0; i < 8; i++) {
      var _ = acquire(eight, "greedy", "greedy");
    }
    admitted.clear();
    for (String user : List.of("greedy", "bob", "bob", "carol")) {
      var _ = acquire(eight, user, user);
    }
    assertEquals(List.of("greedy refused", "bob", "bob refused", "carol"), admitted);

    admitted.clear();
    var _ = acquire(eight, "dave", "dave");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admitted.containsAll(List.of("dave", "greedy refused")));
    assertEquals(10, eight.admitted());
  }

  @Test
  void waitingStreamPreemptsUserWithTwiceAsMany() {
    StreamLimiter four = new StreamLimiter(4, 4, Duration.ZERO, timer, _ -> {});
    for (String name : List.of("a1", "a2", "a3", "a4", "b1", "b2", "b3")) {
      var _ = acquire(four, name.substring(0, 1), name);
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admitted.containsAll(List.of("b2", "a4 refused", "b3 refused")));
    assertEquals(5, four.admitted());
  }

  @Test
  void usersWithFewerPermitsHavePriority() {
    StreamLimiter.Permit first = acquire("alice 1");
    var _ = acquire("alice 2");
    var _ = acquire("alice 3");
    StreamLimiter.Permit spare = acquire(limiter, "bob", "bob");
    StreamLimiter.Permit carol = acquire(limiter, "carol", "carol");
    awaitAdmitted("alice 1", "bob", "alice 3 refused");
    spare.release();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol");
    carol.release();
    assertEquals(1, limiter.waiting(), "the spare permit is reserved for other users");
    first.release();
    awaitAdmitted("alice 1", "bob", "alice 3 refused", "carol", "alice 2");
  }
}
