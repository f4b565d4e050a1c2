package io.skerry.testkit.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.FileType;
import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.sync.namespace.TreeComparison;
import io.skerry.sync.namespace.TwoWayReplicator;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("e2e")
class TwoWayReplicatorTest extends TwoNamespaces {
  private Path directory;
  private TwoWayReplicator link;
  private SyncListener observer = SyncListener.NONE;

  @BeforeEach
  void openLink(@TempDir Path temporary) throws IOException {
    directory = temporary;
    observer = SyncListener.NONE;
    link = open(second);
  }

  @AfterEach
  void closeLink() throws IOException {
    link.close();
  }

  /// A file that is named after a conflict policy has that policy.
  private TwoWayReplicator open(MirrorSide branch) throws IOException {
    var options =
        new TwoWayReplicator.Options(
            path ->
                path.matches("[A-Z]+") ? ConflictPolicy.valueOf(path) : ConflictPolicy.KEEP_BOTH,
            0,
            "cluster",
            "branch");
    return TwoWayReplicator.open(
        first,
        branch,
        directory.resolve(branch.namespace()),
        options,
        new SyncListener() {
          @Override
          public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
            observer.progress(entries, totalEntries, bytes, totalBytes);
          }
        });
  }

  /// Runs an action once, at the first progress report: after the scan and before any change.
  private static SyncListener once(Executable action) {
    AtomicBoolean done = new AtomicBoolean();
    return new SyncListener() {
      @Override
      public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
        if (!done.getAndSet(true)) {
          Assertions.assertDoesNotThrow(action);
        }
      }
    };
  }

  private static long changes(TwoWayReplicator replicator) throws IOException {
    SyncReport report = replicator.sync(Scan.RETRY);
    assertEquals(List.of(), report.problems());
    return report.uploaded().changes() + report.downloaded().changes();
  }

  private void converge() throws IOException {
    changes(link);
    assertEquals(0, changes(link));
    assertEquals(
        List.of(),
        TreeComparison.compare(first, second, Optional.empty(), 0, SyncListener.NONE)
            .differences());
  }

  private String copyOf(String path) throws IOException {
    return link.conflicts().stream()
        .filter(it -> it.path().equals(path))
        .findFirst()
        .flatMap(Conflict::copy)
        .orElseThrow();
  }

  @Test
  void carriesAllAttributesAndUpdatesInPlace() throws IOException {
    admin
        .cluster()
        .updateNamespace(second.namespace(), NamespaceSettings.of(NamespaceSetting.VERSIONS, 5));
    files.setMode(a, 0700);
    mkdir(a + "d", "alice", 03550);
    files.attributes().setDefaultAcl(a + "d", BOB_READS);
    put(a + "d/f", "the first", "alice", 04750);
    tag(a + "d/f", "user.old");
    put(a + ".skerryignore", "*", "bob", 0600);
    put(a + ".skerry-sync", "x", "70000", 0600);
    create(NewEntry.symbolicLink(a + "link", "d/f", owned("bob", 0)));
    converge();
    assertEquals(0700, files.stat(b).mode());
    assertEquals("alice 4750 the first", show(b + "d/f"));
    long inode = files.stat(b + "d/f").inode();

    edit(a + "d/f", "next");
    edit(a + ".skerry-sync", "");
    files.attributes().remove(a + "d/f", "user.old");
    files.attributes().setAcl(a + "d/f", BOB_READS);
    files.setMode(b, 0750);
    files.setOwner(b + "link", Optional.of("alice"), Optional.empty());
    try (FileWriter late = files.create(b + "d/f", CreateOptions.defaults().appending())) {
      converge();
      late.write(new byte[1]);
      assertThrows(SkerryException.class, late::sync);
      late.abort();
    }
    assertEquals(0750, files.stat(a).mode());
    assertEquals(inode, files.stat(b + "d/f").inode());
    assertEquals(BOB_READS, files.attributes().acl(b + "d/f").access());
    assertEquals(List.of(), files.attributes().list(b + "d/f"));
    assertEquals(2, files.versions().list(b + "d/f").size());
  }

  @Test
  void appliesEveryConflictPolicy() throws IOException {
    List<String> names = List.of("both", "LOCAL", "REMOTE", "MERGE", "MANUAL");
    for (String name : names) {
      put(a + name, "1\n-\n2\n", "alice", 0640);
    }
    files.attributes().setAcl(a + "both", BOB_READS);
    converge();
    for (String name : names) {
      edit(a + name, "a\n-\n2\n");
      edit(b + name, "1\n-\nb\n");
    }
    assertFalse(link.sync(Scan.CHANGES).isComplete());
    link.resolve("MANUAL", Conflict.Choice.LOCAL);
    converge();
    for (String name : List.of("both", "REMOTE", copyOf("LOCAL"))) {
      assertEquals("alice 640 a\n-\n2\n", show(b + name));
    }
    for (String name : List.of("LOCAL", "MANUAL", copyOf("both"), copyOf("REMOTE"))) {
      assertEquals("alice 640 1\n-\nb\n", show(a + name));
    }
    assertEquals(BOB_READS, files.attributes().acl(a + copyOf("both")).access());
    assertEquals("alice 640 a\n-\nb\n", show(a + "MERGE"));
    Set<String> kept = new HashSet<>();
    try (Stream<Path> paths = Files.walk(directory.resolve("merged"))) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        kept.add(Files.readString(path));
      }
    }
    assertEquals(Set.of("MERGE\n", "a\n-\n2\n", "1\n-\nb\n"), kept);
    link.resolve("both", Conflict.Choice.LOCAL);
    assertEquals("alice 640 1\n-\nb\n", show(a + "both"));
    assertEquals(2, link.conflicts().size());
  }

  @Test
  void holdsAMassDeletion() throws IOException {
    mkdir(a + "d", "alice", 0700);
    for (int i = 0; i < 3; i++) {
      put(a + "d/" + i, "x", "alice", 0600);
    }
    converge();
    files.deleteTree(a + "d");

    assertFalse(link.sync(Scan.CHANGES).isComplete());
    assertTrue(link.restoreDeletions().isComplete());
    assertEquals("alice 600 x", show(a + "d/0"));
    files.deleteTree(b + "d");
    assertFalse(link.sync(Scan.CHANGES).isComplete());
    assertTrue(link.confirmDeletions().isComplete());
    assertFalse(files.exists(a + "d"));
  }

  @Test
  void concurrentAttributeChangesGrantNothing() throws IOException {
    for (String name : List.of("chown", "setuid", "private", "replaced")) {
      put(a + name, "old", "bob", 0775);
    }
    converge();
    files.setOwner(a + "chown", Optional.of("alice"), Optional.empty());
    files.setMode(b + "chown", 04775);
    edit(a + "setuid", "new");
    files.setMode(b + "setuid", 04755);
    edit(a + "private", "new");
    tag(a + "private", "user.a");
    files.setMode(b + "private", 0600);
    tag(b + "private", "user.b");
    edit(a + "replaced", "new");
    put(b + "replaced", "old", "alice", 0600);
    mkdir(a + "d", "bob", 0755);
    mkdir(b + "d", "bob", 0700);
    put(b + "d/f", "", "bob", 0644);
    converge();
    assertEquals("alice 775 old", show(a + "chown"));
    assertEquals("bob 755 new", show(a + "setuid"));
    assertEquals("bob 600 new", show(a + "private"));
    assertEquals(List.of("user.a", "user.b"), files.attributes().list(a + "private"));
    assertEquals("bob 775 new", show(a + "replaced"));
    assertEquals("alice 600 old", show(a + copyOf("replaced")));
    assertEquals("bob 700", show(a + "d"));
    assertThrows(IOException.class, () -> link.resolve("replaced", Conflict.Choice.LOCAL));
  }

  @Test
  void aUserCannotTakeOverADirectory() throws IOException {
    for (String name : List.of("renamed", "raced")) {
      mkdir(b + name, "alice", 0700);
    }
    converge();
    files.rename(a + "renamed", a + "away", false);
    mkdir(a + "renamed", "bob", 0700);
    put(b + "renamed/f", "secret", "alice", 0644);
    mkdir(a + "new", "bob", 0700);
    mkdir(b + "new", "alice", 0700);
    put(b + "new/f", "secret", "alice", 0644);
    converge();
    put(b + "raced/f", "secret", "alice", 0644);
    observer =
        once(() -> {
          files.removeDirectory(a + "raced");
          mkdir(a + "raced", "bob", 0700);
        });
    converge();
    for (String name : List.of("away", copyOf("new"), copyOf("raced"))) {
      assertEquals("alice 700", show(a + name));
      assertEquals("alice 644 secret", show(a + name + "/f"));
    }
  }

  @Test
  void changesDoNotPassThroughHardLinks() throws IOException {
    put(b + "f", "kept", "alice", 0600);
    files.createLink(b + "written", b + "f");
    files.createLink(b + "opened", b + "f");
    converge();
    put(a + "written", "other", "alice", 0600);
    files.setMode(a + "opened", 0666);
    converge();
    assertEquals("alice 600 kept", show(b + "f"));
  }

  @Test
  void followsAnOpenWriterThatAppendsDuringEveryPass() throws IOException {
    try (FileWriter writer = files.create(b + "log", CreateOptions.defaults())) {
      writer.write(Contents.of(1, 400_000));
      writer.sync();
      files.attributes().setAcl(b + "log", BOB_READS);
      observer =
          new SyncListener() {
            @Override
            public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
              Assertions.assertDoesNotThrow(() -> {
                writer.write(new byte[] {1});
                writer.sync();
              });
            }
          };
      assertEquals(1, changes(link));
      SyncReport.Totals next = link.sync(Scan.CHANGES).uploaded();
      assertEquals(1, next.files());
      assertTrue(next.bytes() < 100, next.toString());
      observer = SyncListener.NONE;
    }
    converge();
  }

  @Test
  void aHubWithTwoBranchesConvergesWithoutEcho() throws IOException {
    MirrorSide third = newSide();
    for (MirrorSide side : List.of(first, second, third)) {
      put("/" + side.namespace() + "/f", side.namespace(), "alice", 0600);
    }
    try (TwoWayReplicator other = open(third)) {
      changes(link);
      changes(other);
      converge();
      assertEquals(0, changes(other));
      assertEquals(2, other.conflicts().size());
      edit(b + "f", "relayed");
      assertEquals(
          List.of(1L, 1L, 0L, 0L),
          List.of(changes(link), changes(other), changes(link), changes(other)));
    }
    assertEquals("alice 600 relayed", show("/" + third.namespace() + "/f"));
  }

  @Test
  void verificationIgnoresPendingAndConcurrentChanges() throws IOException {
    put(a + "same", "x", "alice", 0600);
    converge();
    put(a + "pending", "x", "alice", 0600);
    put(a + "busy", "x", "alice", 0600);
    files.createSpecial(a + "fifo", FileType.FIFO, 0600, 0);
    var found =
        TreeComparison.compare(
            first, second, Optional.empty(), 0, once(() -> edit(a + "busy", "y")));
    assertEquals(List.of("pending"), found.differences().stream().map(Problem::path).toList());
    assertEquals(List.of(), link.verify(0, SyncListener.NONE).differences());
  }
}
