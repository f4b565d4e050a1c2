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
import io.skerry.client.fake.FakeNames;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// P8: a lock whose answer was lost may be held, and is given back like one that is.
@Timeout(60)
final class LostLockAnswerTest {
  @Test
  void aLockThatMayHaveBeenTakenIsGivenBack() throws Exception {
    TestAuthority authority = new TestAuthority();
    FakeLocks locks = new FakeLocks();
    try (FakeServer server =
        new FakeServer(
            authority.identity(Role.METADATA, "m1").serverContext(),
            new FakeNames(),
            new FakeSessions(60_000),
            locks)) {
      ClientConfig config =
          ClientConfig.of(
                  TestAuthority.CLUSTER,
                  List.of(server.address()),
                  authority.identity(Role.USER, "alice"))
              .withCallTimeout(Duration.ofSeconds(5)); // the first call connects
      try (Skerry skerry = Skerry.connect(config)) {
        FileLocks files = skerry.files().locks();
        LockSpec wanted = LockSpec.exclusive(0, 10).withOwner(5);
        SkerryException unknown =
            assertThrows(SkerryException.class, () -> files.tryAcquire("/demo/f", wanted));
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, unknown.errorCode());
        assertTrue(files.mayHold("/demo/f", LockSpec.Kind.RANGE, 5));
        files.release("/demo/f", wanted);
        assertEquals(1, locks.released().size());
        assertEquals(5, locks.released().get(0).getLock().getOwner());
        assertFalse(files.mayHold("/demo/f", LockSpec.Kind.RANGE, 5));

        locks.grant(/* releasesFailing= */ 1);
        assertTrue(files.tryAcquire("/demo/f", wanted).isPresent());
        assertThrows(SkerryException.class, () -> files.release("/demo/f", wanted));
        assertTrue(files.tryAcquire("/demo/f", wanted).isPresent());
        assertEquals(2, locks.released().size(), "what was owed came before the new lock");
      }
    }
  }
}
