package io.skerry.transfer.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The behavior of a [Store] on which the copy engine relies.
public abstract class StoreContract {
  private static final Instant TIME = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
  private static final EntryAttributes ATTRIBUTES =
      EntryAttributes.ofMode(0640).withTimes(Optional.of(TIME), Optional.of(TIME));

  /// A store may resume only after whole blocks of this size.
  protected static final String BLOCK = "x".repeat(1 << 20);

  protected static final Losses NO_LOSS = Assertions::fail;

  protected abstract Store store();

  /// Returns an empty directory.
  protected abstract Location root();

  /// Ends the transfer, so that [#store] is that of the next one.
  protected void restart() throws IOException {}

  protected final Location at(String name) {
    return root().child(name, 0);
  }

  private static Creation.Body text(String text) {
    return new Creation.Regular(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  private Entry create(String name, Creation.Body body, boolean replace) throws IOException {
    return store()
        .createAll(List.of(new Creation(at(name), body, ATTRIBUTES, replace)), NO_LOSS)
        .get(0)
        .get();
  }

  protected final Entry file(String name, String text) throws IOException {
    return create(name, text(text), false);
  }

  private String read(String name) throws IOException {
    try (Content content = store().find(at(name)).orElseThrow().open()) {
      byte[] buffer = new byte[2 * BLOCK.length()];
      return new String(buffer, 0, content.read(0, buffer, buffer.length), UTF_8);
    }
  }

  private Set<String> names() throws IOException {
    Set<String> names = new HashSet<>();
    try (Entry.Listing listing = store().find(root()).orElseThrow().list()) {
      for (var child = listing.next(); child.isPresent(); child = listing.next()) {
        names.add(child.get().name());
      }
    }
    return names;
  }

  protected final PendingFile begin(String tag, boolean resume, String text) throws IOException {
    PendingFile file = store().begin(at("file"), tag, resume);
    file.write(text.getBytes(UTF_8), text.length());
    return file;
  }

  @Test
  void createsAFileWithItsAttributes() throws IOException {
    Entry created = file("file", "text");

    Entry found = store().find(at("file")).orElseThrow();
    assertEquals(created.id(), found.id());
    assertEquals(0640, found.mode());
    assertEquals(TIME, found.mtime());
    assertEquals("text", read("file"));
  }

  @Test
  void replacesOnlyOnRequestAndNeverADirectory() throws IOException {
    file("file", "old");
    create("directory", new Creation.Directory(), false);

    assertThrows(FileAlreadyExistsException.class, () -> file("file", "new"));
    assertEquals("old", read("file"));
    assertThrows(IOException.class, () -> create("directory", text("new"), true));
    create("file", text("new"), true);

    assertEquals("new", read("file"));
    assertTrue(store().find(at("directory")).orElseThrow().isDirectory());
    assertEquals(Set.of("file", "directory"), names());
  }

  @Test
  void aFailedCreationDoesNotAffectItsBatch() throws IOException {
    List<Entry.Lookup> results =
        store()
            .createAll(
                Stream.of("first", "missing/second", "third")
                    .map(name -> new Creation(at(name), text(name), ATTRIBUTES, false))
                    .toList(),
                NO_LOSS);

    assertThrows(NoSuchFileException.class, results.get(1)::get);
    assertEquals(at("third").path(), results.get(2).get().path());
    assertEquals(Set.of("first", "third"), names());
  }

  @Test
  void replacingASymbolicLinkLeavesItsTargetUnchanged() throws IOException {
    Entry target = file("target", "kept");
    create("link", new Creation.SymbolicLink("target"), false);
    assertEquals("target", store().find(at("link")).orElseThrow().linkTarget());
    assertEquals(target.id(), store().resolve(at("link").path()).orElseThrow().id());

    create("link", text("new"), true);

    assertEquals("kept", read("target"));
    assertEquals("new", read("link"));
  }

  @Test
  void aHardLinkIsRefusedIfItsFileWasReplaced() throws IOException {
    Entry original = file("file", "original");
    var link = new Creation.HardLink(original.path(), original.id().inode());
    Entry second = create("second", link, false);
    assertEquals(original.id(), second.id());
    assertEquals(2, second.links());

    create("file", text("other"), true);

    assertThrows(IOException.class, () -> create("third", link, false));
    assertEquals(Set.of("file", "second"), names());
  }

  @Test
  void aPendingFileAppearsOnlyWhenItIsPublished() throws IOException {
    String before = file("file", "old").version();
    try (PendingFile file = begin("", false, "new")) {
      file.skip(2);
      assertEquals("old", read("file"));
      assertNotEquals(before, file.publish(ATTRIBUTES, true, NO_LOSS).version());
    }

    assertEquals("new\0\0", read("file"));
  }

  @Test
  void publishingKeepsAFileThatAppearedMeanwhile() throws IOException {
    try (PendingFile file = begin("", false, "mine")) {
      file("file", "theirs");
      assertThrows(
          FileAlreadyExistsException.class, () -> file.publish(ATTRIBUTES, false, NO_LOSS));
    }

    assertEquals("theirs", read("file"));
    assertEquals(Set.of("file"), names());
  }

  @Test
  void aClosedFileLeavesNothingBehind() throws IOException {
    begin("tag", false, BLOCK).close();

    assertEquals(Set.of(), names());
    restart();
    try (PendingFile file = store().begin(at("file"), "tag", true)) {
      assertEquals(0, file.position());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "tag, tag, true, true",
    "tag, other, true, false",
    "tag, tag, false, false",
    "'', '', true, false"
  })
  void resumesOnlyTheSameContentOnRequest(
      String first, String second, boolean resume, boolean continued) throws IOException {
    try (PendingFile file = begin(first, false, BLOCK)) {
      file.suspend(true);
    }
    assertEquals(Optional.empty(), store().find(at("file")));
    restart();

    try (PendingFile file = begin(second, resume, "end")) {
      file.publish(ATTRIBUTES, false, NO_LOSS);
    }

    assertTrue(read("file").equals(continued ? BLOCK + "end" : "end"), "the content differs");
  }
}
