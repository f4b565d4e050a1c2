package io.skerry.metadata.rpc.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PerUserPermitsTest {
  private final PerUserPermits places = new PerUserPermits(80);

  private long all(Optional<String> user) {
    return IntStream.range(0, 100).filter(i -> places.tryAcquire(user, 1)).count();
  }

  @Test
  void aUserLeavesSomeToOthersAndAllOfThemSomeToServers() {
    assertEquals(60, all(Optional.of("alice")));
    assertEquals(10, all(Optional.of("bob")));
    assertEquals(10, all(Optional.empty()));

    IntStream.range(0, 60).forEach(i -> places.release(Optional.of("alice"), 1));

    assertEquals(20, places.inUse());
    assertEquals(50, all(Optional.of("alice")));
  }
}
