package io.skerry.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.standalone.EmbeddedGateway.Launcher;
import io.skerry.standalone.EmbeddedGateway.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EmbeddedGatewayTest {
  private static final Duration FOREVER = Duration.ofDays(1);

  private final Semaphore ready = new Semaphore(0);
  private final Semaphore stops = new Semaphore(0);
  private final Service service =
      new Service(
          stops::release,
          _ -> {
            ready.release();
            return true;
          },
          "address");

  private static EmbeddedGateway start(Launcher launcher, Duration startTimeout) {
    var gateway =
        new EmbeddedGateway(
            "console", Path.of("console.yaml"), launcher, Duration.ZERO, startTimeout);
    gateway.start();
    return gateway;
  }

  @Test
  void reportsTheAddressOfAReadyServiceAndStopsIt() {
    try (EmbeddedGateway gateway = start(() -> service, FOREVER)) {
      assertEquals("address", gateway.awaitStart());
      assertEquals(1, ready.availablePermits());
      assertEquals(0, stops.availablePermits());
    }
    assertEquals(1, stops.availablePermits());
  }

  @Test
  void reportsTheFirstFailureAndRetriesUntilItStarts() throws InterruptedException {
    AtomicInteger attempts = new AtomicInteger();
    Launcher launcher =
        () ->
            switch (attempts.incrementAndGet()) {
              case 1 -> throw new IOException("port in use");
              case 2 -> throw new IllegalStateException("no identity");
              default -> service;
            };
    try (EmbeddedGateway gateway = start(launcher, FOREVER)) {
      assertEquals(
          "The console cannot start and keeps retrying: port in use (settings: console.yaml)",
          gateway.awaitStart());
      ready.acquire();
    }
    assertEquals(3, attempts.get());
    assertEquals(1, stops.availablePermits());
  }

  @Test
  void slowLaunchBlocksNothingAndIsStoppedIfItEndsAfterClose() throws InterruptedException {
    CompletableFuture<Service> launched = new CompletableFuture<>();
    try (EmbeddedGateway gateway = start(launched::join, Duration.ZERO)) {
      assertEquals("The console is still starting.", gateway.awaitStart());
    }
    launched.complete(service);
    stops.acquire();
    assertEquals(0, ready.availablePermits());
  }
}
