package io.skerry.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.testkit.contract.AdapterException.Reason;
import io.skerry.testkit.contract.AttributeAdapter.Kind;
import io.skerry.testkit.contract.FileSystemAdapter.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The single-user contract. Adds file names, directories and links to [FileContract].
public abstract class NameContract extends FileContract {
  @Test
  void listsDirectoryEntries() throws Exception {
    List<String> expected = new ArrayList<>();
    for (int i = 10; i < 40; i++) {
      fs().makeDirectory("entry-" + i);
      expected.add("entry-" + i);
    }
    assertEquals(expected, new ArrayList<>(new TreeSet<>(fs().list(""))));
    assertEquals(List.of(), fs().list("entry-10"));
    assertEquals(Kind.DIRECTORY, status("entry-10").kind());
    assertFails(Reason.MISSING, () -> fs().list("none"));
    assertFails(Reason.EXISTS, () -> fs().makeDirectory("entry-10"));
    assertFails(Reason.MISSING, () -> fs().makeDirectory("none/below"));
  }

  @Test
  void acceptsUnicodeNamesUpTo255Bytes() throws Exception {
    assumeTrue(supportsUnicodeNames(), "the system locale does not support Unicode file names");
    List<String> names =
        List.of(" ", "a b", "ä", "a\u0308", "日本語", "😀", "%41", "a:b?*[x]\"<>|\\", ".hidden", "-r");
    for (String name : names) {
      write(name, bytes(name.length()));
    }
    assertEquals(new TreeSet<>(names), new TreeSet<>(fs().list("")));
    for (String name : names) {
      assertArrayEquals(bytes(name.length()), read(name));
    }
    String longest = "é".repeat(127) + "x";
    write(longest, bytes(3));
    assertArrayEquals(bytes(3), read(longest));
    assertFails(Reason.NAME_TOO_LONG, () -> write(longest + "y", bytes(1)));
    assertFails(Reason.NAME_TOO_LONG, () -> fs().makeDirectory("z".repeat(256)));
    assertFails(Reason.INVALID, () -> write("a\0b", bytes(1)));
  }

  @Test
  void deleteRemovesOnlyTheNamedEntry() throws Exception {
    write("file", bytes(1));
    fs().makeDirectory("directory");
    write("directory/inner", bytes(1));
    fs().links().createSymbolic("link", "directory");
    assertFails(Reason.NOT_EMPTY, () -> fs().delete("directory"));
    fs().delete("link");
    assertEquals(Kind.DIRECTORY, status("directory").kind());
    fs().delete("directory/inner");
    fs().delete("directory");
    fs().delete("file");
    assertEquals(List.of(), fs().list(""));
    assertFails(Reason.MISSING, () -> fs().delete("file"));
    assertFails(Reason.MISSING, () -> fs().delete("none/file"));
  }

  @Test
  void directoryRenameMovesSubtree() throws Exception {
    fs().makeDirectory("old");
    fs().makeDirectory("old/inner");
    write("old/inner/file", bytes(100));
    fs().makeDirectory("parent");
    fs().rename("old", "parent/new", false);
    assertArrayEquals(bytes(100), read("parent/new/inner/file"));
    assertFails(Reason.MISSING, () -> status("old"));
    assertFails(Reason.INVALID, () -> fs().rename("parent", "parent/new/loop", false));
    assertFails(Reason.MISSING, () -> fs().rename("old", "again", false));
    assertFails(Reason.MISSING, () -> fs().rename("parent", "none/parent", false));
  }

  @Test
  void renameReplacesTargetOnlyWhenRequested() throws Exception {
    write("one", bytes(1));
    write("two", bytes(2));
    assertFails(Reason.EXISTS, () -> fs().rename("one", "two", false));
    fs().rename("one", "two", true);
    assertArrayEquals(bytes(1), read("two"));
    assertFails(Reason.MISSING, () -> status("one"));

    fs().makeDirectory("full");
    write("full/file", bytes(1));
    fs().makeDirectory("empty");
    assertFails(Reason.NOT_EMPTY, () -> fs().rename("empty", "full", true));
    assertFails(Reason.EXISTS, () -> fs().rename("full", "empty", false));
    fs().rename("full", "empty", true);
    assertEquals(List.of("file"), fs().list("empty"));
    fs().rename("two", "two", true);
    assertArrayEquals(bytes(1), read("two"));
  }

