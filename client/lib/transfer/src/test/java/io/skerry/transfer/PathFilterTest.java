package io.skerry.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PathFilterTest {
  @ParameterizedTest
  @CsvSource({
    "*.key,,a/b.key,true",
    "cache/,,a/cache/,true",
    "cache/,,a/cache,false",
    "/top,,a/top,false",
    "./top,,top,true",
    "a/**/z,,a/b/c/z,true",
    "'#*',,#draft,true",
    "*.log !keep.log,,keep.log,false",
    "*.log,keep.log,a/keep.log,false",
    ",*.jpg,a/,false",
    ",*.jpg,a/b.txt,true",
    ",docs/,docs/a/b.txt,false"
  })
  void followsGitignore(String excludes, String includes, String path, boolean skipped) {
    PathFilter filter = new PathFilter(words(excludes), words(includes));
    assertEquals(skipped, filter.skips(path.replaceFirst("/$", ""), path.endsWith("/")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "[a"})
  void rejectsPatternsThatCannotMatch(String pattern) {
    assertThrows(IllegalArgumentException.class, () -> new PathFilter(List.of(pattern), List.of()));
  }

  private static List<String> words(String text) {
    return text == null ? List.of() : List.of(text.split(" "));
  }
}
