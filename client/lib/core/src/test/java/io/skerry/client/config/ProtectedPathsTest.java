package io.skerry.client.config;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtectedPathsTest {
  @TempDir Path home = Path.of("");

  private ProtectedPaths paths() throws IOException {
    var variables = Map.of("SKERRY_CONFIG", "caf\u00e9.yaml");
    return ProtectedPaths.of(new ProcessEnvironment(variables, home, home, OperatingSystem.MACOS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Library/Caches/skerry",
        "LIBRARY/caches/SKERRY",
        "Library/Caches/skerry. ",
        "Library/Caches/ske\u200crry",
        "Library/Caches/\u017fkerry",
        "CAFE\u0301.yaml"
      })
  void everySpellingOfAProtectedPathIsRefused(String path) throws IOException {
    assertTrue(paths().refuses(home.resolve(path), true));
    assertTrue(paths().overlapping(home.resolve(path).resolve("inside")).isPresent());
  }

  @Test
  void ancestorsCanBeEnteredButNotReplaced() throws IOException {
    assertFalse(paths().refuses(home.resolve("library"), true));
    assertTrue(paths().refuses(home.resolve("library"), false));
    assertTrue(paths().overlapping(home.resolve("library")).isPresent());
    assertFalse(paths().refuses(home.resolve("Library/Caches/skerry2"), false));
    assertFalse(paths().overlapping(home.resolve("Lib")).isPresent());
  }

  @Test
  void stateOfASynchronizedFolderIsRefusedAlsoByItsShortName() throws IOException {
    Path state = Files.createDirectory(home.resolve(".skerry-sync"));
    assertFalse(paths().refuses(state, true));
    Files.createFile(home.resolve(TrustStore.FOLDER_ID));
    assertTrue(paths().refuses(home.resolve(".Skerry-Sync"), true));
    // Like a short name, a link resolves to the long one.
    assertTrue(paths().refuses(Files.createSymbolicLink(home.resolve("SKERRY~1"), state), true));
    assertFalse(paths().refuses(home.resolve("SKERRY~2"), true));
  }
}
