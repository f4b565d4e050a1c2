package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.FileStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.SnapshotDiff;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.namespace.DivergenceRescue;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("e2e")
@Tag("long")
class DivergenceRescueTest extends TwoNamespaces {
  private DivergenceRescue.Result rescue(String common) throws IOException {
    return DivergenceRescue.run(first, common, "last", second, "old");
  }

  private void putBoth(String... names) throws IOException {
    for (String root : List.of(a, b)) {
      for (String name : names) {
        if (name.endsWith("/")) {
          mkdir(root + name.substring(0, name.length() - 1), "alice", 0750);
        } else {
          put(root + name, name, "alice", 0640);
        }
      }
    }
    files.snapshots().create(first.namespace(), "common");
    files.snapshots().create(second.namespace(), "common");
  }

  /// Merges twice, as after a crash, and returns the result.
  private DivergenceRescue.Result merge() throws IOException {
    files.snapshots().create(first.namespace(), "last");
    DivergenceRescue.Result result = rescue("common");
    Map<String, String> merged = tree("");
    assertEquals(result, rescue("common"));
    assertEquals(merged, tree(""));
    return result;
  }

  /// Returns the contents at the new primary, without conflict copies.
  private Map<String, String> tree(String directory) throws IOException {
    Map<String, String> tree = new TreeMap<>();
    for (FileStatus entry : files.list(b + directory)) {
      String path = directory + entry.name();
      if (entry.isDirectory()) {
        tree.put(path + '/', "");
        tree.putAll(tree(path + '/'));
      } else if (!path.contains(".conflict-")) {
        tree.put(
            path,
            entry.linkTarget().orElse("")
                + (entry.isRegular() ? new String(Contents.read(files, b + path), UTF_8) : ""));
      }
    }
    return tree;
  }

  @Test
  void changesOfOnlyTheOldPrimaryKeepTheirNames() throws IOException {
    putBoth(
        "edited",
        "deleted",
        "renamed",
        "chmod",
        "report",
        "report.tmp",
        "gone/",
        "gone/f",
        "type",
        "again/",
        "again/f");
    edit(a + "edited", "new");
    files.attributes().setAcl(a + "edited", BOB_READS);
    files.delete(a + "deleted");
    files.rename(a + "renamed", a + "renamed2", false);
    files.setMode(a + "chmod", 0600);
    files.rename(a + "report.tmp", a + "report", true);
    files.deleteTree(a + "gone");
    files.delete(a + "type");
    mkdir(a + "type", "bob", 0700);
    files.deleteTree(a + "again");
    mkdir(a + "again", "alice", 0750);
    put(a + "again/f", "again/f", "alice", 0640);
    create(NewEntry.symbolicLink(a + "link", "x", owned("bob", 0)));

    assertEquals(new DivergenceRescue.Result(Map.of(), List.of()), merge());
    assertEquals(
        "{again/=, again/f=again/f, chmod=chmod, edited=new, link=x, renamed2=renamed,"
            + " report=report.tmp, type/=}",
        tree("").toString());
    assertEquals(BOB_READS, files.attributes().acl(b + "edited").access());
    assertEquals("alice 600 chmod", show(b + "chmod"));
  }

  @Test
  void onlyChangesOfBothSidesConflict() throws IOException {
    putBoth("both", "equal", "kept", "removed", "private", "dir/", "dir/f");
    for (String name : List.of("both", "equal", "removed", "private")) {
      edit(a + name, "from a");
    }
    files.delete(a + "kept");
    files.deleteTree(a + "dir");
    put(a + "sparse", "x", "bob", 0600);
    files.truncate(a + "sparse", 1L << 40);
    put(b + "sparse", "from b", "bob", 0600);
    edit(b + "both", "from b");
    put(b + "equal", "from a", "bob", 0640);
    edit(b + "kept", "from b");
    files.delete(b + "removed");
    files.setMode(b + "private", 0600);
    put(b + "dir/new", "from b", "bob", 0640);

    DivergenceRescue.Result result = merge();
    assertEquals(Set.of("both", "removed", "sparse"), result.copies().keySet());
    assertEquals(List.of("dir", "kept"), unapplied(result));
    assertEquals(
        "{both=from b, dir/=, dir/new=from b, equal=from a, kept=from b, private=from a,"
            + " sparse=from b}",
        tree("").toString());
    assertEquals("alice 600 from a", show(b + "private"));
    String copy = b + result.copies().get("both");
    assertEquals("alice 640 from a", show(copy));
    put(copy, "from a", "bob", 0666);
    assertEquals("alice 640 from a", show(b + rescue("common").copies().get("both")));
  }

