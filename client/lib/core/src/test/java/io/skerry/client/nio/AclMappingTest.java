package io.skerry.client.nio;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Role;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Conversion between NFSv4 and POSIX ACLs either preserves every user's permissions or fails.
class AclMappingTest {
  private static final List<String> USERS = List.of("alice", "bob", "carol");
  private static final List<String> GROUPS = List.of("staff", "guests", "makers");
  private static final AclEntryPermission[] PERMISSIONS = {
    AclEntryPermission.EXECUTE, AclEntryPermission.WRITE_DATA, AclEntryPermission.READ_DATA
  };

  private static List<AclEntry> randomAcl(Random random) {
    List<AclEntry> acl = new ArrayList<>();
    acl.add(new AclEntry(Tag.OWNER, "", random.nextInt(8)));
    acl.add(new AclEntry(Tag.OWNING_GROUP, "", random.nextInt(8)));
    acl.add(new AclEntry(Tag.OTHER, "", random.nextInt(8)));
    List.of("bob", "alice").stream()
        .filter(name -> random.nextBoolean())
        .forEach(name -> acl.add(new AclEntry(Tag.USER, name, random.nextInt(8))));
    List.of("guests", "makers").stream()
        .filter(name -> random.nextBoolean())
        .forEach(name -> acl.add(new AclEntry(Tag.GROUP, name, random.nextInt(8))));
    if (acl.size() > 3) {
      acl.add(new AclEntry(Tag.MASK, "", random.nextInt(8)));
    }
    return acl;
  }

  private static int permissionsOf(List<AclEntry> acl, Tag tag) {
    return acl.stream()
        .filter(entry -> entry.tag() == tag)
        .mapToInt(AclEntry::permissions)
        .findFirst()
        .orElse(0);
  }

  /// Returns a POSIX evaluator for a file owned by `alice:staff`.
  private static FileAcls posix(List<AclEntry> acl) {
    int mode = permissionsOf(acl, Tag.OWNER) << 6 | permissionsOf(acl, Tag.OTHER);
    FileStatus file =
        new FileStatus(
            "/demo/file",
            "file",
            FileType.REGULAR,
            mode,
            "alice",
            "staff",
            0,
            0,
            0,
            1,
            Instant.EPOCH,
            Instant.EPOCH,
            Instant.EPOCH,
            1,
            Optional.empty(),
            7,
            0,
            true,
            false,
            0,
            0);
    return new FileAcls(file, acl, List.of());
  }

  /// Evaluates an NFSv4 ACL: the first entry that matches the caller and the permission decides.
  private static boolean nfsAllows(
      List<java.nio.file.attribute.AclEntry> acl,
      UserAccount caller,
      AclEntryPermission requested) {
    for (java.nio.file.attribute.AclEntry entry : acl) {
      UserPrincipal principal = entry.principal();
      boolean matches =
          principal.equals(PrincipalLookupService.EVERYONE)
              || (principal.equals(PrincipalLookupService.OWNER) && caller.name().equals("alice"))
              || (principal.equals(PrincipalLookupService.OWNING_GROUP)
                  && caller.groups().contains("staff"))
              || principal.equals(new PrincipalLookupService.User(caller.name()))
              || (principal instanceof PrincipalLookupService.Group group
                  && caller.groups().contains(group.name()));
      if (matches && entry.permissions().contains(requested)) {
        return entry.type() == AclEntryType.ALLOW;
      }
    }
    return false;
  }

  private static void assertEquivalent(
      List<AclEntry> posix, List<java.nio.file.attribute.AclEntry> nfs, long seed) {
    for (int user = 0; user < USERS.size(); user++) {
      for (int member = 0; member < 8; member++) {
        List<String> groups = new ArrayList<>();
        for (int bit = 0; bit < GROUPS.size(); bit++) {
          if ((member >> bit & 1) != 0) {
            groups.add(GROUPS.get(bit));
          }
        }
        UserAccount caller =
            new UserAccount(
                USERS.get(user),
                user,
                "own",
                99,
                groups,
                Optional.of(Role.USER),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        for (int index = 0; index < PERMISSIONS.length; index++) {
          int bit = index;
          assertEquals(
              posix(posix).allows(caller, 1 << bit),
              nfsAllows(nfs, caller, PERMISSIONS[bit]),
              () ->
                  "seed "
                      + seed
                      + ": "
                      + caller
                      + ", "
                      + PERMISSIONS[bit]
                      + ", "
                      + posix
                      + ", "
                      + nfs);
        }
      }
    }
  }

  @Test
  void posixAclsRoundTrip() {
    long firstSeed = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> mapAndMapBack(firstSeed), "-Dseed=" + firstSeed);
  }

