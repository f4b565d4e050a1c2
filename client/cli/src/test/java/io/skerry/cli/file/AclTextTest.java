package io.skerry.cli.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
            new AclText.EntrySpec(false, new AclEntry(Tag.USER, "bob", 6)),
            new AclText.EntrySpec(true, new AclEntry(Tag.GROUP, "staff", 5)),
            new AclText.EntrySpec(false, new AclEntry(Tag.MASK, "", 4)),
            new AclText.EntrySpec(false, new AclEntry(Tag.OWNER, "", 7))),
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
}
