package io.skerry.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Role;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
final class MirrorOperationsTest {
  private final FakeSide replica = new FakeSide(Role.REPLICA, 1, 5);

  private static MirrorOperations at(FakeSide side) {
    return new MirrorOperations(side.client(), side.row, Optional.empty(), _ -> {});
  }

  @Test
  void aConsistentReplicaIsPromotedAsItIs() throws IOException {
    assertEquals(
        new MirrorOperations.Failover(
            true, 2, Optional.of(Instant.ofEpochSecond(5)), Optional.empty()),
        at(replica).failover(false));
    assertEquals(Role.PRIMARY, replica.row.role());
  }

  @Test
  void anIncompleteRoundIsUndoneBeforeTheReplicaBecomesWritable() throws IOException {
    replica.changed = true;
    replica.failNext("create");
    assertThrows(SkerryException.class, () -> at(replica).failover(false));
    assertEquals(Role.PROMOTING, replica.row.role());

    MirrorOperations.Failover result = at(replica).failover(false);

    assertEquals(Set.of(result.safetySnapshot().orElseThrow()), replica.ordinarySnapshots.keySet());
    assertEquals(Role.PRIMARY, replica.row.role());
    assertEquals(2, result.epoch());
  }

  @Test
  void aReplicaThatCannotBeMadeConsistentNeedsForce() throws IOException {
    replica.changed = true;
    replica.stuck = true;

    assertThrows(IOException.class, () -> at(replica).failover(false));
    assertThrows(IOException.class, () -> at(replica).delete(false));
    assertEquals(Role.PROMOTING, replica.row.role());
    assertFalse(replica.deleted);

    at(replica).failover(true);
    assertEquals(Role.PRIMARY, replica.row.role());
  }

  @Test
  void anIncompleteInitialCopyNeedsForce() throws IOException {
    FakeSide partial = new FakeSide(Role.REPLICA, 1, 0);
    partial.stuck = true;

    assertThrows(IOException.class, () -> at(partial).failover(false));
    assertThrows(IOException.class, () -> at(partial).delete(false));
    assertEquals(Role.REPLICA, partial.row.role());

    assertEquals(Optional.empty(), at(partial).failover(true).recoveryPoint());
  }

  @ParameterizedTest
  @EnumSource(names = {"SUPERSEDED", "RESTORED"})
  void aSideWhosePeerMayHaveNewerDataStaysFrozen(FreezeReason reason) {
    FakeSide side = new FakeSide(Role.PRIMARY, 1, 5);
    side.row = side.row.withFrozen(reason);

    assertThrows(IOException.class, () -> at(side).failover(false));
    assertThrows(IOException.class, () -> at(side).delete(false));

    assertEquals(Role.FROZEN, side.row.role());
    assertFalse(side.deleted);
  }

  @Test
  void aPrimaryThatASwitchoverLeftFrozenKeepsItsLatestWrites() throws IOException {
    FakeSide side = new FakeSide(Role.PRIMARY, 1, 5);
    side.row = side.row.withFrozen(FreezeReason.SWITCHOVER);
    side.changed = true;

    assertEquals(
        new MirrorOperations.Failover(true, 2, Optional.empty(), Optional.empty()),
        at(side).failover(false));
    assertEquals(Map.of(), side.ordinarySnapshots);
  }

  @Test
  void aChangeIsRepeatedOnTopOfAConcurrentOne() throws IOException {
    replica.before.put("update", () -> replica.update(replica.row.withRole(Role.REPLICA, 7)));

    at(replica).pause();

    assertTrue(replica.row.settings().paused());
    assertEquals(7, replica.row.epoch());
  }
}
