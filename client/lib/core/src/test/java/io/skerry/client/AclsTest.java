package io.skerry.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.AclEntry.Tag;
import java.util.List;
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
  void inheritanceIntersectsModeAndDefaults() {
    EntryAttributes inherited = new DefaultAcl(acl(7, 5, 7, 0)).inherit(0644);
    assertEquals(0640, inherited.mode());
    assertEquals(acl(7, 5, 4, 0), inherited.acl());
  }
}
