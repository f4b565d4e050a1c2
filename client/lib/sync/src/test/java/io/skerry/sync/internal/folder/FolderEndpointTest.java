package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.folder.TestFolder.ATTRIBUTES;
import static io.skerry.sync.internal.folder.TestFolder.content;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.FolderBusyException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(TestFolder.LOCK)
class FolderEndpointTest {
  static final Operation.Action DELETE = new Operation.Delete();
  private static final int MIB = 1 << 20;

  @TempDir Path temp;
  TestFolder folder;

  DiskBackend backend() {
    return DiskBackend.LINUX;
  }

  @BeforeEach
  void open() throws IOException {
    folder = new TestFolder(temp.resolve("a +%folder"), backend());
  }

  @AfterEach
  void close() {
    folder.close();
  }

  @Test
  void outcomesEqualLaterObservations() throws Exception {
    assertEquals(
        folder.apply("d", new Operation.MakeDirectory(ATTRIBUTES)), folder.endpoint.stat("d"));
    String path = "d/" + "é".repeat(127);
    for (Operation.Action action :
        List.of(
            content("1"),
            content(""),
            new Operation.Link("../é/", Attributes.NONE),
            content("3"))) {
      assertEquals(folder.apply(path, action), folder.endpoint.list("d").get(TreePath.name(path)));
    }
    assertThrows(StaleEntryException.class, () -> folder.apply("d", DELETE));
    folder.apply(path, new Operation.Move("moved"));
    folder.apply("moved", new Operation.Duplicate("copy"));
    folder.apply("moved", new Operation.SetAttributes(new Attributes(04755, -5, "")));
    folder.apply("d", DELETE);
    folder.endpoint.flush();
    assertEquals("3", folder.read("copy"));
    assertEquals(ATTRIBUTES, folder.endpoint.stat("copy").attributes());
    assertEquals("755 -1", folder.shell("stat -c '%a %Y' moved"));
    assertEquals(Set.of("moved", "copy"), folder.endpoint.list("").keySet());
    assertEquals("", folder.shell("ls \"$state\"/staging"));
  }

  @Test
  void hostilePathsAreRefused() throws Exception {
    folder.shell("ln -s .. up; mkdir -p d nested/.skerry-sync; echo x > f");
    for (String path :
        List.of(
            "",
            "../x",
            temp + "/x",
            "d/../../x",
            "up/x",
            "x\0y",
            "x" + (char) 0xd800,
            ".skerry-sync/x",
            ".SKERRY-Sync.",
            "d/.skerry-sync",
            "nested/x",
            "x".repeat(256))) {
      assertThrows(IOException.class, () -> folder.apply(path, Entry.ABSENT, content("x")), path);
      assertThrows(IOException.class, () -> folder.apply("f", new Operation.Move(path)), path);
      assertThrows(IOException.class, () -> folder.apply("f", new Operation.Duplicate(path)), path);
    }
    assertFalse(folder.endpoint.stat(".skerry-sync/lock").isPresent());
    assertEquals("", folder.shell("find .. -name 'x*'"));
  }

  @Test
  void unrepresentableEntriesAreReported() throws Exception {
    folder.shell(
        "mkfifo fifo; b=$(printf 'a\\377'); touch $b; ln -s $b link; mkdir -p n/.skerry-sync");
    Map<String, Entry> entries = folder.endpoint.list("");
    assertEquals(Entry.Type.IGNORED, entries.getOrDefault("fifo", Entry.ABSENT).type());
    for (String name : List.of("a\\xff", "link", "n")) {
      assertEquals(Entry.Type.UNKNOWN, entries.getOrDefault(name, Entry.ABSENT).type(), name);
    }
    assertEquals(Entry.Type.UNKNOWN, folder.endpoint.stat("n/below").type());
  }

