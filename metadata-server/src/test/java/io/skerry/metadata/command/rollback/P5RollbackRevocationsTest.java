package io.skerry.metadata.command.rollback;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// P5: the revocations that a rollback undid are reported until they are repeated or given up.
class P5RollbackRevocationsTest {
  private final MetadataFixture lost = copy(1);
  private final MetadataFixture restored = copy(2);

  private static MetadataFixture copy(long timeline) {
    MetadataFixture fixture = new MetadataFixture();
    put(fixture, new Secret(Secret.Kind.MAC, 1, new byte[40]));
    put(fixture, new UserGroup("staff", 3000));
    for (String name : List.of("admin", "alice", "bob", "carol")) {
      put(fixture, new User(name, name.hashCode() & 0xffff, 1, List.of(3000)));
    }
    fixture.runOk(new RevokeUser(1, ADMIN, "carol"));
    fixture.runOk(new StartTimeline(timeline, 0, 1_000));
    return fixture;
  }

  private static void put(MetadataFixture fixture, Row row) {
    fixture.runOk(state -> {
      state.put(row);
      return Outcome.done();
    });
  }

  private RecordRollback proof() {
    return new RecordRollback(
        3_000,
        "witness",
        2_000,
        lost.store().get(RecentRevocations.singletonKey()).orElseThrow(),
        List.of());
  }

  private Rollback row() {
    return restored.store().get(Rollback.singletonKey()).orElseThrow();
  }

  private List<String> remedies() {
    return row().lost().stream().map(RevocationEntry::remedy).toList();
  }

  @Test
  void listsOnlyWhatWasLostAndNotRepeated() {
    lost.runOk(new RevokeUser(5, ADMIN, "bob"));
    lost.runOk(new RevokeUser(5, ADMIN, "alice"));
    put(lost, lost.store().get(User.key("bob")).orElseThrow().withGroups(List.of()));
    lost.runOk(new DeleteUser(6, ADMIN, "carol"));
    restored.runOk(new RevokeUser(7, ADMIN, "alice"));

    restored.runOk(proof());
    assertTrue(row().pausesGarbageCollection());
    assertEquals(
        List.of(
            "skerry user revoke bob", "skerry user groups bob none", "skerry user delete carol"),
        remedies());

    restored.runOk(new RevokeUser(8, ADMIN, "bob"));
    restored.runOk(proof());
    assertEquals(List.of("skerry user groups bob none", "skerry user delete carol"), remedies());
  }

  @Test
  void listsOnlyTheLastChangeOfASetting() {
    lost.runOk(new RevokeUser(5, ADMIN, "bob"));
    lost.runOk(new RevokeUser(6, ADMIN, "bob"));
    User alice = lost.store().get(User.key("alice")).orElseThrow();
    put(lost, new UserGroup("board", 3001));
    put(lost, alice.withGroups(List.of(3001)));
    RecordRollback older = proof();
    restored.runOk(older);
    put(lost, alice.withGroups(List.of()));
    restored.runOk(proof());

    assertEquals(List.of("skerry user revoke bob", "skerry user groups alice none"), remedies());

    put(restored, alice.withGroups(List.of()));
    restored.runOk(older);
    assertEquals(List.of("skerry user revoke bob"), remedies());
  }

  @Test
  void aProofCountsOnceButALateWitnessStillAddsRevocations() {
    lost.runOk(new RevokeUser(5, ADMIN, "bob"));
    restored.assertRejected(ErrorCode.NOT_FOUND, new AcknowledgeRollback(2_500, ADMIN, true));
    restored.runOk(proof());
    PauseJob resume = new PauseJob(ADMIN, Job.GC, Duration.ZERO, 3_500);
    restored.assertRejected(ErrorCode.INVALID_ARGUMENT, resume);
    assertInstanceOf(
        Outcome.Rejected.class, restored.run(new AcknowledgeRollback(4_000, ALICE, true)));
    restored.assertRejected(
        ErrorCode.INVALID_ARGUMENT, new AcknowledgeRollback(4_000, ADMIN, false));
    restored.runOk(new AcknowledgeRollback(4_000, ADMIN, true));
    assertFalse(proof().isNew(restored.store()));
    restored.runOk(resume);

    lost.runOk(new RevokeUser(6, ADMIN, "alice"));
    restored.runOk(proof());
    assertEquals(List.of("skerry user revoke alice"), remedies());
    assertFalse(row().pausesGarbageCollection());

    restored.runOk(
        new RecordRollback(6_000, "another rollback", 5_000, RecentRevocations.NONE, List.of()));
    assertTrue(row().pausesGarbageCollection());
  }

  @Test
  void ordinaryUsersCannotDisplaceTheRevocationsOfAdministrators() {
    lost.runOk(new RevokeUser(5, ADMIN, "bob"));
    RecentRevocations recent = proof().witnessed();
    for (int i = 0; i < 100; i++) {
      recent = recent.plus(1, /* administrative= */ false, "skerry token revoke " + i, "");
    }
    put(lost, recent);

    restored.runOk(proof());
    assertEquals(
        List.of(RecordRollback.OVERFLOW, "skerry user revoke bob"), remedies().subList(0, 2));
    assertEquals(2 + RecentRevocations.MAX_PER_KIND, remedies().size());
  }
}
