package io.skerry.cli.permission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.transfer.tree.AclChange.EntrySpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclTextTest {
  @Test
  void parsesLongAndShortForms() {
    assertEquals(
        List.of(
            new EntrySpec(false, new AclEntry(Tag.USER, "bob", 6), false),
            new EntrySpec(true, new AclEntry(Tag.GROUP, "staff", 5), false),
            new EntrySpec(false, new AclEntry(Tag.MASK, "", 4), false),
            new EntrySpec(false, new AclEntry(Tag.OWNER, "", 7), false)),
        AclText.parse("user:bob:rw-,d:g:staff:rx,mask:r,u::7", true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "bob:rw-", "user:bob", "mask:bob:r", "user:bob:rwq", "x::r"})
  void rejectsInvalidEntry(String text) {
    assertThrows(CommandException.class, () -> AclText.parse(text, true));
  }

  @ParameterizedTest
  @CsvSource({"false, 0644, 6", "false, 0744, 7", "true, 0600, 7"})
  void capitalXAppliesToDirectoriesAndExecutables(boolean directory, String mode, int expected) {
    EntrySpec spec = AclText.parse("user:bob:rwX", true).getFirst();

    assertEquals(expected, spec.on(directory, Integer.parseInt(mode, 8)).entry().permissions());
  }
}
