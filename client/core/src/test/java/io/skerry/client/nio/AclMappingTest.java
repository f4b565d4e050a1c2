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

/// Lists of NFSv4 and of POSIX say the same of everybody, or are refused.
class AclMappingTest {
  private static final List<String> USERS = List.of("alice", "bob", "carol");
  private static final List<String> GROUPS = List.of("staff", "guests", "makers");
  private static final AclEntryPermission[] RIGHTS = {
    AclEntryPermission.EXECUTE, AclEntryPermission.WRITE_DATA, AclEntryPermission.READ_DATA
  };

  private static List<AclEntry> random(Random random) {
    List<AclEntry> list = new ArrayList<>();
    list.add(new AclEntry(Tag.OWNER, "", random.nextInt(8)));
    list.add(new AclEntry(Tag.OWNING_GROUP, "", random.nextInt(8)));
    list.add(new AclEntry(Tag.OTHER, "", random.nextInt(8)));
    List.of("bob", "alice").stream()
        .filter(name -> random.nextBoolean())
        .forEach(name -> list.add(new AclEntry(Tag.USER, name, random.nextInt(8))));
    List.of("guests", "makers").stream()
        .filter(name -> random.nextBoolean())
        .forEach(name -> list.add(new AclEntry(Tag.GROUP, name, random.nextInt(8))));
    if (list.size() > 3) {
      list.add(new AclEntry(Tag.MASK, "", random.nextInt(8)));
    }
    return list;
  }

  private static int right(List<AclEntry> list, Tag tag) {
    return list.stream()
        .filter(entry -> entry.tag() == tag)
        .mapToInt(AclEntry::permissions)
        .findFirst()
        .orElse(0);
  }

  /// The rules of the service for a file of alice's and the group staff.
  private static FileAcls posix(List<AclEntry> list) {
    int mode = right(list, Tag.OWNER) << 6 | right(list, Tag.OTHER);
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
            0);
    return new FileAcls(file, list, List.of());
  }

  /// The rules of NFSv4: the first entry that fits and names the permission decides.
  private static boolean nfs(
      List<java.nio.file.attribute.AclEntry> list, UserAccount caller, AclEntryPermission wanted) {
    for (java.nio.file.attribute.AclEntry entry : list) {
      UserPrincipal who = entry.principal();
      boolean fits =
          who.equals(PrincipalLookupService.EVERYONE)
              || (who.equals(PrincipalLookupService.OWNER) && caller.name().equals("alice"))
              || (who.equals(PrincipalLookupService.OWNING_GROUP)
                  && caller.groups().contains("staff"))
              || who.equals(new PrincipalLookupService.User(caller.name()))
              || (who instanceof PrincipalLookupService.Group group
                  && caller.groups().contains(group.name()));
      if (fits && entry.permissions().contains(wanted)) {
        return entry.type() == AclEntryType.ALLOW;
      }
    }
    return false;
  }

  private static void requireSame(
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
                USERS.get(user), user, "own", 99, groups, "user", Optional.empty(), List.of());
        for (int right = 0; right < RIGHTS.length; right++) {
          int bit = right;
          assertEquals(
              posix(posix).allows(caller, 1 << bit),
              nfs(nfs, caller, RIGHTS[bit]),
              () ->
                  "seed " + seed + ": " + caller + ", " + RIGHTS[bit] + ", " + posix + ", " + nfs);
        }
      }
    }
  }

  @Test
  void everyListSaysTheSameAndComesBack() {
    long first = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> mapAndMapBack(first), "-Dseed=" + first);
  }

  private static void mapAndMapBack(long first) throws Exception {
    for (long seed = first; seed < first + 500; seed++) {
      List<AclEntry> list = random(new Random(seed));
      List<java.nio.file.attribute.AclEntry> shown = AclMapping.toNfs(list, false);
      requireSame(list, shown, seed);
      List<AclEntry> back = AclMapping.toPosix(shown, false);
      requireSame(back, shown, seed);
      assertEquals(shown, AclMapping.toNfs(back, false), "seed " + seed);
    }
  }

  /// Lists that nobody has made from one of POSIX: what is taken must say the same.
  @Test
  void whatIsTakenSaysTheSame() {
    long first = Long.getLong("seed", System.nanoTime());
    assertDoesNotThrow(() -> takeOrRefuse(first), "-Dseed=" + first);
  }

  private static void takeOrRefuse(long first) {
    int taken = 0;
    for (long seed = first; seed < first + 5000; seed++) {
      Random random = new Random(seed);
      List<java.nio.file.attribute.AclEntry> list = new ArrayList<>();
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
        list.add(
            entry(
                allows ? AclEntryType.ALLOW : AclEntryType.DENY,
                all.get(random.nextInt(all.size())),
                AclPermissions.denied(random.nextInt(8)),
                Set.of()));
      }
      try {
        List<AclEntry> posix = AclMapping.toPosix(list, false);
        requireSame(posix, list, seed);
        taken++;
      } catch (AclMapping.UnmappableAclException e) {
        assertTrue(String.valueOf(e.getMessage()).length() > 10);
      }
    }
    assertTrue(taken > 250 && taken < 5000, taken + " of 5000 were taken");
  }

  private static java.nio.file.attribute.AclEntry entry(
      AclEntryType type,
      UserPrincipal who,
      Set<AclEntryPermission> permissions,
      Set<AclEntryFlag> flags) {
    return java.nio.file.attribute.AclEntry.newBuilder()
        .setType(type)
        .setPrincipal(who)
        .setPermissions(permissions)
        .setFlags(flags)
        .build();
  }

  private static void refused(String reason, java.nio.file.attribute.AclEntry... entries) {
    AclMapping.UnmappableAclException refusal =
        assertThrows(
            AclMapping.UnmappableAclException.class,
            () -> AclMapping.toPosix(List.of(entries), false));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::toString);
  }

  @Test
  void whatCannotBeSaidIsRefusedWithItsReason() {
    AclEntryType allow = AclEntryType.ALLOW;
    UserPrincipal bob = new PrincipalLookupService.User("bob");
    Set<AclEntryPermission> read = EnumSet.of(AclEntryPermission.READ_DATA);
    refused("AUDIT", entry(AclEntryType.AUDIT, bob, read, Set.of()));
    refused("one right", entry(allow, bob, EnumSet.of(AclEntryPermission.APPEND_DATA), Set.of()));
    refused("DELETE", entry(allow, bob, EnumSet.of(AclEntryPermission.DELETE), Set.of()));
    refused("WRITE_ACL", entry(allow, bob, EnumSet.of(AclEntryPermission.WRITE_ACL), Set.of()));
    refused("FILE_INHERIT", entry(allow, bob, read, EnumSet.of(AclEntryFlag.FILE_INHERIT)));
    refused(
        "bob may do would depend on being GROUP@",
        entry(allow, bob, read, Set.of()),
        entry(allow, PrincipalLookupService.OWNER, AclPermissions.denied(7), Set.of()),
        entry(allow, PrincipalLookupService.OWNING_GROUP, AclPermissions.denied(6), Set.of()));
  }
}
