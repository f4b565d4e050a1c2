package io.skerry.transfer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.transfer.tree.AclChange.EntrySpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AclEditTest {
  private static final List<AclEntry> BASE_ENTRIES =
      List.of(
          new AclEntry(Tag.OWNER, "", 6),
          new AclEntry(Tag.OWNING_GROUP, "", 4),
          new AclEntry(Tag.OTHER, "", 0));

  private static Set<AclEntry> edited(
      List<AclEntry> before, List<AclEntry> set, List<AclEntry> remove) {
    AclEdit edit = new AclEdit(before, false);
    edit.apply(specs(set), specs(remove), false);
    return new HashSet<>(edit.entries());
  }

  private static List<EntrySpec> specs(List<AclEntry> entries) {
    return entries.stream().map(it -> new EntrySpec(false, it, false)).toList();
  }

  @Test
  void maskIsRecalculated() {
    Set<AclEntry> expected = new HashSet<>(BASE_ENTRIES);
    expected.add(new AclEntry(Tag.USER, "bob", 3));
    expected.add(new AclEntry(Tag.MASK, "", 7));

    assertEquals(
        expected, edited(BASE_ENTRIES, List.of(new AclEntry(Tag.USER, "bob", 3)), List.of()));
    assertEquals(
        new HashSet<>(BASE_ENTRIES),
        edited(List.copyOf(expected), List.of(), List.of(new AclEntry(Tag.USER, "bob", 0))));
  }

  @Test
  void explicitMaskIsPreserved() {
    Set<AclEntry> entries =
        edited(
            BASE_ENTRIES,
            List.of(new AclEntry(Tag.USER, "bob", 7), new AclEntry(Tag.MASK, "", 4)),
            List.of());

    assertEquals(true, entries.contains(new AclEntry(Tag.MASK, "", 4)));
  }

  /// A file that inherited `rwx` entries and was then made private.
  @Test
  void recalculatedMaskWidensNoOtherEntry() {
    List<AclEntry> before = new ArrayList<>(BASE_ENTRIES);
    before.addAll(List.of(new AclEntry(Tag.USER, "bob", 7), new AclEntry(Tag.MASK, "", 0)));

    Set<AclEntry> after = edited(before, List.of(new AclEntry(Tag.USER, "carol", 4)), List.of());

    assertEquals(
        Set.of(
            new AclEntry(Tag.OWNER, "", 6),
            new AclEntry(Tag.USER, "bob", 3),
            new AclEntry(Tag.USER, "carol", 4),
            new AclEntry(Tag.OWNING_GROUP, "", 0),
            new AclEntry(Tag.MASK, "", 4),
            new AclEntry(Tag.OTHER, "", 0)),
        after);
    assertEquals(
        true,
        edited(before, List.of(), List.of(new AclEntry(Tag.USER, "bob", 0)))
            .contains(new AclEntry(Tag.OWNING_GROUP, "", 0)));
    assertEquals(
        true, new AclEdit(before, true).entries().contains(new AclEntry(Tag.OWNING_GROUP, "", 0)));
  }
}