  private static void mapAndMapBack(long firstSeed) throws Exception {
    for (long seed = firstSeed; seed < firstSeed + 500; seed++) {
      List<AclEntry> acl = randomAcl(new Random(seed));
      List<java.nio.file.attribute.AclEntry> nfs = AclMapping.toNfs(acl, false);
      assertEquivalent(acl, nfs, seed);
      List<AclEntry> roundTripped = AclMapping.toPosix(nfs, false);
      assertEquivalent(roundTripped, nfs, seed);
      assertEquals(nfs, AclMapping.toNfs(roundTripped, false), "seed " + seed);
    }
  }

  /// Uses arbitrary NFSv4 ACLs, many of which have no POSIX equivalent.
  @Test
  void acceptedNfsAclsAreEquivalent() {
    long firstSeed = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> convertRandomAcls(firstSeed), "-Dseed=" + firstSeed);
  }

  private static void convertRandomAcls(long firstSeed) {
    int accepted = 0;
    for (long seed = firstSeed; seed < firstSeed + 5000; seed++) {
      Random random = new Random(seed);
      List<java.nio.file.attribute.AclEntry> acl = new ArrayList<>();
      List<UserPrincipal> all =
          List.of(
              PrincipalLookupService.OWNER,
              PrincipalLookupService.OWNING_GROUP,
              PrincipalLookupService.EVERYONE,
              new PrincipalLookupService.User("bob"),
              new PrincipalLookupService.Group("guests"));
      int length = 1 + random.nextInt(6);
      for (int i = 0; i < length; i++) {
        boolean allows = random.nextInt(3) > 0;
        acl.add(
            entry(
                allows ? AclEntryType.ALLOW : AclEntryType.DENY,
                all.get(random.nextInt(all.size())),
                AclPermissions.denied(random.nextInt(8)),
                Set.of()));
      }
      try {
        List<AclEntry> posix = AclMapping.toPosix(acl, false);
        assertEquivalent(posix, acl, seed);
        accepted++;
      } catch (AclMapping.UnmappableAclException e) {
        assertTrue(String.valueOf(e.getMessage()).length() > 10);
      }
    }
    assertTrue(accepted > 250 && accepted < 5000, accepted + " of 5000 were accepted");
  }

  private static java.nio.file.attribute.AclEntry entry(
      AclEntryType type,
      UserPrincipal principal,
      Set<AclEntryPermission> permissions,
      Set<AclEntryFlag> flags) {
    return java.nio.file.attribute.AclEntry.newBuilder()
        .setType(type)
        .setPrincipal(principal)
        .setPermissions(permissions)
        .setFlags(flags)
        .build();
  }

  private static void assertRejected(String reason, java.nio.file.attribute.AclEntry... entries) {
    AclMapping.UnmappableAclException failure =
        assertThrows(
            AclMapping.UnmappableAclException.class,
            () -> AclMapping.toPosix(List.of(entries), false));
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
  }

  @Test
  void unmappableAclsAreRejectedWithReason() {
    AclEntryType allow = AclEntryType.ALLOW;
    UserPrincipal bob = new PrincipalLookupService.User("bob");
    Set<AclEntryPermission> read = EnumSet.of(AclEntryPermission.READ_DATA);
    assertRejected("AUDIT", entry(AclEntryType.AUDIT, bob, read, Set.of()));
    assertRejected(
        "must be set together",
        entry(allow, bob, EnumSet.of(AclEntryPermission.APPEND_DATA), Set.of()));
    assertRejected("DELETE", entry(allow, bob, EnumSet.of(AclEntryPermission.DELETE), Set.of()));
    assertRejected(
        "WRITE_ACL", entry(allow, bob, EnumSet.of(AclEntryPermission.WRITE_ACL), Set.of()));
    assertRejected("FILE_INHERIT", entry(allow, bob, read, EnumSet.of(AclEntryFlag.FILE_INHERIT)));
    assertRejected(
        "bob would depend on whether it also matches GROUP@",
        entry(allow, bob, read, Set.of()),
        entry(allow, PrincipalLookupService.OWNER, AclPermissions.denied(7), Set.of()),
        entry(allow, PrincipalLookupService.OWNING_GROUP, AclPermissions.denied(6), Set.of()));
  }
}
