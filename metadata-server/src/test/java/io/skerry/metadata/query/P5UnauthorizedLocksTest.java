package io.skerry.metadata.query;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class P5UnauthorizedLocksTest {
  private static final User BOB_USER = new User("bob", BOB.uid(), BOB.gid(), BOB.groups());
  private static final Roles READ_ONLY = Roles.OPEN.withDefaultRole(NamespaceRole.READER);
  private static final Roles NO_ACCESS = Roles.OPEN.withDefaultRole(NamespaceRole.NONE);

  private final MetadataFixture fixture = new MetadataFixture();

  private long lockInNewSession(Caller caller, String path, boolean exclusive) {
    fixture.createFile(caller, path, 0666);
    long session = fixture.openSession(caller);
    Lock.Owner owner = new Lock.Owner(session, Lock.Kind.RANGE, 1);
    fixture.runOk(
        new AcquireLock(caller, at(path), new LockRequest(owner, Lock.Range.ALL, exclusive, 0)));
    return session;
  }

  private Set<Long> unauthorizedSessions(User bob, Roles roles) {
    User alice = new User("alice", ALICE.uid(), ALICE.gid(), List.of());
    Map<String, User> users = Map.of(BOB.principal(), bob, ALICE.principal(), alice);
    return new UnauthorizedLocks(
            principal -> Optional.ofNullable(users.get(principal)),
            id -> fixture.store().get(Namespace.key(id)).map(row -> row.withRoles(roles)),
            caller -> caller)
        .execute(fixture.store());
  }

  @Test
  void readerKeepsOnlySharedLocksAndUserWithoutRoleKeepsNone() {
    long exclusive = lockInNewSession(BOB, "x", true);
    long shared = lockInNewSession(BOB, "s", false);
    lockInNewSession(ALICE, "of the owner", true);
    lockInNewSession(MetadataFixture.ADMIN, "of an administrator", true);

    assertEquals(Set.of(), unauthorizedSessions(BOB_USER, Roles.OPEN));
    assertEquals(
        Set.of(), unauthorizedSessions(BOB_USER, NO_ACCESS.withGroup(3000, NamespaceRole.WRITER)));
    assertEquals(Set.of(exclusive), unauthorizedSessions(BOB_USER, READ_ONLY));
    assertEquals(Set.of(exclusive, shared), unauthorizedSessions(BOB_USER, NO_ACCESS));
  }

  @Test
  void impersonatingUserNeedsOnlyReaderRole() {
    long session = lockInNewSession(BOB, "x", true);
    User gateway =
        new User("bob", BOB.uid(), BOB.gid(), List.of(), 0, List.of(new IdRange(5, 9)), false, 0);

    assertEquals(Set.of(), unauthorizedSessions(gateway, READ_ONLY));
    assertEquals(Set.of(session), unauthorizedSessions(gateway, NO_ACCESS));
  }
}
