package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The behavior that the sync engine expects of every [Endpoint].
public abstract class EndpointContract {
  static final Attributes FILE = new Attributes(0644, 1_600_000_000_000_000_000L, "");
  static final Attributes DIRECTORY = new Attributes(0755, 0, "");
  static final byte[] OLD = Contents.of(1, 10);
  static final byte[] NEW = Contents.of(2, 20);

  Endpoint endpoint;

  /// Returns an empty tree.
  protected abstract Endpoint newEndpoint() throws IOException;

  @BeforeEach
  protected void openEndpoint() throws IOException {
    endpoint = newEndpoint();
  }

  @AfterEach
  protected void closeEndpoint() throws IOException {
    endpoint.close();
  }

  static Operation.Write content(byte[] bytes, int mode) {
    return new Operation.Write(bytes, new Attributes(mode, FILE.mtime(), ""));
  }

  static Entry apply(Endpoint target, String path, Entry expected, Operation.Action action)
      throws IOException {
    return switch (target.apply(List.of(new Operation(path, expected, action))).getFirst()) {
      case Outcome.Applied applied -> applied.entry();
      case Outcome.Failed failed -> throw failed.cause();
    };
  }

  Entry apply(String path, Operation.Action action) throws IOException {
    return apply(endpoint, path, endpoint.stat(path), action);
  }

  Entry write(String path, byte[] bytes) throws IOException {
    return apply(path, content(bytes, FILE.mode()));
  }

  void mkdir(String path) throws IOException {
    apply(path, new Operation.MakeDirectory(DIRECTORY));
  }

  static byte[] read(Endpoint from, String path) throws IOException {
    Entry entry = from.stat(path);
    try (Source source = from.open(path, entry);
        InputStream in = source.read(0, entry.size())) {
      byte[] bytes = in.readAllBytes();
      source.verify();
      return bytes;
    }
  }

  private void assertStored(Attributes wanted, Attributes stored) {
    // The disks without modes are those without links.
    assertEquals(endpoint.storesLinks() ? wanted : wanted.withMode(stored.mode()), stored);
    assertEquals(endpoint.storesLinks(), stored.hasMode());
  }

  static void assertStale(Executable call) {
    assertThrows(StaleEntryException.class, call);
  }

  @Test
  protected void outcomesMatchLaterObservations() throws IOException {
    String identity = endpoint.identity();
    Map<String, Entry> made =
        Map.of(
            "file",
            write("file", OLD),
            "empty",
            write("empty", new byte[0]),
            "link",
            endpoint.storesLinks()
                ? apply("link", new Operation.Link("../x", Attributes.NONE))
                : write("link", NEW),
            "dir",
            apply("dir", new Operation.MakeDirectory(DIRECTORY)));
    endpoint.flush();
    for (String name : made.keySet()) {
      assertTrue(made.get(name).matches(endpoint.stat(name)), name);
      assertTrue(made.get(name).matches(endpoint.list("").getOrDefault(name, Entry.ABSENT)), name);
    }
    assertStored(FILE, endpoint.stat("file").attributes());
    assertEquals(identity, endpoint.identity());
    assertEquals(Entry.ABSENT, endpoint.stat("file/below"));
    assertEquals(Entry.ABSENT, endpoint.stat("missing/below"));
    assertStale(() -> endpoint.list("file"));
    assertStale(() -> endpoint.list("missing"));

    Attributes changed = new Attributes(0700, 1_000_000_000_000_000_000L, "");
    // An endpoint may withhold the stamp if the change could hide a concurrent write.
    Entry reported = apply("file", new Operation.SetAttributes(changed));
    Entry observed = endpoint.stat("file");
    assertTrue(reported.matches(observed) || reported.matches(observed.withoutStamp()));
    assertStored(changed, endpoint.stat("file").attributes());
    assertTrue(write("file", NEW).matches(endpoint.stat("file")));
  }

  @Test
  protected void everyChangeIsConditional() throws IOException {
    Entry oldContent = write("f", OLD);
    Entry oldMode = write("f", NEW);
    long mtime = endpoint.storesLinks() ? FILE.mtime() : FILE.mtime() / 2;
    apply("f", new Operation.SetAttributes(new Attributes(0600, mtime, "")));
    for (Entry stale : List.of(oldContent, oldMode)) {
      for (Operation.Action action :
          List.of(
              content(OLD, 0644),
              new Operation.Link("x", Attributes.NONE),
              new Operation.SetAttributes(FILE.withMtime(0)),
              new Operation.Delete(),
              new Operation.Move("g"),
              new Operation.Duplicate("g"))) {
        assertStale(() -> apply(endpoint, "f", stale, action));
      }
    }
    assertStale(() -> apply(endpoint, "f", Entry.ABSENT, content(OLD, 0644)));
    assertStale(() -> endpoint.open("f", oldContent));
    assertArrayEquals(NEW, read(endpoint, "f"));
    assertEquals(Entry.ABSENT, endpoint.stat("g"));
  }

  @Test
  protected void operationsFailIndependently() {
    List<Outcome> outcomes =
        endpoint.apply(
            List.of(
                new Operation("missing/f", Entry.ABSENT, content(OLD, 0644)),
                new Operation("f", Entry.ABSENT, content(OLD, 0644))));
    assertInstanceOf(StaleEntryException.class, ((Outcome.Failed) outcomes.get(0)).cause());
    assertInstanceOf(Outcome.Applied.class, outcomes.get(1));
  }

