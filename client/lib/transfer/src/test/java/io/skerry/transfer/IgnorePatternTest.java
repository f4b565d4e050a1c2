package io.skerry.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IgnorePatternTest {
  private static final List<String> PIECES =
      List.of(
          "a",
          "a",
          "b",
          "b",
          "*",
          "*",
          "?",
          "/",
          "/",
          "/**/",
          "[ab]",
          "[!a]",
          "[^b]",
          "[a-c]",
          "[]a]",
          "[a-]",
          "[[:alpha:]]",
          "[",
          "\\*",
          "\\",
          " ",
          "-",
          "#",
          "[a/]");
  private static final List<String> NAMES =
      List.of("a", "a", "b", "b", "ab", "ba", "aab", "c", "*", "-", "]", "a ", "#");

  @Test
  @Tag("e2e")
  void agreesWithGit(@TempDir Path directory) throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    List<String> patterns = new ArrayList<>();
    List<List<String>> paths = new ArrayList<>();
    List<String> queries = new ArrayList<>();
    while (patterns.size() < 1000) {
      String pattern =
          (random.nextInt(6) == 0 ? "**/" : "")
              + join(random, PIECES, 4, "")
              + (random.nextInt(6) == 0 ? "/**" : "");
      // Git versions disagree on a double star that is not a whole name.
      if (!pattern.matches(".*([^/*]\\*\\*|\\*\\*[^/*]).*")) {
        String name = Integer.toString(patterns.size());
        Path parent = Files.createDirectory(directory.resolve(name));
        Files.writeString(parent.resolve(".gitignore"), pattern + "\n");
        patterns.add(pattern);
        paths.add(Stream.generate(() -> join(random, NAMES, 4, "/")).limit(20).toList());
        paths.get(paths.size() - 1).forEach(path -> queries.add(name + "/" + path));
      }
    }
    Set<String> ignored = ignoredByGit(directory, queries);
    assertTrue(ignored.size() > 500, "seed " + seed);
    for (int i = 0; i < patterns.size(); i++) {
      for (String path : paths.get(i)) {
        assertEquals(
            ignored.contains(i + "/" + path),
            ignores(patterns.get(i), path),
            "'" + patterns.get(i) + "' on '" + path + "', seed " + seed);
      }
    }
  }

  @Test
  void hostilePatternsDoNotBacktrack() {
    assertTimeoutPreemptively(
        Duration.ofMinutes(2),
        () -> {
          assertFalse(ignores("*a".repeat(100) + "*b", "a".repeat(255)));
          assertFalse(ignores("**/a/".repeat(50) + "b", "a/".repeat(100) + "c"));
          assertFalse(ignores("[[:".repeat(50_000), "a"));
        });
  }

  private static String join(Random random, List<String> parts, int most, String separator) {
    return random
        .ints(1L + random.nextInt(most), 0, parts.size())
        .mapToObj(parts::get)
        .collect(Collectors.joining(separator));
  }

  private static boolean ignores(String text, String path) {
    return IgnorePattern.parse(text).isPresent()
        && !new PathFilter(List.of(), List.of(text)).skips(path, false);
  }

  private static Set<String> ignoredByGit(Path directory, List<String> paths) throws Exception {
    Path input = Files.writeString(directory.resolve("input"), String.join("\0", paths) + "\0");
    Process git =
        new ProcessBuilder(
                "sh", "-c", "git init -q && git -c core.excludesFile= check-ignore -z --stdin")
            .directory(directory.toFile())
            .redirectInput(input.toFile())
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, git.waitFor(), new String(git.getErrorStream().readAllBytes(), UTF_8));
    return Set.copyOf(List.of(output.split("\0", -1)));
  }
}