  @Test
  void copyIsIndependentOfSource() throws Exception {
    write("original", bytes(200_000));
    fs().attributes().setMode("original", 0640);
    fs().copy("original", "copy", false);
    write("original", bytes(5));
    assertArrayEquals(bytes(200_000), read("copy"));
    assertEquals(0640, status("copy").mode());
    assertFails(Reason.EXISTS, () -> fs().copy("original", "copy", false));
    fs().copy("original", "copy", true);
    assertArrayEquals(bytes(5), read("copy"));
    assertFails(Reason.MISSING, () -> fs().copy("none", "other", false));
    assertFails(Reason.MISSING, () -> fs().copy("original", "none/other", false));
    assertEquals(2, fs().list("").size());
  }

  @Test
  void followsSymbolicLinks() throws Exception {
    fs().makeDirectory("directory");
    write("directory/file", bytes(10));
    fs().links().createSymbolic("to-file", "directory/file");
    fs().links().createSymbolic("to-directory", "directory");
    fs().links().createSymbolic("directory/up", "../to-file");
    assertEquals("directory/file", fs().links().target("to-file"));
    assertEquals(Kind.LINK, status("to-file").kind());
    assertEquals(Kind.FILE, fs().attributes().status("to-file", true).kind());
    assertArrayEquals(bytes(10), read("to-directory/up"));
    assertEquals(2, fs().list("to-directory").size());
    write("to-file", bytes(20));
    assertArrayEquals(bytes(20), read("directory/file"));
    assertFails(Reason.EXISTS, () -> fs().links().createSymbolic("to-file", "x"));
    assertFails(Reason.NOT_A_LINK, () -> fs().links().target("directory"));
    assertFails(Reason.MISSING, () -> fs().links().target("none"));
  }

  @Test
  void handlesDanglingAndCyclicSymbolicLinks() throws Exception {
    fs().links().createSymbolic("dangling", "target");
    assertFails(Reason.MISSING, () -> read("dangling"));
    assertFails(Reason.MISSING, () -> fs().attributes().status("dangling", true));
    write("dangling", bytes(4));
    assertArrayEquals(bytes(4), read("target"));
    fs().links().createSymbolic("one", "other");
    fs().links().createSymbolic("other", "one");
    assertFails(Reason.LINK_LOOP, () -> read("one"));
    assertFails(Reason.LINK_LOOP, () -> fs().attributes().status("one", true));
    assertFails(Reason.LINK_LOOP, () -> write("one/file", bytes(1)));
  }

  @Test
  void hardLinksShareDataAndAttributes() throws Exception {
    write("one", bytes(10));
    fs().makeDirectory("directory");
    fs().links().createHard("directory/two", "one");
    assertEquals(2, status("one").links());
    try (OpenFile file = fs().open("directory/two", Mode.UPDATE)) {
      file.write(10, bytes(5));
    }
    assertEquals(15, status("one").size());
    fs().delete("one");
    assertEquals(15, read("directory/two").length);
    assertEquals(1, status("directory/two").links());
    assertFails(Reason.MISSING, () -> fs().links().createHard("three", "one"));
    assertFails(Reason.EXISTS, () -> fs().links().createHard("directory", "directory/two"));
    assertFails(Reason.NOT_PERMITTED, () -> fs().links().createHard("three", "directory"));
  }

  @Test
  void supportsDeeplyNestedPaths() throws Exception {
    StringBuilder path = new StringBuilder("d");
    for (int i = 0; i < 30; i++) {
      fs().makeDirectory(path.toString());
      path.append("/d");
    }
    write(path + "file", bytes(9));
    assertArrayEquals(bytes(9), read(path + "file"));
  }
}
