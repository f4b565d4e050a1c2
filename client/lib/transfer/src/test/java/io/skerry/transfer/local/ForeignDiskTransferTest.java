package io.skerry.transfer.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import com.google.common.jimfs.PathNormalization;
import io.skerry.client.EntryAttributes;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.disk.FileNames;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.MemoryStore;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transfers to and from disks with the names and modes of macOS and Windows.
final class ForeignDiskTransferTest {
  private final MemoryStore cluster = new MemoryStore();
  @TempDir Path home;

  private static Path disk(String system) {
    Configuration.Builder configuration =
        system.equals("Windows")
            ? Configuration.windows().toBuilder()
            : Configuration.osX().toBuilder()
                .setNameDisplayNormalization(PathNormalization.NFD)
                .setAttributeViews("unix");
    return Jimfs.newFileSystem(configuration.build()).getPath("tree").toAbsolutePath();
  }

  private List<String> get(Path target, Flag... flags) throws IOException {
    try (LocalStore local = open(target)) {
      return copy(cluster, "/tree", local, LocalStore.textOf(target), flags);
    }
  }

  private List<String> put(Path source, Flag... flags) throws IOException {
    try (LocalStore local = open(source)) {
      return copy(local, LocalStore.textOf(source), cluster, "/tree", flags);
    }
  }

  private LocalStore open(Path tree) throws IOException {
    return new LocalStore(
        tree.resolveSibling("cache"), false, new ProcessEnvironment(Map.of(), home, home));
  }

  /// Returns the messages of the failures.
  private static List<String> copy(Store from, String source, Store to, String target, Flag[] flags)
      throws IOException {
    List<String> failures = new CopyOnWriteArrayList<>();
    var settings = new TransferSettings(2, PathFilter.ALL, Set.of(flags));
    try (Transfer transfer = new Transfer(from, to, settings, e -> failures.add(e.getMessage()))) {
      transfer.copy(from.find(Location.of(source)).orElseThrow(), Location.of(target));
    }
    return failures;
  }

  private static List<String> contents(Path tree) throws IOException {
    try (Stream<Path> paths = Files.walk(tree.getRoot())) {
      List<String> contents = new CopyOnWriteArrayList<>();
      for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
        contents.add(LocalStore.textOf(tree.relativize(file)) + "=" + Files.readString(file));
      }
      return contents;
    }
  }

  private void store(String... paths) {
    for (String path : paths) {
      cluster.put("/tree/" + path, path.getBytes(UTF_8));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"macOS", "Windows"})
  void namesThatDifferInCaseAreNeitherMergedNorOverwritten(String system) throws IOException {
    Path tree = disk(system);
    store("a", "A", "d/x", "D/y");
    for (int run = 0; run < 2; run++) {
      List<String> failures = get(tree, Flag.REPLACE);
      assertEquals(2, failures.size(), failures.toString());
      failures.forEach(failure -> assertTrue(failure.endsWith(FileNames.COLLISION), failure));
      assertEquals(2, contents(tree).size());
      contents(tree).forEach(file -> assertTrue(file.matches("(.*)=\\1"), file));
    }
  }

  @Test
  void aNameCannotLeaveItsDirectoryOnWindows() throws IOException {
    Path tree = disk("Windows");
    store("ok", "..\\out", "C:\\out", "ok:stream", "NUL", "con.txt/f", "ok.");
    List<String> failures = get(tree, Flag.REPLACE);
    assertEquals(6, failures.size(), failures.toString());
    failures.forEach(failure -> assertTrue(failure.endsWith(FileNames.UNSTORABLE), failure));
    assertEquals(List.of("ok=ok"), contents(tree));
  }

  @Test
  void aRoundTripThroughWindowsKeepsTheModes() throws IOException {
    Path tree = disk("Windows");
    store("private/script", "same");
    for (String path : List.of("/tree/private", "/tree/private/script", "/tree/same")) {
      var update =
          new Store.Update(
              cluster.find(Location.of(path)).orElseThrow(), EntryAttributes.ofMode(0700));
      cluster.updateAll(List.of(update), Assertions::fail);
    }
    assertEquals(List.of(), get(tree));
    assertEquals(List.of(), get(tree));
    assertEquals(List.of(), put(tree));
    Files.writeString(tree.resolve("private/script"), "edited");
    assertEquals(List.of(), put(tree, Flag.REPLACE));
    assertEquals("edited", cluster.files().get("/tree/private/script"));
    for (String path : List.of("/tree/private", "/tree/private/script", "/tree/same")) {
      assertEquals(0700, cluster.find(Location.of(path)).orElseThrow().mode(), path);
    }
  }

  @Test
  void anUploadComposesAccentsAndLeavesOutDesktopFiles() throws IOException {
    Path tree = Files.createDirectory(disk("macOS"));
    for (String name : List.of("cafe\u0301", ".DS_Store", "Thumbs.db")) {
      Files.writeString(tree.resolve(name), "x");
    }
    assertEquals(List.of(), put(tree));
    assertEquals(Map.of("/tree/caf\u00e9", "x"), cluster.files());
  }
}