  @Test
  void unsafeFoldersAreRefused() throws Exception {
    for (DiskBackend other : List.of(backend(), DiskBackend.LINUX)) {
      assertThrows(FolderBusyException.class, () -> new TestFolder(folder.root, other));
    }
    assertThrows(IOException.class, () -> new TestFolder(folder.root.resolve("a/b"), backend()));
    folder.shell("mkdir ../b ../victim; ln -s ../victim ../b/.skerry-sync");
    assertThrows(IOException.class, () -> new TestFolder(temp.resolve("b"), backend()));
    assertEquals("", folder.shell("ls -A ../victim"));
    if (backend().userId(temp) == 0) {
      folder.shell("mkdir -p ../c ../d/.skerry-sync; chown 65534 ../c ../d/.skerry-sync");
      assertThrows(IOException.class, () -> new TestFolder(temp.resolve("c"), backend()));
      assertThrows(IOException.class, () -> new TestFolder(temp.resolve("d"), backend()));
    }
  }

  @Test
  void readOnlyEndpointCreatesNothing() throws Exception {
    folder.shell("mkdir ../empty");
    for (String name : List.of("empty", "missing")) {
      try (FolderEndpoint endpoint =
          FolderEndpoint.openReadOnly(temp.resolve(name), backend(), Optional.empty())) {
        assertEquals(Map.of(), endpoint.list(""));
        assertThrows(IOException.class, () -> endpoint.create("f", Entry.ABSENT, ATTRIBUTES, ""));
      }
    }
    folder.shell("rmdir ../empty; test ! -e ../missing");
  }

  @Test
  void scenario4UnscannedEditSurvivesEveryOperation() throws Exception {
    Entry scanned = folder.write("f", "old");
    folder.write("f", "new");
    for (Operation.Action action :
        List.of(
            DELETE,
            content("x"),
            new Operation.Move("g"),
            new Operation.Duplicate("g"),
            new Operation.Link("x", Attributes.NONE),
            new Operation.SetAttributes(ATTRIBUTES))) {
      assertThrows(StaleEntryException.class, () -> folder.apply("f", scanned, action));
    }
    assertEquals("new", folder.read("f"));
  }

  @Test
  void scenario5CreationIsExclusive() throws Exception {
    try (Sink sink = folder.endpoint.create("f", Entry.ABSENT, ATTRIBUTES, "tag")) {
      folder.write("f", "mine");
      assertThrows(StaleEntryException.class, sink::commit);
    }
    folder.write("F", "other");
    assertThrows(StaleEntryException.class, () -> folder.apply("f", Entry.ABSENT, content("x")));
    assertThrows(StaleEntryException.class, () -> folder.apply("F", new Operation.Move("f")));
    assertEquals("mine", folder.read("f"));
  }

  @Test
  void scenario7DeletionDoesNotPassThroughALink() throws Exception {
    Entry file = folder.write("d/f", "x");
    folder.shell("mv d sibling; ln -s sibling d");
    assertEquals(Entry.ABSENT, folder.endpoint.stat("d/f"));
    assertThrows(StaleEntryException.class, () -> folder.endpoint.list("d"));
    assertThrows(StaleEntryException.class, () -> folder.apply("d/f", file, DELETE));
    assertEquals("x", folder.read("sibling/f"));
  }

  @Test
  void aCheckedDirectoryIsNotUsedAfterItsPathHasChanged() throws Exception {
    Entry file = folder.write("a/b/c/f", "x");
    folder.shell("mv a ../outside");
    assertThrows(StaleEntryException.class, () -> folder.apply("a/b/c/f", file, DELETE));
    folder.shell("mv ../outside moved; ln -s moved a");
    assertThrows(StaleEntryException.class, () -> folder.apply("a/b/c/f", file, DELETE));
    folder.shell("rm a; mkdir -p a/b/c a/.skerry-sync");
    assertThrows(IOException.class, () -> folder.apply("a/b/c/g", Entry.ABSENT, content("x")));
    assertEquals("moved/b/c/f", folder.shell("find a moved -type f"));
  }

