package io.skerry.metadata.command.deletion;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.backup.RecoveredRows;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.erasure.RemoveStripes;
import io.skerry.metadata.command.identity.CreateToken;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.command.identity.RedeemToken;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The effects of deletions on the root group.
class RootDeletionsTest {
  private static final long NOW = 1_900_000_000_000L;

  private final Overlay root = new Overlay(new MemoryStore());

  @BeforeEach
  void bootstrap() {
    runOk(
        new Bootstrap(
            "home",
            7,
            FormatLevel.NEWEST,
            2,
            List.of(new Secret(Secret.Kind.MAC, 1, new byte[40])),
            "admin",
            ""));
    runOk(new CreateUserGroup(ADMIN, "staff", 0, MentionedIds.NONE));
    runOk(new CreateUser(ADMIN, "carol", 0, List.of()));
    runOk(new CreateUser(ADMIN, "dave", 0, List.of("staff")));
  }

  @AfterEach
  void assertFsckClean() {
    assertEquals(List.of(), FsckScan.ofRoot(root).step(Integer.MAX_VALUE));
  }

  private List<Long> runOk(Command command) {
    return assertInstanceOf(Outcome.Done.class, command.apply(root)).ids();
  }

  private void assertRefused(String reason, Command command) {
    String message =
        assertInstanceOf(Outcome.Rejected.class, command.apply(new Overlay(root))).message();
    assertTrue(message.contains(reason), message);
  }

  private Namespace createNamespace() {
    long id =
        runOk(
                new CreateNamespace(
                    ADMIN,
                    "team",
                    "carol",
                    "",
                    0,
                    0,
                    0,
                    KEY,
                    NamespaceUpdates.NO_HISTORY.with(NamespaceSetting.REPLICAS, 1),
                    /* dedicatedGroup= */ false,
                    NamespaceUpdates.NO_SERVERS,
                    NamespaceRole.WRITER))
            .getFirst();
    return root.get(Namespace.key((int) id)).orElseThrow();
  }

  private void unregister(Namespace namespace) {
    runOk(new UnregisterNamespace(NOW, new DeletedNamespace(namespace.id(), namespace.name(), 1)));
  }

  @Test
  void idsAreReassignedOnlyOnRequest() {
    int next = ChosenIds.FIRST_AUTOMATIC_ID + 2;
    assertEquals(
        List.of((long) next, next + 1L), runOk(new CreateUser(ADMIN, "erin", next, List.of())));
    runOk(new CreateUserGroup(ADMIN, "ahead", next + 2, MentionedIds.NONE));
    runOk(new DeleteUser(NOW, ADMIN, "erin"));
    runOk(new DeleteUserGroup(ADMIN, "ahead", false));

    assertEquals(List.of(next + 1L, next + 3L), runOk(new CreateUser(ADMIN, "erin", 0, List.of())));
    assertEquals(NOW, root.get(User.key("erin")).orElseThrow().revokedAtMillis());
    runOk(new CreateUser(ADMIN, "heir", next, List.of()));
  }

  @Test
  void anAdministratorRemains() {
    assertRefused("your own account", new DeleteUser(NOW, ADMIN, "admin"));
    runOk(new DeleteUser(NOW, new Caller("admin/carol", 1000, 1001, List.of(), true), "admin"));
    assertRefused("was deleted", new DeleteUser(NOW, ADMIN, "carol"));
    assertRefused("gid 0", new DeleteUserGroup(ADMIN, "admin", true));
  }

  @Test
  void anOwnerRemainsAndGrantsEnd() {
    Namespace team = createNamespace();
    assertRefused("/team would have no owner", new DeleteUser(NOW, ADMIN, "carol"));
    runOk(new GrantRole(ADMIN, "team", "group:staff", NamespaceRole.OWNER));
    runOk(new GrantRole(ADMIN, "team", "user:dave", NamespaceRole.READER));
    runOk(new DeleteUser(NOW, ADMIN, "carol"));
    assertRefused("no owner", new DeleteUser(NOW, ADMIN, "dave"));
    assertRefused("no owner", new DeleteUserGroup(ADMIN, "staff", true));

    runOk(new GrantRole(ADMIN, "team", "user:admin", NamespaceRole.OWNER));
    runOk(new DeleteUserGroup(ADMIN, "staff", true));
    runOk(new DeleteUser(NOW, ADMIN, "dave"));
    assertEquals(
        Roles.OPEN.withUser(0, NamespaceRole.OWNER), root.get(team.key()).orElseThrow().roles());
  }

  @Test
  void groupsInUseRemain() {
    assertRefused("primary group", new DeleteUserGroup(ADMIN, "carol", true));
    runOk(new SetUserGroups(ADMIN, "dave", List.of("carol")));
    runOk(new DeleteUser(NOW, ADMIN, "carol"));
    assertRefused("1 member", new DeleteUserGroup(ADMIN, "carol", false));
    runOk(new DeleteUserGroup(ADMIN, "carol", true));
  }

  @Test
  void keysAndMirrorIdentitiesEndWithTheirNamespace() {
    Namespace old = createNamespace();
    String mirror = "0123456789ab@team";
    root.put(new RetiredKey(old.id(), 1, new byte[40]));
    runOk(
        new CreateToken(
            ADMIN, new byte[32], Role.MIRROR, mirror, new Node.Location("", ""), 2 * NOW, 1));
    runOk(new RedeemToken(new byte[32], new byte[32], NOW));
    unregister(old);
    assertEquals(List.of(), root.scanAll(Token.all()));
    assertEquals(NOW, root.get(User.key(mirror)).orElseThrow().revokedAtMillis());

    Namespace successor = createNamespace();
    unregister(old);
    assertEquals(List.of(successor), root.scanAll(Namespace.all()));
  }

  @Test
  void unusedPlacementGroupsCloseAndReopen() {
    Namespace old = createNamespace();
    runOk(
        new RegisterNode(
            "s1", Role.STORAGE, new Node.Location("a", "r"), "host:1", new Node.Space(9, 9)));
    runOk(new AddPlacementGroups(List.of(List.of(1)), SiteReplicas.ANYWHERE));
    unregister(old);
    List<PlacementGroup> closed = root.scanAll(PlacementGroup.all());
    assertTrue(closed.getFirst().closed());

    createNamespace();
    assertEquals(List.of(), runOk(new RemoveStripes(List.of(closed))));
    assertFalse(root.scanAll(PlacementGroup.all()).getFirst().closed());
  }

  @Test
  void recoveryCompletesADeletionThatTheRootGroupLost() {
    Overlay data = new Overlay(new MemoryStore());
    data.put(new DeletedNamespace(createNamespace().id(), "team", 1));
    data.put(new DeletedNamespace(5, "unknown", 1));
    RecoveredRows.completeDeletions(root, List.of(data), NOW);
    assertEquals(6, createNamespace().id());
  }
}
