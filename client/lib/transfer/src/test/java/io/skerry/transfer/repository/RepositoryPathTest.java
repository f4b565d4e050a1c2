package io.skerry.transfer.repository;

import static io.skerry.transfer.repository.Download.Kind.FILE;
import static io.skerry.transfer.repository.Download.Kind.LINK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A mount sends requests only for the entries that these classes select.
final class RepositoryPathTest {
  @ParameterizedTest
  @CsvSource({
    "/n/r/src/hooks/use.js, 0, false",
    "/n/r/config, 0, false",
    "/n/r/.git/objects/ab/cd, 0, false",
    "/n/r/.git/hooks/update.sample, 0, false",
    "/n/r/.git/config, 0, true",
    "/n/r/.git, 0, true",
    "/n/r/.hg/hgrc, 0, true",
    "/n/bare/hooks/update, 2, true",
    "/n/bare/hooks/update, 1, false"
  })
  void onlyControlFilesNeedACheck(String path, int bareLevel, boolean expected) throws IOException {
    Set<String> markers = Set.of("HEAD", "objects", "refs");
    var position = new RepositoryPath(path, levels -> levels == bareLevel ? markers : Set.of());
    assertEquals(expected, position.needsCheck(FILE));
  }

  @Test
  void settingsAreFollowedThroughIncludesAndLinks() {
    LoadedPaths loaded = new LoadedPaths("/n", "/mnt");
    loaded.addSettings("/n/r/.git/config", "[include]\npath = ../team.conf\n");
    assertTrue(loaded.isSettings("/n/r/team.conf"));
    loaded.addSettings("/n/r/team.conf", "[core]\nhooksPath = tools/git\npager = /mnt/bin/p\n");
    assertTrue(loaded.covers("/n/bin/p", FILE));
    assertTrue(loaded.covers("/n/r/tools", LINK));
    loaded.addLink("/n/r/tools", "../common");
    assertTrue(loaded.covers("/n/common/git/update", FILE));
    assertFalse(loaded.covers("/n/common/other", FILE));
  }
}
