package io.skerry.metadata.backup;

import static io.skerry.metadata.command.withdrawal.RootFixture.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.command.identity.RevokeCredential;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetImpersonation;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.withdrawal.EndReview;
import io.skerry.metadata.command.withdrawal.RootFixture;
import io.skerry.metadata.command.withdrawal.WithdrawShare;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectStores;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: a cluster that is restored from any earlier state replays the withdrawals in a store.
class P5WithdrawalCopyTest {
  private static final List<String> USERS = List.of("ann", "bob", "cy");
  private static final List<String> GROUPS = List.of("team", "board");

  private final KeyStore keys = BackupFileTest.newKeyStore();
  private final Path directory;
  private final ObjectStore store;
  private RootFixture live = RootFixture.create();
  private WithdrawalCopy copy;

  P5WithdrawalCopyTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    store =
        ObjectStores.open(StoreDescriptor.ofUrl("file:" + directory, "", ""), "", Optional.empty());
    store.put(StoreKeys.MARKER, new byte[1], 1, /* overwrite= */ true);
    copy = replay(live, keys);
  }

  private static WithdrawalCopy.Root root(RootFixture fixture) {
    return new WithdrawalCopy.Root() {
      @Override
      public <T> T read(Function<StateReader, T> query) {
        return query.apply(fixture.store());
      }

      @Override
      public void submit(Command command) {
        fixture.ok(command);
      }
    };
  }

  private WithdrawalCopy replay(RootFixture fixture, KeyStore masterKeys) throws Exception {
    var opened = new WithdrawalCopy(store, "nas");
    opened.replay(root(fixture), masterKeys, fixture.tick());
    return opened;
  }

  private void append() throws StoreException {
    if (!copy.endsAt(WithdrawalLog.head(live.store()))) {
      copy.append(root(live), keys.newest());
    }
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(it -> it.toString().contains(StoreKeys.withdrawals())).sorted().toList();
    }
  }

  @Test
  void restoredClustersLackExactlyWhatWasWithdrawn() throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    List<RootFixture> backups = new ArrayList<>(List.of(live.copy()));
    Set<String> withdrawn = new TreeSet<>();
    for (int step = 1; step <= 1_500; step++) {
      Set<String> before = access(live);
      change(random);
      Set<String> after = access(live);
      withdrawn.addAll(minus(before, after));
      withdrawn.removeAll(minus(after, before));
      if (step % 10 == 0) {
        append();
        backups.add(live.copy());
      }
      if (step % 50 == 0) {
        int kept = Math.max(1, backups.size() - random.nextInt(8));
        backups.subList(kept, backups.size()).clear();
        Set<String> backup = access(backups.getLast());
        live = backups.getLast().restore();
        copy = replay(live, keys);
        String where = "-Dseed=%d, step %d".formatted(seed, step);
        assertFalse(live.store().rollback().needsReview(), where);
        assertEquals(Set.of(), minus(access(live), minus(backup, withdrawn)), "revived; " + where);
        assertEquals(
            Set.of(), minus(minus(backup, minus(backup, after)), access(live)), "lost; " + where);
      }
    }
  }

  private static Set<String> minus(Set<String> all, Set<String> excluded) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeAll(excluded);
    return rest;
  }

  /// The clock supplies the IDs of accounts, which a restore would otherwise skip.
  private void change(Random random) {
    String user = pick(random, USERS);
    String group = pick(random, GROUPS);
    int id = (int) (live.tick() / 1_000);
    List<Credential> own =
        live.store().all(Credential.class).stream().filter(it -> it.name().equals(user)).toList();
    NamespaceRole role =
        pick(random, List.of(NamespaceRole.NONE, NamespaceRole.READER, NamespaceRole.WRITER));
    List<IdRange> ranges = List.of(new IdRange(1 + random.nextInt(3), 3 + random.nextInt(3)));
    Command command =
        switch (random.nextInt(20)) {
          case 0, 1, 2 -> new CreateUser(ADMIN, user, id, List.of());
          case 3, 4 -> new CreateUserGroup(ADMIN, group, id, MentionedIds.NONE);
          case 5 -> new DeleteUser(live.tick(), ADMIN, user);
          case 6 -> new DeleteUserGroup(ADMIN, group, /* removeMembers= */ true);
          case 7 -> new RevokeUser(live.tick(), ADMIN, user);
          case 8, 9 ->
              new SetUserGroups(ADMIN, user, random.nextBoolean() ? GROUPS : List.of(group));
          case 10 -> new SetImpersonation(ADMIN, user, ranges);
          case 11, 12, 13 ->
              new GrantRole(
                  ADMIN,
                  "data",
                  pick(random, List.of("everybody", "user:" + user, "group:" + group)),
                  role);
          case 14 ->
              new RevokeCredential(
                  live.tick(),
                  ADMIN,
                  "",
                  own.isEmpty() ? Optional.empty() : Optional.of(pick(random, own).key()));
          default -> _ -> Outcome.rejected(ErrorCode.NO_DATA, "");
        };
    if (live.run(command).equals(Outcome.rejected(ErrorCode.NO_DATA, ""))
        && live.store().get(User.key(user)).isPresent()) {
      // Only devices and sessions create credentials.
      List<Credential> parents =
          own.stream()
              .filter(
                  it -> it.kind() == CredentialKind.DEVICE || it.kind() == CredentialKind.SESSION)
              .toList();
      String parent = parents.isEmpty() || random.nextBoolean() ? "" : pick(random, parents).id();
      var _ = live.add(user, pick(random, List.of(CredentialKind.values())), parent);
    }
  }

  private static <T> T pick(Random random, List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  /// Returns a line for each single right.
  private static Set<String> access(RootFixture root) {
    Set<String> rights = new TreeSet<>();
    for (User user : root.store().all(User.class)) {
      rights.add("user " + user.uid());
      user.groups().forEach(gid -> rights.add(user.uid() + " in " + gid));
      IntStream.rangeClosed(1, 5)
          .filter(user::mayImpersonate)
          .forEach(it -> rights.add(user.uid() + " as " + it));
    }
    root.store().all(UserGroup.class).forEach(it -> rights.add("group " + it.gid()));
    root.store().all(Credential.class).forEach(it -> rights.add("credential " + it.id()));
    Roles roles = root.namespace().roles();
    Map<String, NamespaceRole> grants = new TreeMap<>(Map.of("everybody", roles.defaultRole()));
    roles.users().forEach((uid, role) -> grants.put("user " + uid, role));
    roles.groups().forEach((gid, role) -> grants.put("group " + gid, role));
    grants.forEach((grantee, role) ->
        Stream.of(NamespaceRole.READER, NamespaceRole.WRITER)
            .filter(role::includes)
            .forEach(it -> rights.add(grantee + " " + it)));
    return rights;
  }

  @Test
  void anIncompleteCopyIsReplayedButNeedsOneReview() throws Exception {
    USERS.forEach(live::createUser);
    append();
    RootFixture backup = live.copy();
    for (String user : USERS) {
      live.ok(new DeleteUser(live.tick(), ADMIN, user));
      append();
    }
    assertNeedsReview(backup, BackupFileTest.newKeyStore());

    Path middle = directory.resolve(new StoredWithdrawals(store).list().get(2).key());
    byte[] bytes = Files.readAllBytes(middle);
    for (int length : List.of(0, 1, 20, bytes.length - 1)) {
      Files.write(middle, Arrays.copyOf(bytes, length));
      assertNeedsReview(backup, keys);
    }
    Files.delete(middle);
    RootFixture restored = assertNeedsReview(backup, keys);
    assertEquals(
        List.of("admin", "bob"),
        restored.store().all(User.class).stream().map(User::name).toList());
    restored.ok(new EndReview(ADMIN));
    var _ = replay(restored, keys);
    assertFalse(restored.store().rollback().needsReview());
  }

  @Test
  void aMissingOrOutdatedCopyNeedsAReview() throws Exception {
    assertNeedsReview(live, keys);
    append();
    live.createUser("ann");
    assertNeedsReview(live, keys);
  }

  private RootFixture assertNeedsReview(RootFixture backup, KeyStore masterKeys) throws Exception {
    RootFixture restored = backup.restore();
    var _ = replay(restored, masterKeys);
    assertTrue(restored.store().rollback().needsReview());
    return restored;
  }

  @Test
  void aChangeWritesLittleHoweverLongTheLogIs() throws Exception {
    RootFixture backup = live.copy();
    int count = 2 * WithdrawalCopy.FULL_SEGMENT;
    LongStream.range(0, count).forEach(id -> live.ok(new WithdrawShare(1, id)));
    append();
    List<Path> full = objects().stream().filter(it -> it.toFile().length() > 10_000).toList();
    for (int i = 0; i < 2 * WithdrawalCopy.MAX_SHORT_SEGMENTS; i++) {
      live.ok(new WithdrawShare(1, count++));
      append();
    }
    assertEquals(full, objects().stream().filter(it -> it.toFile().length() > 10_000).toList());
    assertTrue(objects().size() <= full.size() + WithdrawalCopy.MAX_SHORT_SEGMENTS);

    RootFixture restored = backup.restore();
    var _ = replay(restored, keys);
    RootGroupSnapshot rows = new RootGroupSnapshot(1, restored.store());
    assertFalse(rows.rollback().needsReview());
    assertTrue(LongStream.range(0, count).allMatch(rows::isShareWithdrawn));
  }
}