  @Test
  void narrowerPermissionsPrevail() throws IOException {
    for (String root : List.of(a, b)) {
      mkdir(root + "shared", "alice", 0750);
      for (String name : List.of("shared/both", "shared/edited", "shared/moved")) {
        put(root + name, name, "alice", 0600);
      }
      share(root + "shared", "bob", NamespaceRole.READER);
    }
    putBoth("chmod", "renamed", "rewritten", "log");
    files.rename(a + "log", a + "log.1", false);
    files.setMode(a + "log.1", 0400);
    put(a + "log", "new", "alice", 0640);
    files.shares().remove(files.shares().list(a + "shared").getFirst(), _ -> {});
    files.setMode(a, files.stat(a).mode() & ~02);
    files.setMode(a + "chmod", 0600);
    files.rename(a + "renamed", a + "renamed2", false);
    edit(a + "shared/edited", "from a");
    edit(a + "rewritten", "from a");
    files.setMode(a + "rewritten", 0440);
    List<AclEntry> twoReaders = new ArrayList<>(BOB_READS);
    twoReaders.add(2, new AclEntry(AclEntry.Tag.USER, "7777", 4));
    files.attributes().setAcl(b + "shared/both", twoReaders);
    files.setMode(b + "chmod", 0644);
    files.setMode(b + "renamed", 0600);
    files.setMode(b + "rewritten", 0600);
    edit(b + "shared/edited", "from b");
    files.rename(b + "shared/moved", b + "shared/moved2", false);

    DivergenceRescue.Result result = merge();

    assertEquals(Set.of("shared/edited"), result.copies().keySet());
    assertEquals(List.of(), result.unapplied());
    assertEquals(files.stat(a).mode(), files.stat(b).mode());
    assertEquals("alice 600 chmod", show(b + "chmod"));
    assertEquals("alice 640 new", show(b + "log"));
    assertEquals("alice 600 renamed", show(b + "renamed2"));
    assertEquals("alice 400 from a", show(b + "rewritten"));
    assertEquals(List.of(), shares(b));
    assertEquals(
        Set.copyOf(twoReaders), Set.copyOf(files.attributes().acl(b + "shared/both").access()));
  }

  @Test
  void sharesChangedAtTheNewPrimaryCoverTheMergedFiles() throws IOException {
    for (String root : List.of(a, b)) {
      for (String name : List.of("added", "removed", "closed")) {
        mkdir(root + name, "alice", name.equals("closed") ? 0750 : 0700);
        put(root + name + "/doc", "old", "alice", 0640);
      }
      files.shares().add(root + "removed", "user:bob", NamespaceRole.WRITER, _ -> {});
    }
    putBoth();
    for (String name : List.of("added", "removed")) {
      edit(a + name + "/doc", "from a");
      files.createDirectory(a + name + "/dir", 0755);
      Contents.write(files, a + name + "/dir/new", new byte[1]);
    }
    put(a + "added/private", "", "alice", 0600);
    files.setMode(a + "closed", 0700);
    put(a + "closed/secret", "secret", "alice", 0644);
    files.shares().add(b + "added", "user:bob", NamespaceRole.WRITER, _ -> {});
    files.shares().add(b + "closed", "user:bob", NamespaceRole.WRITER, _ -> {});
    files.shares().remove(files.shares().list(b + "removed").getFirst(), _ -> {});

    DivergenceRescue.Result result = merge();

    assertEquals(Map.of(), result.copies());
    assertEquals("alice 700", show(b + "closed"));
    assertEquals("alice 600 ", show(b + "added/private"));
    assertEquals("from a", tree("").get("added/doc"));
    assertEquals(List.of("added user:bob writer", "closed user:bob writer"), shares(b));
    assertTrue(files.stat(b + "closed").isPrivate());
    assertTrue(files.stat(b + "added/private").isPrivate());
  }

