package io.skerry.transfer.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.disk.DiskBackend;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.PendingFile;
import io.skerry.transfer.store.Store;
import io.skerry.transfer.store.StoreContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(strings = {"0", "1"})
final class LocalStoreTest extends StoreContract {
  private final String portable;
  private final Path home;
  private final Path directory;
  private LocalStore store;

  LocalStoreTest(String portable, @TempDir Path home) throws IOException {
    this.portable = portable;
    this.home = home;
    directory = Files.createDirectory(home.resolve("files"));
    store = open();
  }

  @Override
  protected Store store() {
    return store;
  }

  @Override
  protected Location root() {
    return Location.of(directory.toString());
  }

  private LocalStore open() throws IOException {
    return new LocalStore(
        home.resolve("cache"),
        false,
        new ProcessEnvironment(Map.of(DiskBackend.VARIABLE, portable), home, home));
  }

  @Override
  protected void restart() throws IOException {
    store.close();
    store = open();
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  @Test
  void aDamagedPartialFileIsNotResumed() throws IOException {
    begin("tag", false, BLOCK).suspend(true);
    try (Stream<Path> files = Files.walk(home.resolve("cache"))) {
      Files.writeString(
          files.filter(Files::isRegularFile).findAny().orElseThrow(), "y" + BLOCK.substring(1));
    }
    restart();

    try (PendingFile file = store.begin(at("file"), "tag", true)) {
      assertEquals(0, file.position());
    }
  }

  @Test
  void closingTheStoreSuspendsUnfinishedFiles() throws IOException {
    try (PendingFile file = begin("tag", false, BLOCK)) {
      store.close();
      assertThrows(
          IOException.class, () -> file.publish(EntryAttributes.ofMode(0600), true, NO_LOSS));
    }

    restart();
    try (PendingFile file = store.begin(at("file"), "tag", true)) {
      assertEquals(BLOCK.length(), file.position());
    }
  }

  @Test
  void detectsAChangeWhileAFileIsRead() throws IOException {
    file("file", "old");
    try (Content content = store.find(at("file")).orElseThrow().open()) {
      content.verifyUnchanged();
      Files.writeString(directory.resolve("file"), "new");
      assertThrows(IOException.class, content::verifyUnchanged);
    }
  }

  /// Replaces the directory `a` with a link to a tree that also has `b/file`.
  private Path swap() throws IOException {
    Path outside = Files.createDirectories(home.resolve("outside/b"));
    Files.writeString(outside.resolve("file"), "secret");
    Files.move(directory.resolve("a"), directory.resolve("moved"));
    Files.createSymbolicLink(directory.resolve("a"), home.resolve("outside"));
    return outside;
  }

  @Test
  void aLinkThatIsSwappedInDoesNotRedirectReading() throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve("a/b")).resolve("file"), "public");
    Entry listed = store.find(at("a/b")).orElseThrow();
    try (Entry.Listing listing = listed.list()) {
      Entry.Lookup lookup = listing.next().orElseThrow().lookup();
      Entry file = lookup.get();
      swap();
      for (Executable access :
          List.<Executable>of(
              listed::list, lookup::get, file::open, () -> file.attributes(NO_LOSS))) {
        String message = String.valueOf(assertThrows(IOException.class, access).getMessage());
        assertTrue(message.startsWith(directory + "/a/b") && message.contains("replaced"), message);
      }
    }
  }

  @Test
  void aLinkThatIsSwappedInDoesNotRedirectWriting() throws IOException {
    Files.createDirectories(directory.resolve("a/b/file"));
    FileId parent = store.find(at("a/b")).orElseThrow().id();
    Entry existing = store.find(at("a/b").child("file", parent)).orElseThrow();
    Location target = at("a/b").child("new", parent);
    EntryAttributes open = EntryAttributes.ofMode(0777);
    Path outside;
    try (PendingFile begun = store.begin(at("a/b").child("begun", parent), "", false)) {
      outside = swap();
      if (portable.equals("1")) {
        assertThrows(IOException.class, () -> begun.publish(open, true, text -> {}));
      } else {
        begun.publish(open, true, NO_LOSS);
        assertTrue(Files.exists(directory.resolve("moved/b/begun")));
      }
    }
    for (Creation.Body body :
        List.of(
            new Creation.Directory(),
            new Creation.SymbolicLink("x"),
            new Creation.Regular(ByteBuffer.allocate(1)))) {
      var results = store.createAll(List.of(new Creation(target, body, open, true)), NO_LOSS);
      assertThrows(IOException.class, results.get(0)::get);
    }
    List<String> losses = new ArrayList<>();
    store.updateAll(List.of(new Store.Update(existing, open)), losses::add);
    assertEquals(1, losses.size());
    try (Stream<Path> entries = Files.list(outside)) {
      assertEquals(List.of(outside.resolve("file")), entries.toList());
    }
    assertFalse(Files.isExecutable(outside.resolve("file")));
  }

  @Test
  void refusesToWriteTheUsersConfiguration() throws IOException {
    assertTrue(store.admits(at("config.yaml"), false));
    assertThrows(
        IOException.class, () -> store.admits(Location.of(home + "/.config/skerry"), true));
  }
}
