package io.skerry.testkit.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the golden files with the copies of each release, which updating them does not change.
final class ReleasedFormatsTest {
  private static final Path RELEASES = Path.of("releases");

  /// Returns the directory of each release.
  static List<Path> releases() throws IOException {
    try (Stream<Path> entries = Files.list(RELEASES)) {
      return entries.filter(Files::isDirectory).sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"proto/api/%s/messages.txt", "metadata-server/%s/stored-rows.txt"})
  void everyReleasedLineRemains(String file) throws IOException {
    Path golden = Path.of("..", file.replace("%s", "src/test/resources"));
    for (Path release : releases()) {
      var lost = new ArrayList<>(Files.readAllLines(release.resolve(golden.getFileName())));
      lost.removeAll(Set.copyOf(Files.readAllLines(golden)));
      assertEquals(
          List.of(),
          lost,
          "incompatible with %s: lines of %s were changed or removed".formatted(release, golden));
    }
  }

  @Test
  void everyReleaseIsFrozenCompletely() throws IOException {
    assertFalse(releases().isEmpty());
    for (Path release : releases()) {
      assertTrue(Files.exists(release.resolve("api.jar")), release::toString);
    }
    String version = projectVersion();
    assertEquals(version.replace("-SNAPSHOT", ""), Release.version(), "update Release.java");
    assertTrue(
        version.endsWith("-SNAPSHOT") || releases().contains(RELEASES.resolve(version)),
        "run testkit/releases/freeze");
  }

  private static String projectVersion() throws IOException {
    MatchResult first =
        Pattern.compile("<version>(.*)</version>")
            .matcher(Files.readString(Path.of("../pom.xml")))
            .results()
            .findFirst()
            .orElseThrow();
    return first.group(1);
  }
}