  @Test
  void editsFollowTheOtherSidesDirectoryRenames() throws IOException {
    putBoth("log/", "log/f", "log/g", "x/", "x/f", "secret/", "secret/sub/", "secret/sub/f");
    files.rename(a + "log", a + "log.1", false);
    edit(a + "log.1/g", "from a");
    mkdir(a + "log", "alice", 0750);
    put(a + "log/f", "rotated", "alice", 0640);
    edit(a + "x/f", "from a");
    files.rename(a + "secret/sub", a + "public", false);
    edit(b + "log/f", "from b");
    files.rename(b + "x", b + "y", false);
    edit(b + "secret/sub/f", "from b");

    DivergenceRescue.Result result = merge();
    assertEquals(Map.of(), result.copies());
    assertEquals(List.of("public"), unapplied(result));
    assertEquals(
        "{log.1/=, log.1/f=from b, log.1/g=from a, log/=, log/f=rotated, secret/=,"
            + " secret/sub/=, secret/sub/f=from b, y/=, y/f=from a}",
        tree("").toString());
  }

  @Test
  void editsThatWereUploadedToBothSidesAreNoConflicts() throws IOException {
    for (MirrorSide side : List.of(first, second)) {
      admin
          .cluster()
          .updateNamespace(side.namespace(), NamespaceSettings.of(NamespaceSetting.VERSIONS, 9));
    }
    putBoth("later-at-a", "later-at-b", "reverted");
    for (String root : List.of(a, b)) {
      put(root + "later-at-a", "lost", "alice", 0640);
      put(root + "later-at-b", "lost", "alice", 0640);
      put(root + "deleted-at-b", "lost", "alice", 0640);
    }
    put(a + "later-at-a", "from a", "alice", 0640);
    put(b + "later-at-b", "from b", "alice", 0640);
    files.delete(b + "deleted-at-b");
    // Content from before the snapshot is no evidence of an upload to both.
    put(a + "reverted", "reverted", "alice", 0640);
    put(b + "reverted", "from b", "alice", 0640);

    assertEquals(Set.of("reverted"), merge().copies().keySet());
    assertEquals("{later-at-a=from a, later-at-b=from b, reverted=from b}", tree("").toString());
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
      assertEquals(TreePath.parent(copy), b + result.copies().getOrDefault(name, "missing"));
    }
    assertEquals(result, rescue(""));
  }

  @Test
  void deepFilesAreMergedOrCopied() throws IOException {
    String beyondFeed = "d/".repeat(513);
    for (String root : List.of(a, b)) {
      HostileTree.create(files, root + "tree");
      files.createDirectories(root + beyondFeed, 0755);
    }
    putBoth();
    put(a + beyondFeed + "new", "new", "alice", 0600);
    String here = HostileTree.deepest(files, a + "tree");
    String there = HostileTree.deepest(files, b + "tree");
    edit(here + HostileTree.LONGEST_NAME, "from a");
    edit(there + HostileTree.LONGEST_NAME, "from b");
    files.delete(here + "loop");
    put(here + "new", "new", "alice", 0600);
    files.snapshots().create(first.namespace(), "last");

    DivergenceRescue.Result result = rescue("common");
    assertEquals(2, result.copies().size());
    assertEquals(2, files.stat(b + result.copies().get("tree/link")).links());
    assertEquals(3, files.list(there).toList().size());
    assertEquals("alice 600 new", show(there + "new"));
    assertEquals("alice 600 new", show(b + beyondFeed + "new"));
  }

  @Test
  void pathsThatAreTooLongForADiffAreReported() throws IOException {
    putBoth();
    String namespace = "/" + first.namespace();
    String deepest = namespace;
    for (int i = 0; i < 70; i++) {
      long inode = files.createDirectory(deepest + '/' + "d".repeat(250), 0755).inode();
      deepest = InodePath.of(namespace, inode);
    }
    put(a + "new", "new", "alice", 0600);
    files.snapshots().create(first.namespace(), "last");

    assertEquals(
        List.of("(paths of more than 16,384 characters)"),
        rescue("common").unapplied().stream().map(SnapshotDiff.Change::path).toList());
    assertEquals("alice 600 new", show(b + "new"));
  }

  @Test
  void hardLinksAreNoConflictsAndStayLinked() throws IOException {
    for (String root : List.of(a, b)) {
      for (String name : List.of("edited", "replaced", "deleted")) {
        put(root + name, name, "alice", 0640);
        for (int i = 0; i < 20; i++) {
          files.createLink(root + name + i, root + name);
        }
      }
    }
    putBoth();
    edit(a + "edited", "new");
    put(a + "replaced", "new", "alice", 0640);
    for (int i = 0; i < 20; i++) {
      files.delete(a + "deleted" + i);
    }

    assertEquals(new DivergenceRescue.Result(Map.of(), List.of()), merge());
    assertEquals("alice 640 new", show(b + "edited7"));
    assertEquals(21, files.stat(b + "edited").links());
    assertEquals("alice 640 replaced", show(b + "replaced7"));
    assertEquals(1, files.stat(b + "deleted").links());
  }

  @Test
  void invalidContentDoesNotStopTheMerge() throws IOException {
    first = new MirrorSide(HostileTree.withInvalidContent(admin), first.namespace());
    second = new MirrorSide(HostileTree.withInvalidContent(admin), second.namespace());
    put(a + "omitted", "invalid", "alice", 0640);
    putBoth("f");
    files.delete(a + "omitted");
    put(b + "omitted", "from b", "alice", 0640);
    put(a + "f", "invalid", "alice", 0640);
    put(a + "both", "invalid", "alice", 0640);
    put(b + "both", "invalid", "alice", 0640);
    put(a + "valid", "from a", "alice", 0640);

    assertEquals(List.of("both", "f", "omitted"), unapplied(merge()));
    assertEquals("{both=invalid, f=f, omitted=from b, valid=from a}", tree("").toString());
  }

  @Test
  void occupiedConflictNamesAreSkipped() throws IOException {
    put(a + "f", "from a", "alice", 0640);
    put(b + "f", "from b", "alice", 0640);
    files.snapshots().create(first.namespace(), "last");
    String unique = "f" + files.stat(a + ".snapshots/last/f").versionId() + '/';
    for (int i = 0; i < 120; i++) {
      mkdir(b + ConflictName.of("f", "old", Digest.of((unique + i).getBytes(UTF_8))), "bob", 0);
    }
    assertEquals("alice 640 from a", show(b + rescue("").copies().get("f")));
  }

  @Test
  void equalContentIsNoConflict() throws IOException {
    putBoth("rewritten");
    put(a + "rewritten", "rewritten", "alice", 0600);
    put(a + "created", "same", "alice", 0640);
    put(b + "created", "same", "bob", 0640);

    for (DivergenceRescue.Result result : List.of(merge(), rescue(""))) {
      assertEquals(Map.of(), result.copies());
      assertEquals(List.of("created"), unapplied(result));
    }
    assertEquals("alice 600 rewritten", show(b + "rewritten"));
  }

  private static List<String> unapplied(DivergenceRescue.Result result) {
    return result.unapplied().stream().map(SnapshotDiff.Change::path).toList();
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
