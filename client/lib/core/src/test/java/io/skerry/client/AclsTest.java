package io.skerry.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry.Tag;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AclsTest {
  private static List<AclEntry> acl(int user, int group, int mask, int other) {
    return List.of(
        new AclEntry(Tag.OWNER, "", 6),
        new AclEntry(Tag.USER, "7", user),
        new AclEntry(Tag.OWNING_GROUP, "", group),
        new AclEntry(Tag.MASK, "", mask),
        new AclEntry(Tag.OTHER, "", other));
  }

  @Test
  void droppingAnAclGrantsNothing() {
    assertEquals(0600, FileAcls.modeWithoutAcl(0660, acl(6, 0, 6, 0)));
    assertEquals(0600, FileAcls.modeWithoutAcl(0644, acl(0, 4, 4, 4)), "user 7 was denied");
    assertEquals(0604, FileAcls.modeWithoutAcl(0604, List.of()));
  }

  @Test
  void aCopyHasExactlyTheRestrictionsThatAreAppliedAndNoMoreAccess() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      int mode = random.nextInt(01000) & (random.nextBoolean() ? 0777 : 0770);
      List<AclEntry> entries =
          random.nextBoolean()
              ? List.of()
              : acl(random.nextInt(8), random.nextInt(8), mode >> 3 & 7, mode & 7);
      EntryAttributes before = EntryAttributes.ofMode(mode).withAcls(entries, List.of());
      Restrictions wanted =
          new Restrictions(
              random.nextBoolean(),
              random.nextBoolean()
                  ? List.of()
                  : List.of(new AclEntry(AclEntry.Tag.USER, "eve", 0)));

      EntryAttributes after = wanted.applyTo(before);

      String context = "seed " + seed + ": " + wanted + " on " + before;
      assertEquals(wanted.isPrivate(), Restrictions.of(after).isPrivate(), context);
      assertTrue(Restrictions.of(after).exclusions().containsAll(wanted.exclusions()), context);
      assertEquals(0, after.mode() & ~mode, context);
      assertEquals(after, wanted.applyTo(after), context);
    }
  }

  @Test
  void inheritanceIntersectsModeAndDefaults() {
    EntryAttributes inherited = new DefaultAcl(acl(7, 5, 7, 0)).inherit(0644);
    assertEquals(0640, inherited.mode());
    assertEquals(acl(7, 5, 4, 0), inherited.acl());
  }
}
