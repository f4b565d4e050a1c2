package io.skerry.metadata.rpc.auth;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.FinalizeUpgrade;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetImpersonation;
import io.skerry.metadata.command.identity.SetUid;
import io.skerry.metadata.command.identity.TransferGrants;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.Impersonation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// P5: the root group never gives one person's ID to another by itself.
final class P5AccountIdsTest {
  private static final int FIRST = ChosenIds.FIRST_AUTOMATIC_ID;

  private final MemoryStore root = new MemoryStore();

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private List<Long> runOk(Command command) {
    Outcome outcome = run(command);
    return assertInstanceOf(Outcome.Done.class, outcome, outcome::toString).ids();
  }

  private void assertRejected(ErrorCode code, Command command) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, run(command)).code());
  }

  private void bootstrap(int level) {
    runOk(new Bootstrap("home", 7, level, 1, List.of(), "admin", ""));
  }

  private int create(String name, int uid) {
    return runOk(new CreateUser(ADMIN, name, uid, List.of())).getFirst().intValue();
  }

  private Caller impersonated(int uid) {
    RootGroupSnapshot rows = new RootGroupSnapshot(1, root);
    return ImpersonationPolicy.effectiveCaller(
        ADMIN,
        rows.accounts().user("admin").orElseThrow(),
        new Impersonation(uid, uid, List.of()),
        rows);
  }

  @Test
  void automaticIdsSkipThoseOfFiles() {
    bootstrap(FormatLevel.NEWEST);
    var files = new MentionedIds(Set.of(FIRST, 2001), Set.of(FIRST, FIRST + 1, FIRST + 3), true);

    assertEquals(
        List.of(FIRST + 1L, FIRST + 2L), runOk(new CreateUser(ADMIN, "new", 0, List.of(), files)));
    assertEquals(List.of(FIRST + 4L), runOk(new CreateUserGroup(ADMIN, "team", 0, files)));
    assertRejected(
        ErrorCode.NOT_PERMITTED, new CreateUserGroup(ADMIN, "x", 0, MentionedIds.UNKNOWN));
    assertEquals(2001, runOk(new CreateUser(ADMIN, "moved", 2001, List.of(), files)).getFirst());
  }

  @Test
  void anUpgradeKeepsWhichIdsWereChosen() {
    bootstrap(FormatLevel.INITIAL);
    List<Integer> uids = List.of(create("auto", 0), create("low", 500), create("high", 2001));
    Supplier<List<Integer>> chosen =
        () -> uids.stream().map(it -> ChosenIds.of(root, false, it)).toList();
    assertEquals(List.of(0, 500, 2001), chosen.get());
    assertEquals(List.of(), root.scanAll(Counter.of(Counter.Kind.CHOSEN_UID)));
    assertRejected(ErrorCode.NOT_PERMITTED, new SetUid(ADMIN, "auto", 3000, false));

    runOk(new FinalizeUpgrade(ADMIN, Map.of("metadata/m1", FormatLevel.NEWEST)));
    assertEquals(List.of(0, 500, 2001), chosen.get());
    assertEquals(FIRST, create("later", 0));
    assertEquals(List.of(0L), runOk(new SetUid(ADMIN, "auto", 1000, false)));
    assertEquals(List.of(1000, 500, 2001), chosen.get());
  }

  @Test
  void aUserIsSuspendedUntilTheFilesHaveTheNewUid() {
    bootstrap(FormatLevel.NEWEST);
    int old = create("carol", 0);
    int taken = create("mount", 0);
    runOk(new SetImpersonation(ADMIN, "mount", List.of(new IdRange(old, old))));
    assertRejected(ErrorCode.ALREADY_EXISTS, new SetUid(ADMIN, "carol", taken, false));
    assertRejected(ErrorCode.NOT_PERMITTED, new SetUid(ADMIN, "admin", 5001, false));

    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(List.of((long) old), runOk(new SetUid(ADMIN, "carol", 5001, false)));
    }
    assertTrue(new RootGroupSnapshot(1, root).suspension(Role.USER, "carol", 0).isPresent());
    assertThrows(RpcException.class, () -> impersonated(5001));
    assertRejected(ErrorCode.NOT_PERMITTED, new SetUid(ADMIN, "carol", 5002, false));
    assertRejected(ErrorCode.ALREADY_EXISTS, new CreateUser(ADMIN, "other", old, List.of()));

    runOk(new SetUid(ADMIN, "carol", 5001, true));
    assertEquals(5001, impersonated(5001).uid());
    assertThrows(RpcException.class, () -> impersonated(old));
    assertEquals(
        List.of(new IdRange(5001, 5001)),
        root.get(User.key("mount")).orElseThrow().impersonatedUids());
  }

  @Test
  void aRevokedUserCannotBeImpersonatedButALaterOneOfThatNameCan() {
    bootstrap(FormatLevel.NEWEST);
    int first = create("carol", 0);
    runOk(new RevokeUser(1_000, ADMIN, "carol"));
    assertThrows(RpcException.class, () -> impersonated(first));

    runOk(new DeleteUser(2_000, ADMIN, "carol"));
    assertEquals(
        first, runOk(new TransferGrants(ADMIN, "carol", "admin", Set.of())).getFirst().intValue());
    int second = create("carol", 0);
    assertEquals(second, impersonated(second).uid());
    assertRejected(
        ErrorCode.INVALID_ARGUMENT, new TransferGrants(ADMIN, "carol", "admin", Set.of()));
  }
}
