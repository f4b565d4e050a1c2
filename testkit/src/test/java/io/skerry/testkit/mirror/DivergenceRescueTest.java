package io.skerry.testkit.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.NewEntry;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.namespace.DivergenceRescue;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("e2e")
class DivergenceRescueTest extends TwoNamespaces {
  private DivergenceRescue.Result rescue(String common) throws IOException {
    return DivergenceRescue.run(first, common, "last", second, "old");
  }

  @Test
  void savesNewDataAndListsOtherChanges() throws IOException {
    for (String name : List.of("edited", "equal", "deleted", "renamed", "chmod", "both")) {
      put(a + name, name, "alice", 0640);
      put(b + name, name, "alice", 0640);
    }
    files.snapshots().create(first.namespace(), "common");
    edit(a + "edited", "new");
    files.attributes().setAcl(a + "edited", BOB_READS);
    edit(a + "equal", "new");
    edit(b + "equal", "new");
    files.delete(a + "deleted");
    files.rename(a + "renamed", a + "renamed2", false);
    files.setMode(a + "chmod", 0600);
    edit(a + "both", "new");
    files.rename(a + "both", a + "both2", false);
    create(NewEntry.symbolicLink(a + "link", "x", owned("bob", 0)));
    put(a + "sparse", "x", "bob", 0600);
    files.truncate(a + "sparse", 1L << 40);
    files.snapshots().create(first.namespace(), "last");

    DivergenceRescue.Result result = rescue("common");
    assertEquals(Set.of("edited", "both2", "renamed2", "link", "sparse"), result.copies().keySet());
    assertEquals(
        List.of("both2", "chmod", "deleted", "renamed2"),
        result.unapplied().stream().map(it -> TreePath.name(it.path())).toList());
    String copy = b + result.copies().get("edited");
    assertEquals("alice 640 new", show(copy));
    assertEquals(BOB_READS, files.attributes().acl(copy).access());
    assertEquals("alice 640 edited", show(b + "edited"));
    assertEquals(result, rescue("common"));
    put(copy, "new", "bob", 0666);
    assertEquals("alice 640 new", show(b + rescue("common").copies().get("edited")));
  }

  @Test
  void savesAnAtomicReplacementThatSpansTheRecoveryPoint() throws IOException {
    put(a + "report", "old", "alice", 0640);
    put(b + "report", "old", "alice", 0640);
    put(a + "report.tmp", "new", "alice", 0640);
    files.snapshots().create(first.namespace(), "common");
    files.rename(a + "report.tmp", a + "report", true);
    files.snapshots().create(first.namespace(), "last");
    assertEquals("alice 640 new", show(b + rescue("common").copies().get("report")));
  }

  @Test
  void copiesStayBehindThePermissionsOfTheirDirectories() throws IOException {
    List<String> parents = List.of("missing", "file", "link", "public", "taken");
    for (String name : parents) {
      mkdir(a + name, "alice", 0700);
      put(a + name + "/f", name, "alice", 0644);
    }
    files.snapshots().create(first.namespace(), "last");
    put(b + "file", "", "bob", 0644);
    files.createSymbolicLink(b + "link", "public");
    mkdir(b + "public", "alice", 0755);
    mkdir(b + "taken", "bob", 0700);

    DivergenceRescue.Result result = rescue("");
    for (String name : parents) {
      String copy = b + result.copies().get(name + "/f");
      assertEquals("alice 644 " + name, show(copy));
      assertEquals("alice 700", show(TreePath.parent(copy)));
    }
    assertEquals(result, rescue(""));
  }

  @Test
  void failsUntilEverythingIsSaved() throws IOException {
    files.setMode(a, 0700);
    put(a + "f", "secret", "alice", 0644);
    files.snapshots().create(first.namespace(), "last");
    admin
        .cluster()
        .updateNamespace(
            second.namespace(), NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 1L));
    String message = assertThrows(IOException.class, () -> rescue("")).toString();
    assertTrue(message.contains("cannot save 1 "), message);
    admin
        .cluster()
        .updateNamespace(
            second.namespace(), NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 1L << 20));
    assertEquals("alice 600 secret", show(b + rescue("").copies().get("f")));
  }
}
