package io.skerry.cli.quickstart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The quickstart's second user must be able to read the sample tree, so restrictive permissions in
/// the checkout must be detected.
final class SampleTreeTest {
  @TempDir private Path root;

  @ParameterizedTest
  @CsvSource({
    "file, rw-r--r--, false",
    "file, rw-------, true",
    "empty, rwx--x--x, true",
    "empty, rwxr--r--, true",
    "., rwx------, true"
  })
  void detectsNonWorldReadableEntries(String name, String permissions, boolean detected)
      throws IOException {
    Files.createFile(root.resolve("file"));
    Files.createDirectory(root.resolve("empty"));

    for (String each : List.of(".", "file", "empty")) {
      Files.setPosixFilePermissions(
          root.resolve(each),
          PosixFilePermissions.fromString(each.equals(name) ? permissions : "rwxr-xr-x"));
    }

    assertEquals(detected, new SampleTree(root).hasNonWorldReadableEntries());
  }
}
