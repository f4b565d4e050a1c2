package io.skerry.cli.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclTextTest {
  private static final List<AclEntry> BASE_ENTRIES =
      List.of(
          new AclEntry(Tag.OWNER, "", 6),
          new AclEntry(Tag.OWNING_GROUP, "", 4),
          new AclEntry(Tag.OTHER, "", 0));

  private static Set<AclEntry> edited(List<AclEntry> before, String modify, String remove) {
    AclEdit edit = new AclEdit(before, false);
    edit.apply(
        modify.isEmpty() ? List.of() : AclText.parse(modify, true),
        remove.isEmpty() ? List.of() : AclText.parse(remove, false),
        false);
    return new HashSet<>(edit.entries());
  }

  @Test
  void parsesLongAndShortForms() {
    assertEquals(
        List.of(
            new AclText.EntrySpec(false, new AclEntry(Tag.USER, "bob", 6), false),
            new AclText.EntrySpec(true, new AclEntry(Tag.GROUP, "staff", 5), false),
            new AclText.EntrySpec(false, new AclEntry(Tag.MASK, "", 4), false),
            new AclText.EntrySpec(false, new AclEntry(Tag.OWNER, "", 7), false)),
        AclText.parse("user:bob:rw-,d:g:staff:rx,mask:r,u::7", true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "bob:rw-", "user:bob", "mask:bob:r", "user:bob:rwq", "x::r"})
  void rejectsInvalidEntry(String text) {
    assertThrows(CommandException.class, () -> AclText.parse(text, true));
  }

  @Test
  void maskIsRecalculated() {
    Set<AclEntry> expected = new HashSet<>(BASE_ENTRIES);
    expected.add(new AclEntry(Tag.USER, "bob", 3));
    expected.add(new AclEntry(Tag.MASK, "", 7));

    assertEquals(expected, edited(BASE_ENTRIES, "user:bob:-wx", ""));
    assertEquals(new HashSet<>(BASE_ENTRIES), edited(List.copyOf(expected), "", "user:bob"));
  }

  @Test
  void explicitMaskIsPreserved() {
    Set<AclEntry> entries = edited(BASE_ENTRIES, "user:bob:rwx,mask::r--", "");

    assertEquals(true, entries.contains(new AclEntry(Tag.MASK, "", 4)));
  }

  @ParameterizedTest
  @CsvSource({"false, 0644, 6", "false, 0744, 7", "true, 0600, 7"})
  void capitalXAppliesToDirectoriesAndExecutables(boolean directory, String mode, int expected) {
    AclText.EntrySpec spec = AclText.parse("user:bob:rwX", true).getFirst();

    assertEquals(expected, spec.on(directory, Integer.parseInt(mode, 8)).entry().permissions());
  }

  /// A file that inherited `rwx` entries and was then made private.
  @Test
  void recalculatedMaskWidensNoOtherEntry() {
    List<AclEntry> before = new ArrayList<>(BASE_ENTRIES);
    before.addAll(List.of(new AclEntry(Tag.USER, "bob", 7), new AclEntry(Tag.MASK, "", 0)));

    Set<AclEntry> after = edited(before, "user:carol:r", "");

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
        true, edited(before, "", "user:bob").contains(new AclEntry(Tag.OWNING_GROUP, "", 0)));
    assertEquals(
        true, new AclEdit(before, true).entries().contains(new AclEntry(Tag.OWNING_GROUP, "", 0)));
  }
}