  @Test
  void aWrittenFileIsNotHashedAgain() throws Exception {
    Layout unrelated = Chunker.split(new byte[] {1}); // Any hash pass would notice.
    Operation.Action write = new Operation.Write(content("new").content(), ATTRIBUTES, unrelated);
    List<Outcome> outcomes =
        folder.endpoint.apply(List.of(new Operation("f", Entry.ABSENT, write)));
    assertEquals(List.of(new Outcome.Applied(folder.endpoint.stat("f"), unrelated)), outcomes);
  }

  @Test
  void scenario10ResumptionDropsDataLostInAPowerCut() throws Exception {
    byte[] bytes = TestFolder.random(3 * MIB + 7);
    try (Sink sink = folder.endpoint.create("f", Entry.ABSENT, ATTRIBUTES, "tag")) {
      sink.write(bytes, 0, bytes.length);
    }
    folder.shell(
        "cd \"$state\"/partial; f=$(ls | head -1); truncate -s 2500K $f; truncate -s 4M $f");
    folder.reopen();
    assertEquals(Map.of(), folder.endpoint.list(""));
    try (Sink sink = folder.endpoint.create("f", Entry.ABSENT, ATTRIBUTES, "tag")) {
      assertEquals(2 * MIB, sink.position());
      sink.write(bytes, 2 * MIB, MIB + 7);
      assertEquals(Chunker.split(bytes), sink.commit().layout());
    }
    assertArrayEquals(bytes, Files.readAllBytes(folder.root.resolve("f")));
  }

  @Test
  void scenario11EditThatPreservesSizeAndMtimeIsDetected() throws Exception {
    Entry written = folder.apply("f", content("old"));
    Path file = Files.writeString(folder.root.resolve("f"), "new");
    Files.setLastModifiedTime(file, FileTime.from(ATTRIBUTES.mtime(), TimeUnit.NANOSECONDS));
    Entry edited = folder.endpoint.stat("f");
    assertFalse(written.sameVersion(edited));
    Entry sameStamp = edited.withDigest(Chunker.split("old".getBytes(UTF_8)).fingerprint());
    assertThrows(StaleEntryException.class, () -> folder.apply("f", sameStamp, DELETE));
    try (Source source = folder.endpoint.open("f", edited)) {
      Files.writeString(file, "now");
      assertThrows(StaleEntryException.class, source::verify);
    }
  }

  @Test
  void partialFilesBelongToOneTagAndExpire() throws Exception {
    for (String tag : List.of("first", "second")) {
      try (Sink sink = folder.endpoint.create("f", Entry.ABSENT, ATTRIBUTES, tag)) {
        assertEquals(0, sink.position());
        sink.skip(5);
      }
    }
    folder.endpoint.retainUnfinished(List.of("f"));
    assertEquals("2", folder.shell("ls \"$state\"/partial | wc -l"));
    folder.shell("touch -d '8 days ago' \"$state\"/partial/*");
    folder.endpoint.retainUnfinished(List.of("f"));
    assertEquals("", folder.shell("ls \"$state\"/partial"));
  }

  @Test
  void sinkReusesVerifiedRangesAndLeavesHoles() throws Exception {
    Entry basis = folder.write("f", "0123456789");
    try (Sink sink = folder.endpoint.create("f", basis, ATTRIBUTES, "tag")) {
      assertFalse(sink.reuse("f", basis.withDigest(Layout.ZEROS), PieceIndex.EMPTY, 0, 3));
      assertTrue(sink.reuse("f", basis, PieceIndex.EMPTY, 4, 3));
      sink.skip(5 * MIB);
      assertEquals(sink.commit().entry(), folder.endpoint.stat("f"));
    }
    assertEquals("456" + "\0".repeat(5 * MIB), folder.read("f"));
    assertTrue(Long.parseLong(folder.shell("stat -c %b f")) < MIB / 512);
  }

