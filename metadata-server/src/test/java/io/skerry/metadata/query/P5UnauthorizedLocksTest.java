package io.skerry.metadata.query;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.model.IdRange;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Roles;
import io.skerry.metadata.model.User;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class P5UnauthorizedLocksTest {
  private static final User BOBS = new User("bob", BOB.uid(), BOB.gid(), BOB.groups());
  private static final Roles READING = Roles.OPEN.withDefaultRole(NamespaceRole.READER);
  private static final Roles CLOSED = Roles.OPEN.withDefaultRole(NamespaceRole.NONE);

  private final Scene fixture = new Scene();

  private long locking(Caller caller, String path, boolean exclusive) {
    fixture.file(caller, path, 0666);
    long session = fixture.session(caller);
    Lock.Owner owner = new Lock.Owner(session, Lock.Kind.RANGE, 1);
    fixture.done(
        new AcquireLock(caller, at(path), new LockRequest(owner, Lock.Range.ALL, exclusive, 0)));
    return session;
  }

  private Set<Long> forfeited(User bob, Roles roles) {
    User alice = new User("alice", ALICE.uid(), ALICE.gid(), List.of());
    Map<String, User> users = Map.of(BOB.principal(), bob, ALICE.principal(), alice);
    return new UnauthorizedLocks(
            principal -> Optional.ofNullable(users.get(principal)),
            id -> fixture.store().get(Namespace.key(id)).map(row -> row.withRoles(roles)))
        .execute(fixture.store());
  }

  @Test
  void aReaderKeepsSharedLocksAndWhoHasNoRoleKeepsNone() {
    long exclusive = locking(BOB, "x", true);
    long shared = locking(BOB, "s", false);
    locking(ALICE, "of the owner", true);
    locking(Scene.ADMIN, "of an administrator", true);

    assertEquals(Set.of(), forfeited(BOBS, Roles.OPEN));
    assertEquals(Set.of(), forfeited(BOBS, CLOSED.withGroup(3000, NamespaceRole.WRITER)));
    assertEquals(Set.of(exclusive), forfeited(BOBS, READING));
    assertEquals(Set.of(exclusive, shared), forfeited(BOBS, CLOSED));
  }

  @Test
  void whoActsForOthersNeedsOnlyToBeAReader() {
    long session = locking(BOB, "x", true);
    User gateway = new User("bob", BOB.uid(), BOB.gid(), List.of(), 0, List.of(new IdRange(5, 9)));

    assertEquals(Set.of(), forfeited(gateway, READING));
    assertEquals(Set.of(session), forfeited(gateway, CLOSED));
  }
}
