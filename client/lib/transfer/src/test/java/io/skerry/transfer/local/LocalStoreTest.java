package io.skerry.transfer.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.PendingFile;
import io.skerry.transfer.store.Store;
import io.skerry.transfer.store.StoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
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

  @Test
  void refusesToWriteTheUsersConfiguration() throws IOException {
    assertTrue(store.admits(at("config.yaml"), false));
    assertThrows(
        IOException.class, () -> store.admits(Location.of(home + "/.config/skerry"), true));
  }
}