  @Test
  void lateWriteBecomesAConflictCopy() throws Exception {
    for (Operation.Action action : List.of(DELETE, content("theirs"))) {
      String name = action.getClass().getSimpleName();
      try (OutputStream out = Files.newOutputStream(folder.root.resolve(name))) {
        out.write('a');
        folder.apply(name, action);
        folder.shell("cd \"$state\"/kept; for d in 2*; do mv $d 1999-${d#*-}; done");
        folder.reopen();
        folder.endpoint.changes(""); // The file has expired, but is still open.
        assertEquals(List.of(), folder.conflictCopies(name));
        out.write('b');
      }
      folder.endpoint.changes("");
      assertEquals(List.of("ab"), folder.conflictCopies(name));
      assertEquals("", folder.shell("ls \"$state\"/kept"));
    }
  }

  @Test
  void concurrentEditsAreNeverLost() throws Exception {
    folder.write("f", "");
    Process user =
        new ProcessBuilder("sh", "-c", "for i in $(seq 300); do env echo $i >> f; sync f; done")
            .directory(folder.root.toFile())
            .start();
    Set<String> seen = new HashSet<>();
    while (user.isAlive()) {
      Entry entry = folder.endpoint.stat("f");
      byte[] bytes = Files.readAllBytes(folder.root.resolve("f"));
      seen.addAll(new String(bytes, UTF_8).lines().toList());
      folder.endpoint.apply(
          List.of(
              new Operation(
                  "f", entry.withDigest(Chunker.split(bytes).fingerprint()), content(""))));
    }
    folder.endpoint.changes("");
    seen.addAll(folder.shell("cat f*").lines().toList());
    assertEquals(300, seen.size());
  }

  @Test
  void sizeLimitEvictsTheOldestButNotMergeInputs() throws Exception {
    folder.endpoint.retain("input.txt", new byte[1]);
    for (String name : List.of("first.txt", "second.txt")) {
      folder.shell("truncate -s 600M " + name);
      folder.apply(name, folder.endpoint.stat(name), DELETE);
    }
    folder.endpoint.changes("");
    assertEquals(
        "0-input.txt\nremoved-0-second.txt", folder.shell("basename -a \"$state\"/kept/*/*.txt"));
  }

  @Test
  void recoveryHandlesEveryStageOfAReplacement() throws Exception {
    Entry replacement = folder.write("new", "new");
    List<Displacement> intents = new ArrayList<>();
    for (String name : List.of("staged", "swapped", "edited", "aside", "retaken")) {
      intents.add(Displacement.of(intents.size(), name, folder.write(name, "old"), replacement));
    }
    folder.shell(
        """
        b=../batch; mkdir "$state/staging/batch"; ln -s "$state/staging/batch" $b
        cp new $b/0-staged
        mv swapped $b/1-swapped; cp new swapped
        printf edit > edited; mv edited $b/2-edited; cp new edited
        cp new $b/3-aside; mv aside $b/removed-3-aside
        printf edit > retaken; mv retaken $b/removed-4-retaken; cp new retaken
        printf torn > $b/5
        """);
    try (Descriptor batch =
        backend().openRoot(folder.endpoint.stateDirectory().resolve("staging/batch"), "")) {
      Displacement.writeIndex(batch, intents);
    }
    folder.reopen();
    assertEquals("oldnewnewoldnew", folder.shell("cat staged swapped edited aside retaken"));
    assertEquals(List.of("edit"), folder.conflictCopies("edited"));
    assertEquals(List.of("edit"), folder.conflictCopies("retaken"));
    assertEquals(8, folder.endpoint.list("").size());
    assertEquals("1-swapped\nindex", folder.shell("ls \"$state\"/kept/*"));
  }

  @Test
  void aDeletionIsNotUndoneBecauseItsBatchCannotBeRenamed() throws Exception {
    folder.write("f", "x");
    folder.shell("rmdir \"$state\"/kept; touch \"$state\"/kept");
    folder.apply("f", DELETE);
    folder.endpoint.identity();
    folder.shell("rm \"$state\"/kept");
    folder.reopen();
    assertEquals(Map.of(), folder.endpoint.list(""));
    assertEquals("x", folder.shell("ls \"$state\"/staging; cat \"$state\"/kept/*/*-f"));
  }

