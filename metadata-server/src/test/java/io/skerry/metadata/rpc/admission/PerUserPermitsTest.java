package io.skerry.metadata.rpc.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PerUserPermitsTest {
  private final PerUserPermits permits = new PerUserPermits(80);

  private long acquireAll(Optional<String> user) {
    return IntStream.range(0, 100).filter(i -> permits.tryAcquire(user, 1)).count();
  }

  @Test
  void reservesPermitsForOtherUsersAndServers() {
    assertEquals(60, acquireAll(Optional.of("alice")));
    assertEquals(10, acquireAll(Optional.of("bob")));
    assertEquals(10, acquireAll(Optional.empty()));

    IntStream.range(0, 60).forEach(i -> permits.release(Optional.of("alice"), 1));

    assertEquals(20, permits.inUse());
    assertEquals(50, acquireAll(Optional.of("alice")));
  }
}
