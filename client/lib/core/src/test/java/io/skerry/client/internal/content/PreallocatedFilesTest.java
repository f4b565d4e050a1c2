package io.skerry.client.internal.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeServer;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class PreallocatedFilesTest {
  private static final int WRITERS = 40;

  @Test
  void queuedWritersFailTogetherDuringOutage() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (FakeCluster cluster = new FakeCluster();
        Skerry client = Skerry.connect(cluster.config().withCallTimeout(Duration.ofMillis(500)))) {
      cluster.servers().forEach(FakeServer::close);
      CreateOptions options = CreateOptions.defaults().creatingOnCommit();
      Callable<SkerryException> writer =
          () ->
              assertThrows(
                  SkerryException.class, () -> client.files().create("/demo/f", options).close());

      int sharedFailures = 0;
      for (Future<SkerryException> each : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
        assertEquals(ErrorCode.UNAVAILABLE, each.get().errorCode());
        sharedFailures +=
            String.valueOf(each.get().getMessage()).contains("a concurrent allocation failed")
                ? 1
                : 0;
      }
      assertTrue(
          sharedFailures > WRITERS / 2,
          sharedFailures + " writers shared another writer's failure");
    } finally {
      threads.shutdownNow();
    }
  }
}