  @Test
  protected void movesCopiesAndDeletionsDestroyNothingElse() throws IOException {
    apply("d", new Operation.MakeDirectory(new Attributes(0555, 0, "")));
    write("d/a", OLD);
    write("d/b", NEW);
    assertStale(() -> apply("d", new Operation.Delete()));
    assertStale(() -> apply("d/a", new Operation.Move("d/b")));
    assertStale(() -> apply("d/a", new Operation.Duplicate("d/b")));
    apply("d/a", new Operation.Duplicate("d/c"));
    apply("d", new Operation.Move("e"));
    assertArrayEquals(NEW, read(endpoint, "e/b"));
    assertArrayEquals(OLD, read(endpoint, "e/c"));
    for (String path : List.of("e/a", "e/b", "e/c", "e")) {
      apply(path, new Operation.Delete());
      assertEquals(Entry.ABSENT, endpoint.stat(path));
    }
  }

  @Test
  protected void linksAreNeverFollowed() throws IOException {
    mkdir("d");
    Entry file = write("d/f", OLD);
    if (!endpoint.storesLinks()) {
      assertThrows(IOException.class, () -> apply("l", new Operation.Link("d", Attributes.NONE)));
      assertEquals(Entry.ABSENT, endpoint.stat("l"));
      return;
    }
    apply("l", new Operation.Link("d", Attributes.NONE));
    assertEquals(Entry.ABSENT, endpoint.stat("l/f"));
    assertStale(() -> endpoint.list("l"));
    assertStale(() -> endpoint.open("l/f", file));
    assertStale(() -> write("l/g", NEW));
    assertStale(() -> apply(endpoint, "l/f", file, new Operation.Delete()));
    assertStale(() -> apply("d/f", new Operation.Move("l/g")));
    write("m", OLD);
    apply("m", new Operation.Link("d/f", Attributes.NONE));
    assertTrue(write("m", NEW).isFile());
    assertArrayEquals(OLD, read(endpoint, "d/f"));
  }

  @Test
  protected void sinkCombinesDataHolesAndOldRanges() throws IOException {
    byte[] old = Contents.of(3, 300_000);
    Entry basis = write("f", old).withDigest(Chunker.split(old).fingerprint());
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !endpoint.isBeingWritten("f")); // See SyncedFolder.awaitClosed.
    byte[] expected = ByteBuffer.allocate(200_120).put(NEW).put(old, 5, 200_000).array();
    Outcome.Applied applied;
    try (Sink sink = endpoint.create("f", basis, FILE, "tag")) {
      sink.write(NEW, 0, NEW.length);
      assertFalse(sink.reuse("f", basis.withoutStamp(), PieceIndex.EMPTY, 0, 1));
      assertTrue(sink.reuse("f", basis, PieceIndex.EMPTY, 5, 200_000));
      sink.skip(100);
      assertEquals(expected.length, sink.position());
      assertArrayEquals(old, read(endpoint, "f"));
      applied = sink.commit();
    }
    assertArrayEquals(expected, read(endpoint, "f"));
    try (Source source = endpoint.open("f", applied.entry());
        InputStream in = source.read(7, 70_000)) {
      assertEquals(source.layout().orElse(Chunker.split(expected)), applied.layout());
      assertArrayEquals(Arrays.copyOfRange(expected, 7, 70_007), in.readAllBytes());
    }
  }

  @Test
  protected void sinkResumesOnlyTheSameContent() throws IOException {
    byte[] bytes = Contents.of(4, 3 << 20);
    for (String tag : List.of("first", "second")) {
      try (Sink sink = endpoint.create("f", Entry.ABSENT, FILE, tag)) {
        assertEquals(0, sink.position());
        sink.write(bytes, 0, 2 << 20);
      }
    }
    try (Sink sink = endpoint.create("f", Entry.ABSENT, FILE, "second")) {
      int done = (int) sink.position();
      assertTrue(done > 0);
      sink.write(bytes, done, bytes.length - done);
      sink.commit();
    }
    assertArrayEquals(bytes, read(endpoint, "f"));
  }

  /// A name never appears before its content, and a concurrent creation or edit survives.
  @Test
  protected void sinkIsInvisibleAndConditionalUntilItsCommit() throws IOException {
    for (byte[] concurrent : List.of(OLD, NEW)) {
      Entry before = endpoint.stat("f");
      try (Sink sink = endpoint.create("f", before, FILE, "tag" + concurrent.length)) {
        sink.write(new byte[100_000], 0, 100_000);
        assertEquals(before, endpoint.stat("f"));
        write("f", concurrent);
        assertStale(sink::commit);
      }
      assertArrayEquals(concurrent, read(endpoint, "f"));
    }
  }

  @Test
  protected void hintsCoverBothPathsOfAMove() throws IOException {
    mkdir("d");
    write("d/a", OLD);
    Endpoint.Hints first = endpoint.changes("");
    assertEquals(Set.of(""), first.paths());
    apply("d/a", new Operation.Move("b"));
    Endpoint.Hints hints = endpoint.changes(first.cursor());
    assertTrue(TreePath.isWithinAny("d/a", hints.paths()));
    assertTrue(TreePath.isWithinAny("b", hints.paths()));
    assertTrue(endpoint.position(endpoint.position("").orElseThrow()).isPresent());
  }
}
