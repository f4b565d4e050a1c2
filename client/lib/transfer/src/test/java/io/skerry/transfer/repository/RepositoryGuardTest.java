package io.skerry.transfer.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.transfer.repository.Download.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules for spellings, settings and Mercurial. `CommandFilesTest` runs Git itself.
final class RepositoryGuardTest {
  @TempDir Path home;

  private RepositoryGuard guard() {
    return new RepositoryGuard(new ProcessEnvironment(Map.of(), home, home));
  }

  private static Download foreign(Kind kind, String lines) {
    byte[] content = lines.replace('|', '\n').getBytes(UTF_8);
    return new Download(kind, maxBytes -> Optional.of(content), () -> false);
  }

  private boolean admits(String path, String lines) throws IOException {
    return guard().admits(home.resolve(path), foreign(Kind.FILE, lines));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "r/.GIT/Hooks/pre-commit",
        "r/.git./config ",
        "r/.g\u200cit/con\ufb01g",
        "r/GIT~1/config",
        "r/.git/sequencer/opts",
        "r/.git/index",
        "r/.Git",
        "r/.hg/hgrc",
        "r/HG~1/HGRC",
        "r/.hg/hgrc-not-shared",
        "r/.hg/sharedpath",
        "r/.hg/histedit-state",
        ".gitconfig",
        ".config/git/config",
        ".hgrc"
      })
  void aControlFileArrivesOnlyFromTheUser(String path) throws IOException {
    assertFalse(admits(path, "x"));
    assertFalse(guard().admits(home.resolve(path), foreign(Kind.LINK, "")));
    assertTrue(guard().refusesRename(home.resolve(path)));
    assertTrue(
        guard()
            .admits(
                home.resolve(path), new Download(Kind.FILE, max -> Optional.empty(), () -> true)));
  }

  @ParameterizedTest
  @CsvSource({
    "true, .git/config, '[Core]|\tfileMode = true\r|# [alias]'",
    "true, .git/config, [remote \"a\"]|url = https://example.com/a",
    "false, .git/config, [remote \"a\"]|url = ext::sh",
    "false, .git/config, [remote \"a\"]|url = helper://a",
    "false, .git/config, [remote \"a\"]|url = ssh://-oProxyCommand=a",
    "false, .git/config, [remote \"a\"]|uploadpack = a",
    "false, .git/config, [core] pager = a",
    "false, .git/config, [core]|worktree = ../..",
    "false, .git/config, [user]|name = a\\|[alias]",
    "false, .git/config, [includeIf \"gitdir:/\"]|path = a",
    "true, s/.git, gitdir: ../.git/modules/s|",
    "false, s/.git, gitdir: ../.git/modules/../../x|",
    "true, .hg/hgrc, [ui]|username = A <a@example.com>",
    "false, .hg/hgrc, [hooks]|update = a",
    "false, .hg/hgrc, [paths]|%include ../a",
    "false, .hg/hgrc, [extensions]|a = a.py"
  })
  void theContentOfSettingsDecides(boolean admitted, String path, String lines) throws IOException {
    assertEquals(admitted, admits(path, lines));
  }

  @Test
  void whatTheUsersMercurialSettingsLoadIsProtected() throws IOException {
    Files.createDirectories(home.resolve("r/.hg"));
    Files.createDirectories(home.resolve("source/.hg"));
    Files.writeString(home.resolve("r/.hg/sharedpath"), home.resolve("source/.hg").toString());
    Files.writeString(home.resolve("source/.hg/hgrc"), "[hooks]\nupdate = python:t/h.py:run\n");
    Files.writeString(home.resolve("r/.hg/hgrc"), "%include ../shared\n");
    Files.writeString(home.resolve("r/shared"), "[extensions]\nrebase =\nown = t/own\n");
    for (String path : List.of("r/shared", "r/t/h.py", "r/t/own/__init__.py")) {
      assertFalse(admits(path, "x"), path);
    }
    assertTrue(admits("r/t/other.py", "x"));
  }

  @Test
  void aRepositoryIsNotCompletedWhileItsSettingsAreStillBeingWritten() throws IOException {
    RepositoryGuard guard = guard();
    for (String name : List.of("config", "HEAD", "objects")) {
      assertTrue(guard.admits(home.resolve("r/" + name), foreign(Kind.FILE, "x")));
    }
    assertFalse(guard.admits(home.resolve("r/refs"), foreign(Kind.DIRECTORY, "")));
  }
}
