package io.skerry.metadata.command.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetImpersonation;
import io.skerry.metadata.command.identity.SetUid;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.query.ListHostAccounts;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.AccountIdMap.Flow;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Exchanges accounts between in-memory root groups.
final class AccountImportTest {
  private static final Caller ADMIN = new Caller("admin/admin", 0, 0, List.of(), true);
  private static final int SHIFT = 1 << 30;

  private final Site first = new Site("a");
  private final Site second = new Site("b");
  private final Site third = new Site("c");
  private long now = 1_000_000;

  private final class Site {
    final String name;
    final MemoryStore store = new MemoryStore();
    int writes;

    /// Those who have no role in the mirrored namespace.
    Set<String> excluded = Set.of();

    Site(String name) {
      this.name = name;
      run(new Bootstrap(name, 1, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
      // Short IDs are easier to follow.
      run(state -> {
        state.put(new Counter(Counter.Kind.UID, 0, 999));
        state.put(new Counter(Counter.Kind.GID, 0, 999));
        return Outcome.done();
      });
    }

    Outcome run(Command command) {
      Batch batch = new Batch(store, OpenFileLeases.NONE);
      Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
      writes += batch.changes().size();
      store.commit(store.appliedIndex() + 1, batch.changes());
      return outcome;
    }

    Outcome.Done ok(Command command) {
      Outcome outcome = run(command);
      return assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    }

    void create(String user, String... groups) {
      ok(new CreateUser(ADMIN, user, 0, List.of(groups)));
    }

    User user(String user) {
      return store.get(User.key(user)).orElseThrow();
    }

    List<String> users() {
      return store.scanAll(User.all()).stream()
          .map(User::name)
          .filter(it -> !it.equals("admin"))
          .toList();
    }

    List<String> groupsOf(String user) {
      return store.scanAll(UserGroup.all()).stream()
          .filter(it -> user(user).groups().contains(it.gid()))
          .map(UserGroup::name)
          .toList();
    }

    List<CarriedAccount> export(Site to) {
      Roles roles = Roles.OPEN.withDefaultRole(NamespaceRole.NONE);
      for (User user : store.scanAll(User.all())) {
        roles =
            roles.withUser(
                user.uid(),
                excluded.contains(user.name()) ? NamespaceRole.NONE : NamespaceRole.WRITER);
      }
      Namespace namespace =
          new Namespace(
                  1,
                  "data",
                  0,
                  0,
                  0777,
                  1,
                  new Namespace.Policy(1, 1, 4_096, 4_096),
                  new byte[40],
                  1)
              .withRoles(roles);
      AccountExport export = AccountExport.of(store, namespace, Set.of(), to.name);
      ok(new RecordExport(to.name, export.unrecorded()));
      assertEquals(List.of(), AccountExport.of(store, namespace, Set.of(), to.name).unrecorded());
      return export.accounts();
    }

    /// Imports each account in a batch of its own, and returns the notices.
    List<String> receive(Site from, List<CarriedAccount> accounts, String... merge) {
      Map<Integer, List<AccountKey>> groups = new TreeMap<>();
      accounts.stream()
          .filter(CarriedAccount::isGroup)
          .forEach(it -> groups.put(it.id(), it.keys()));
      var partner =
          new ImportAccounts.Partner(from.name, from.name, List.of(merge)::contains, true);
      List<String> notices = new ArrayList<>();
      for (CarriedAccount account :
          accounts.stream().sorted(CarriedAccount.IMPORT_ORDER).toList()) {
        notices.addAll(
            ok(new ImportAccounts(tick(), partner, List.of(account), groups, MentionedIds.NONE))
                .stepErrors());
      }
      return notices;
    }

    List<String> sendTo(Site to, String... merge) {
      return to.receive(this, export(to), merge);
    }

    /// Returns the uid at another site of a user's files.
    int uidAt(Site to, int uid) {
      return AccountIdMap.between(
              new AccountIndex(store).ids(), new AccountIndex(to.store).ids(), Flow.TO_TARGET)
          .uid(uid);
    }
  }

  private long tick() {
    now += 2_000;
    return now;
  }

  private void assertSettled() {
    first.sendTo(second);
    second.sendTo(first);
    first.sendTo(second);
    int writes = first.writes + second.writes;
    second.sendTo(first);
    first.sendTo(second);
    assertEquals(writes, first.writes + second.writes);
  }

  @Test
  void collisionsAreReportedAndUndoneAtTheNextCluster() {
    first.create("alice");
    first.create("bob");
    first.create("carol");
    second.create("oncall");
    second.create("bob");
    List<String> notices = first.sendTo(second);
    assertEquals(
        List.of(
            "user alice of a has uid 1073742824 here instead of 1000",
            "user bob of a is bob.a (uid 1073742825) here, because its name is taken;"
                + " if both are the same, repeat mirror token and create with --merge bob"),
        notices.stream().filter(it -> it.startsWith("user")).toList());
    assertEquals(List.of("alice", "bob", "bob.a", "carol", "oncall"), second.users());
    assertEquals(1001 ^ SHIFT, second.user("bob.a").gid());

    second.excluded = Set.of("oncall", "bob");
    second.sendTo(third);
    assertEquals(List.of("alice", "bob", "carol"), third.users());
    assertEquals(first.user("bob"), third.user("bob"));
    assertEquals(1001, second.uidAt(third, 1001 ^ SHIFT));
    assertEquals(1001 ^ SHIFT, second.uidAt(third, 1001));
    assertSettled();
    assertEquals(List.of("alice", "bob", "carol"), first.users());
  }

  @Test
  void idsOfAccountsWithoutAccessAreReservedUntilTheyGetIt() {
    first.create("mallory");
    first.excluded = Set.of("mallory");
    assertTrue(
        first.export(second).stream()
            .filter(it -> !it.isGroup())
            .allMatch(it -> it.origin().name().isEmpty()));
    first.sendTo(second);
    assertEquals(List.of(), second.users());
    second.create("local");
    assertEquals(1001, second.user("local").uid());
    assertInstanceOf(
        Outcome.Rejected.class, second.run(new CreateUser(ADMIN, "thief", 1000, List.of())));
    first.excluded = Set.of();
    first.sendTo(second);
    assertEquals(1000, second.user("mallory").uid());
  }

  @Test
  void revocationsAndDeletionsArePermanentAndFlowHome() {
    first.create("alice");
    first.create("bob");
    first.create("carol");
    List<CarriedAccount> old = first.export(second);
    second.receive(first, old);
    second.ok(new RevokeUser(tick(), ADMIN, "alice"));
    second.ok(new DeleteUser(tick(), ADMIN, "bob"));
    first.ok(new DeleteUser(tick(), ADMIN, "carol"));
    second.receive(first, old);
    second.sendTo(first);
    assertEquals(List.of("alice"), first.users());
    long revoked = first.user("alice").revokedAtMillis();
    assertTrue(revoked > second.user("alice").revokedAtMillis());
    assertSettled();
    assertEquals(revoked, first.user("alice").revokedAtMillis());
    assertEquals(List.of("alice"), second.users());
    assertEquals(first.store.scanAll(UserGroup.all()), second.store.scanAll(UserGroup.all()));
  }

  @Test
  void reusedNamesAndIdsDoNotInheritTheEarlierAccount() {
    first.create("alice");
    first.create("bob");
    first.sendTo(second);
    List<CarriedAccount> stale = second.export(first);
    first.ok(new DeleteUser(tick(), ADMIN, "alice"));
    first.ok(new DeleteUser(tick(), ADMIN, "bob"));
    first.create("alice");
    first.ok(new CreateUser(ADMIN, "dave", 1001, List.of()));
    assertEquals(List.of(), first.sendTo(second));
    assertEquals(List.of("alice", "dave"), second.users());
    assertEquals(1002, second.user("alice").uid());
    assertTrue(second.user("alice").revokedAtMillis() > 0);
    AccountIndex index = new AccountIndex(first.store);
    assertTrue(stale.stream().allMatch(it -> index.userSharedWith("b", it).isEmpty()));
    assertSettled();

    long revoked = second.user("alice").revokedAtMillis();
    first.ok(new DeleteUser(tick(), ADMIN, "alice"));
    first.ok(new CreateUser(ADMIN, "alice", 1002, List.of()));
    assertEquals(List.of(), first.sendTo(second));
    assertEquals(first.user("alice").gid(), second.user("alice").gid());
    assertTrue(second.user("alice").revokedAtMillis() > revoked);
  }

  @Test
  void accountsAreNarrowedAtHomeButNeverWidened() {
    first.ok(new CreateUserGroup(ADMIN, "staff", 0, MentionedIds.NONE));
    first.ok(new CreateUserGroup(ADMIN, "board", 0, MentionedIds.NONE));
    first.create("alice", "staff");
    first.create("bob", "board");
    first.ok(new SetImpersonation(ADMIN, "bob", List.of(new IdRange(10, 20))));
    first.sendTo(second);
    assertEquals(List.of("staff"), second.groupsOf("alice"));
    assertEquals(List.of(new IdRange(10, 20)), second.user("bob").impersonatedUids());

    second.ok(new CreateUserGroup(ADMIN, "relief", 0, MentionedIds.NONE));
    second.create("carol", "board");
    second.ok(new SetUserGroups(ADMIN, "alice", List.of("board", "relief")));
    second.ok(new SetImpersonation(ADMIN, "alice", List.of(new IdRange(1, 9))));
    second.ok(new SetImpersonation(ADMIN, "bob", List.of(new IdRange(10, 15))));
    List<String> notices = second.sendTo(first);
    assertEquals(2, notices.size(), notices::toString);
    assertEquals(List.of("relief"), first.groupsOf("alice"));
    assertEquals(List.of("board"), first.groupsOf("carol"));
    assertEquals(List.of(), first.user("alice").impersonatedUids());
    assertEquals(List.of(new IdRange(10, 15)), first.user("bob").impersonatedUids());
    assertSettled();
    assertEquals(first.user("alice"), second.user("alice"));

    first.ok(new SetUserGroups(ADMIN, "alice", List.of("staff")));
    first.sendTo(second);
    assertEquals(List.of("staff"), second.groupsOf("alice"));
    first.ok(new DeleteUserGroup(ADMIN, "staff", true));
    first.sendTo(second);
    assertEquals(List.of(), second.user("alice").groups());
  }

  @Test
  void partnerCannotChangeAdministratorsOrAccountsThatItWasNotGiven() {
    second.create("local");
    second.create("ops");
    var terms = new CredentialTerms("", TokenScope.FULL, "");
    var device =
        new Credential(
            "01", Role.ADMIN, "ops", 1, Credential.NEVER, terms, Credential.Device.of("00"));
    second.ok(state -> {
      state.put(device);
      return Outcome.done();
    });
    third.create("carol");
    third.sendTo(second);
    second.excluded = Set.of("local", "carol");
    List<User> before = second.store.scanAll(User.all());
    List<CarriedAccount> forged =
        second.export(first).stream()
            .filter(it -> !it.isGroup())
            .map(it ->
                new CarriedAccount(
                    it.id(),
                    it.keys(),
                    it.origin(),
                    0,
                    it.history().withLife(8).withRevokedAt(tick())))
            .toList();
    assertEquals(4, second.receive(first, forged).size());
    assertEquals(before, second.store.scanAll(User.all()));
  }

  @Test
  void anImportedAccountAvoidsTheIdsOfLocalFilesAndKeepsItsChosenOne() {
    first.ok(new CreateUser(ADMIN, "carol", 2001, List.of()));
    var partner = new ImportAccounts.Partner("a", "a", _ -> false, true);
    var mentioned = new MentionedIds(Set.of(2001), Set.of(), true);
    second.ok(new ImportAccounts(tick(), partner, first.export(second), Map.of(), mentioned));

    int uid = second.user("carol").uid();
    assertNotEquals(2001, uid);
    assertTrue(
        new ListHostAccounts(uid)
            .execute(second.store)
            .contains(new ListHostAccounts.Account(false, uid, 2001, "carol", 2001)));
  }

  @Test
  void aUserWithAnotherUidIsTheSameAccountAtThePartner() {
    first.create("alice");
    first.sendTo(second);
    User before = second.user("alice");

    for (int uid : List.of(5000, 1000, 6000)) {
      first.ok(new SetUid(ADMIN, "alice", uid, false));
      first.ok(new SetUid(ADMIN, "alice", uid, true));
      assertSettled();
      assertEquals(List.of("alice"), second.users());
      assertEquals(before, second.user("alice"));
      assertEquals(before.uid(), first.uidAt(second, uid));
    }
  }

  @Test
  void mergedAccountsShareFilesAndRevocationsFromThenOn() {
    first.create("alice");
    first.create("bob");
    second.create("bob");
    second.create("alice");
    first.ok(new RevokeUser(tick(), ADMIN, "alice"));
    second.ok(new RevokeUser(tick(), ADMIN, "bob"));
    first.sendTo(second, "alice");
    assertEquals(List.of("alice", "bob", "bob.a"), second.users());
    first.sendTo(second, "bob");
    assertEquals(List.of("alice", "bob"), second.users());
    assertEquals(
        List.of(1001, 1000), List.of(first.uidAt(second, 1000), first.uidAt(second, 1001)));
    assertSettled();
    assertEquals(0, second.user("alice").revokedAtMillis());
    assertEquals(0, first.user("bob").revokedAtMillis());

    first.ok(new DeleteUser(tick(), ADMIN, "alice"));
    first.sendTo(second);
    assertTrue(second.user("alice").revokedAtMillis() > 0);
    assertSettled();
    assertEquals(List.of("bob"), first.users());
  }

  @Test
  void restoredHomeGetsItsNewerAccountsBackUnlessItHasReusedTheirIds() {
    first.create("alice");
    first.create("bob");
    first.sendTo(second);
    Site restored = new Site("a");
    restored.create("dave");
    List<String> notices = second.sendTo(restored);
    assertEquals(List.of("bob", "dave"), restored.users());
    assertEquals(1001, restored.user("bob").uid());
    assertTrue(
        notices.contains(
            "user alice of b is not imported: a restore gave its ID, and so its files, to dave;"
                + " delete that account"),
        notices::toString);
  }

  @Test
  void accountWithTheIdOfALostOneDoesNotGetItsFilesAtThePartner() {
    first.create("alice");
    first.sendTo(second);
    Site restored = new Site("a");
    restored.create("dave");
    for (int round = 0; round < 2; round++) {
      List<String> notices = restored.sendTo(second);
      assertEquals(List.of(), second.users());
      assertTrue(
          notices.contains(
              "user dave of a is not imported: a restore gave it the ID, and so the files, of"
                  + " alice; delete it and create it again"),
          notices::toString);
    }
    restored.ok(new DeleteUser(tick(), ADMIN, "dave"));
    restored.create("dave");
    assertEquals(List.of(), restored.sendTo(second));
    assertEquals(1001, second.user("dave").uid());
  }
}
