package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.MirrorPairing.Mode;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Users and groups travel with the files, between clusters whose names and IDs collide.
@Tag("e2e")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirroredAccountsTest {
  private static final int SHIFT = 1 << 30;
  private static TwoSites sites;
  private static Skerry first;
  private static Skerry second;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory);
    first = sites.a().admin();
    second = sites.b().admin();
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  private static void put(Skerry site, String path, String owner) throws IOException {
    site.files().create(path, CreateOptions.defaults()).close();
    site.files().setOwner(path, Optional.of(owner), Optional.of(owner));
  }

  private static void allow(Skerry site, String path, String uid) throws IOException {
    List<AclEntry> acl = new ArrayList<>(site.files().attributes().acl(path).access());
    acl.removeIf(it -> it.tag() == AclEntry.Tag.MASK);
    acl.add(new AclEntry(AclEntry.Tag.USER, uid, 4));
    acl.add(new AclEntry(AclEntry.Tag.MASK, "", 4));
    site.files().attributes().setAcl(path, acl);
  }

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  private static Set<String> allowed(Skerry site, String path) throws IOException {
    return site.files().attributes().acl(path).access().stream()
        .filter(it -> it.tag().isNamed())
        .map(AclEntry::name)
        .collect(Collectors.toSet());
  }

  /// Runs first, because a late merge needs b to have only replicas.
  @Test
  @Order(1)
  void noOwnerOrAclEntryStopsTheRecoveryPointOrPassesToAnotherUser() throws IOException {
    first.cluster().createUser("trudy", 5001, List.of());
    second.cluster().createUser("trudy", 5001, List.of());
    second.cluster().createUser("oncall", 5002, List.of());
    MirrorPairing.createNamespaceIfMissing(first.cluster(), "books");
    first.cluster().grantRole("books", "everybody", NamespaceRole.WRITER);
    MirrorPairing.Result paired = sites.pair(sites.a(), sites.b(), "books", Mode.PUSH);
    Path link = paired.directory().path();
    assertTrue(
        paired.notices().toString().contains("user trudy of a is trudy.a"), paired::toString);
    assertTrue(sites.b().link("books").status().notices().toString().contains("trudy.a"));
    put(first, "/books/f", "trudy");
    for (String entry : List.of("5002", "5003", "alice", "trudy")) {
      allow(first, "/books/f", entry);
    }
    first.cluster().createUser("newcomer", 5004, List.of());
    put(first, "/books/g", "newcomer");
    TwoSites.runOnce(link);
    assertEquals("trudy.a", second.files().stat("/books/f").owner());
    assertEquals("newcomer", second.files().stat("/books/g").group());
    assertEquals(Optional.of("a"), second.cluster().findUser("newcomer").orElseThrow().homeSite());
    assertEquals(
        Set.of("" + (5002 ^ SHIFT), "5003", "alice", "trudy.a"), allowed(second, "/books/f"));

    second.cluster().createUser("latecomer", 5003, List.of());
    sites.pair(sites.a(), sites.b(), "books", Mode.PUSH, Set.of("trudy"));
    TwoSites.runOnce(link);
    assertEquals(
        Set.of("" + (5002 ^ SHIFT), "" + (5003 ^ SHIFT), "alice", "trudy"),
        allowed(second, "/books/f"));
    assertEquals("trudy", second.files().stat("/books/f").owner());
    assertEquals(0, TwoSites.at(sites.b(), link).verify().divergent());
  }

  @Test
  void changesArriveWhilePausedAndGoHomeAtFailback() throws IOException {
    first.cluster().createUser("leaver", 6001, List.of());
    first.cluster().createUser("fired", 6002, List.of());
    Path link = sites.mirror("hr");
    first.cluster().grantRole("hr", "everybody", NamespaceRole.WRITER);
    TwoSites.runOnce(link);
    assertTrue(second.cluster().findUser("leaver").isPresent());
    TwoSites.at(sites.a(), link).pause();
    sites.startService(link);
    // The service must notice that b has replaced the key for which the accounts are encrypted.
    Keys keys = second.cluster().keys();
    keys.rotateMac(Duration.ZERO);
    keys.awaitMacRetirement(keys.retireMac(true), _ -> {});
    first.cluster().deleteUser("leaver");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> second.cluster().findUser("leaver").isEmpty());
    sites.stopService(link);
    TwoSites.at(sites.a(), link).resume();

    TwoSites.at(sites.b(), link).failover(false);
    second.cluster().revokeUser("fired");
    second.cluster().createUser("north", 6003, List.of());
    second.cluster().grantRole("hr", "user:north", NamespaceRole.WRITER);
    first.cluster().createUser("south", 6003, List.of());
    first.cluster().createUser("alone", 6004, List.of());
    put(first, "/hr/alone", "alone");
    put(second, "/hr/north", "north");
    put(first, "/hr/south", "south");
    TwoSites.at(sites.a(), link).failback();
    assertTrue(TwoSites.at(sites.b(), link).failback().complete());
    TwoSites.runOnce(link);
    assertTrue(first.cluster().findUser("fired").orElseThrow().revokedAt().isPresent());
    for (Skerry site : List.of(first, second)) {
      List<String> owners = new ArrayList<>();
      site.files().list("/hr").forEach(file -> owners.add(file.owner()));
      assertEquals(List.of("alone", "north", "south"), owners);
    }
    List<HealthNotice> warnings = first.cluster().health().warnings();
    assertTrue(
        warnings.stream().anyMatch(it -> it.code() == NoticeCode.MIRROR_ACCOUNTS_DIFFER),
        warnings::toString);
  }

  @Test
  void twoWayLinkKeepsUsersApartThatGetOneIdAtBothSites() throws IOException {
    MirrorPairing.createNamespaceIfMissing(first.cluster(), "team");
    Path link = sites.pair(sites.a(), sites.b(), "team", Mode.TWO_WAY).directory().path();
    TwoSites.runOnce(link);
    first.cluster().createUser("east", 7001, List.of());
    second.cluster().createUser("west", 7001, List.of());
    first.cluster().grantRole("team", "user:east", NamespaceRole.WRITER);
    second.cluster().grantRole("team", "user:west", NamespaceRole.WRITER);
    put(first, "/team/east", "east");
    put(second, "/team/west", "west");
    allow(second, "/team/west", "west");
    TwoSites.runOnce(link);
    TwoSites.runOnce(link);
    for (Skerry site : List.of(first, second)) {
      assertEquals("east", site.files().stat("/team/east").owner());
      assertEquals("west", site.files().stat("/team/west").group());
      assertEquals(Set.of("west"), allowed(site, "/team/west"));
    }
    assertEquals(0, TwoSites.at(sites.a(), link).verify().divergent());
  }

  @Test
  void serviceCannotReplayMergeOrImportAtTheSource() throws IOException {
    LinkDirectory link = LinkDirectory.read(sites.mirror("audit"));
    var fresh = new MirroredAccess.Selection(0, "", false);
    try (Skerry atA = Skerry.connect(link.local().config());
        Skerry atB = Skerry.connect(link.remote().config())) {
      MirroredAccess source = atA.cluster().mirroredAccess();
      MirroredAccess target = atB.cluster().mirroredAccess();
      MirroredAccess.Document old = source.export("audit", link.id(), fresh);
      assertEquals(
          "",
          source
              .export("audit", link.id(), new MirroredAccess.Selection(old.sequence(), "", false))
              .content());
      first.cluster().createUser("mounter", 8000, List.of());
      MirroredAccess.Document next = source.export("audit", link.id(), fresh);
      assertFails(
          ErrorCode.NOT_PERMITTED, () -> target.apply("audit", link.id(), next, Set.of("all")));
      target.apply("audit", link.id(), next, Set.of());
      assertFails(
          ErrorCode.VERSION_CONFLICT, () -> target.apply("audit", link.id(), old, Set.of()));
      assertFails(ErrorCode.VERSION_CONFLICT, () -> target.export("audit", link.id(), fresh));
      assertFails(
          ErrorCode.VERSION_CONFLICT, () -> source.apply("audit", link.id(), next, Set.of()));
      String other = LinkDirectory.read(sites.mirror("payroll")).id();
      assertFails(
          ErrorCode.NOT_PERMITTED,
          () -> second.cluster().mirroredAccess().apply("payroll", other, next, Set.of()));
      assertFails(ErrorCode.PERMISSION_DENIED, () -> source.export("payroll", other, fresh));
    }
  }
}
