package io.skerry.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.Requests;
import io.skerry.mirror.service.RoleChanges;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.sync.Side;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Runs switchovers with the real planner against two sides in memory.
final class RoleChangesTest {
  private static final int MAX_STEPS = 20;

  private final FakeSide old = new FakeSide(Role.PRIMARY, 1, 5);
  private final FakeSide next = new FakeSide(Role.REPLICA, 1, 5);
  private final List<Role> rolesDuringRounds = new ArrayList<>();

  RoleChangesTest() {
    old.row =
        old.row.withRequest(new Request("id", Request.Kind.SWITCHOVER, Request.State.PENDING, ""));
  }

  private void switchOver(RoleChanges.Copier rounds) throws IOException {
    Link link = FakeSide.link(old, next);
    for (int i = 0; i < MAX_STEPS && Requests.changesRoles(old.row); i++) {
      new RoleChanges(link, rounds).execute(MirrorPlanner.next(link.rows()));
      assertFalse(old.row.role() == Role.PRIMARY && next.row.role() == Role.PRIMARY);
    }
  }

  private void record(Side source) {
    assertEquals(Side.LOCAL, source);
    rolesDuringRounds.add(old.row.role());
  }

  @Test
  void theLastRoundCopiesFromAFrozenSource() throws IOException {
    switchOver(this::record);

    assertEquals(Role.PRIMARY, rolesDuringRounds.getFirst());
    assertEquals(Role.FROZEN, rolesDuringRounds.getLast());
    assertEquals(Role.REPLICA, old.row.role());
    assertEquals(Role.PRIMARY, next.row.role());
    assertEquals(2, next.row.epoch());
  }

  @Test
  void thePrimaryStaysWritableIfCatchingUpFails() {
    assertThrows(
        IOException.class,
        () ->
            switchOver(_ -> {
              throw new IOException("unreachable");
            }));

    assertEquals(Role.PRIMARY, old.row.role());
  }

  @Test
  void aWriteThatTheLastRoundMissedPreventsThePromotion() throws IOException {
    old.changed = true;
    assertThrows(IOException.class, () -> switchOver(this::record));
    assertEquals(Role.FROZEN, old.row.role());
    assertEquals(Role.REPLICA, next.row.role());

    old.changed = false;
    switchOver(this::record);

    assertEquals(Role.PRIMARY, next.row.role());
  }

  @Test
  void aStepIsNotStoredOverAnAdministratorsChange() {
    assertThrows(
        SkerryException.class,
        () ->
            switchOver(_ -> old.update(old.row.withSettings(old.row.settings().withPaused(true)))));

    assertEquals(Role.PRIMARY, old.row.role());
    assertTrue(old.row.settings().paused());
  }
}
