package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.folder.TestFolder.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.Operation;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The same tests on the portable backend. The overrides show where it is weaker.
class PortableEndpointTest extends FolderEndpointTest {
  @Override
  DiskBackend backend() {
    return DiskBackend.PORTABLE;
  }

  /// An open file cannot be detected, so this holds only until the replaced file expires.
  @Test
  @Override
  void lateWriteBecomesAConflictCopy() throws Exception {
    for (Operation.Action action : List.of(DELETE, content("theirs"))) {
      String name = action.getClass().getSimpleName();
      try (OutputStream out = Files.newOutputStream(folder.root.resolve(name))) {
        out.write('a');
        folder.apply(name, action);
        folder.endpoint.changes("");
        out.write('b');
      }
      folder.endpoint.changes("");
      assertEquals(List.of("ab"), folder.conflictCopies(name));
    }
  }

  /// Java cannot access POSIX ACLs, so only the mode survives.
  @Test
  @Override
  void defaultAclIsInheritedAndSurvivesReplacement() throws Exception {
    folder.apply("f", content("1"));
    folder.apply("f", content("2"));
    assertEquals("640", folder.shell("stat -c %a f"));
  }

  @Test
  void aLinkThatJavaWouldAlterIsRefused() throws Exception {
    for (String text : List.of("a//b", "a/.")) {
      assertThrows(
          EntryException.class, () -> folder.apply("l", new Operation.Link(text, Attributes.NONE)));
      assertEquals(Entry.ABSENT, folder.endpoint.stat("l"));
    }
  }
}