  @Test
  void hardLinksAreSeparateFiles() throws Exception {
    folder.shell("echo x > a; ln a b; ln a c");
    Entry entry = folder.observe("a");
    folder.endpoint.apply(
        List.of(new Operation("a", entry, DELETE), new Operation("b", entry, DELETE)));
    folder.write("c", "edit");
    folder.endpoint.changes("");
    assertEquals(Set.of("c"), folder.endpoint.list("").keySet());
  }

  @Test
  void groupAndExtendedAttributesAreKept() throws Exception {
    String group = backend().userId(temp) == 0 ? "4321" : folder.shell("id -G | sed 's/.* //'");
    folder.shell("mkdir d; chgrp " + group + " d; chmod g+s d");
    folder.apply("d/f", content("1"));
    Files.setAttribute(folder.root.resolve("d/f"), "user:tag", new byte[] {7});
    folder.shell("chmod g-s d");
    folder.apply("d/f", content("2"));
    assertEquals(group, folder.shell("stat -c %g d/f"));
    assertArrayEquals(
        new byte[] {7}, (byte[]) Files.getAttribute(folder.root.resolve("d/f"), "user:tag"));
  }

  @Test
  void defaultAclIsInheritedAndSurvivesReplacement() throws Exception {
    // user::rw-, user:7:r--, group::---, mask::r--, other::---
    byte[] acl =
        HexFormat.of()
            .parseHex(
                "0200000001000600ffffffff020004000700000004000000ffffffff"
                    + "10000400ffffffff20000000ffffffff");
    try (Descriptor root = DiskBackend.LINUX.openRoot(folder.root, "")) {
      root.setXattr("", PosixAcl.DEFAULT.getBytes(UTF_8), acl);
      folder.apply("f", content("1"));
      root.removeXattr("", PosixAcl.DEFAULT.getBytes(UTF_8));
      folder.apply("f", content("2"));
      assertArrayEquals(acl, root.xattr("f", PosixAcl.ACCESS.getBytes(UTF_8)).orElseThrow());
    }
  }

  @Test
  void readOnlyDirectoriesAreModifiedAndStayReadOnly() throws Exception {
    folder.shell("mkdir a b; touch a/old; chmod 555 a b");
    folder.unprivileged(() -> {
      folder.apply("a/f", content("1"));
      folder.apply("a/f", content("2"));
      folder.apply("a/old", DELETE);
      folder.apply("a", new Operation.Move("b/a"));
    });
    assertEquals(
        "555\n555\nf\n2", folder.shell("stat -c %a b b/a; ls b/a; cat b/a/f; chmod -R u+w b"));
  }

  @Test
  void watchFollowsRenamedDirectoriesAndRepeatsUnacknowledgedHints() throws Exception {
    folder.write("a/b/f", "x");
    Semaphore calls = new Semaphore(0);
    folder.endpoint.watch(calls::release);
    String cursor = expectHints("", "");
    folder.observe("a/b/f");
    folder.endpoint.retain("f", new byte[1]);
    folder.endpoint.flush();
    cursor = expectHints(cursor);
    folder.shell("mv a c; mkdir -p a/new");
    assertTrue(calls.tryAcquire(30, TimeUnit.SECONDS));
    expectHints(cursor, "a", "c");
    String next = expectHints(cursor, "a", "c");
    folder.write("c/b/f", "y");
    folder.apply("a/new/g", content("z"));
    expectHints(next, "c/b/f", "a/new/g");
    expectHints(cursor, "");
  }

  @Test
  void tooManyHintsBecomeAFullScan() throws Exception {
    Path file = Files.createFile(folder.root.resolve("f"));
    folder.endpoint.watch(() -> {});
    String cursor = expectHints("", "");
    for (int i = 0; i <= FolderWatcher.MAX_HINTS; i++) {
      file = Files.move(file, file.resolveSibling("f" + i));
    }
    expectHints(expectHints(cursor, ""));
  }

  private String expectHints(String cursor, String... paths) throws IOException {
    Endpoint.Hints hints = folder.endpoint.changes(cursor);
    assertEquals(Set.of(paths), hints.paths());
    return hints.cursor();
  }
}
