package io.skerry.client.internal.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileLocks;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeLocks;
import io.skerry.client.fake.FakeNamespaceService;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.TlsContexts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// P8: if an acquire response is lost, the lock may be held and must still be released.
@Timeout(60)
final class LostLockResponseTest {
  @Test
  void lockWithUnknownOutcomeIsReleased() throws Exception {
    TestAuthority ca = new TestAuthority();
    FakeLocks locks = new FakeLocks();
    try (FakeServer server =
        new FakeServer(
            TlsContexts.server(ca.identity(Role.METADATA, "m1")),
            new FakeNamespaceService(),
            new FakeSessions(60_000),
            locks)) {
      ClientConfig config =
          ClientConfig.of(
                  TestAuthority.CLUSTER, List.of(server.address()), ca.identity(Role.USER, "alice"))
              .withCallTimeout(Duration.ofSeconds(5)); // includes connection setup
      try (Skerry skerry = Skerry.connect(config)) {
        FileLocks fileLocks = skerry.files().locks();
        LockSpec spec = LockSpec.exclusive(0, 10).withOwner(5);
        SkerryException unknown =
            assertThrows(SkerryException.class, () -> fileLocks.tryAcquire("/demo/f", spec));
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, unknown.errorCode());
        assertTrue(fileLocks.mayHold("/demo/f", LockSpec.Kind.RANGE, 5));
        fileLocks.release("/demo/f", spec);
        assertEquals(1, locks.released().size());
        assertEquals(5, locks.released().get(0).getLock().getOwner());
        assertFalse(fileLocks.mayHold("/demo/f", LockSpec.Kind.RANGE, 5));

        locks.startGranting(/* releasesFailing= */ 1);
        assertTrue(fileLocks.tryAcquire("/demo/f", spec).isPresent());
        assertThrows(SkerryException.class, () -> fileLocks.release("/demo/f", spec));
        assertTrue(fileLocks.tryAcquire("/demo/f", spec).isPresent());
        assertEquals(
            2,
            locks.released().size(),
            "the failed release must be retried before the next acquire");
      }
    }
  }
}
