package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.internal.state.SyncState;
import io.skerry.transfer.repository.RepositoryGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A colleague changes `remote`, and the user then runs Git in `local`.
@ResourceLock(TestFolder.LOCK)
class CommandFilesTest {
  /// `hook FILE` and `monitor FILE` write a program and a setting that create the file `$RAN`.
  private static final String FUNCTIONS =
      """
      export HOME=$PWD/../home RAN=$PWD/../ran; unset XDG_CONFIG_HOME GIT_CONFIG_GLOBAL
      git() { command git -c user.name=t -c user.email=t@example.com "$@"; }
      hook() { mkdir -p $(dirname $1); printf '#!/bin/sh\\ntouch $RAN\\n' >$1; chmod +x $1; }
      monitor() { git config -f $1 core.fsmonitor 'touch $RAN;:'; }
      """;

  private static final String COMMIT = "git commit --allow-empty -m 2";

  @TempDir Path temp;
  private TestFolder local;
  private TestFolder remote;
  private SyncState state;

  @BeforeEach
  void open() throws Exception {
    local = new TestFolder(temp.resolve("local"));
    remote = new TestFolder(temp.resolve("remote"));
    state = SyncState.inMemory();
    local.shell(FUNCTIONS + "mkdir $HOME; git init -q --template=; echo 1 >f; git add f;" + COMMIT);
  }

  @AfterEach
  void close() throws IOException {
    state.close();
    local.close();
    remote.close();
  }

  private List<Problem> sync() throws IOException {
    return local.pairWith(remote, state).sync(Scan.RETRY).problems();
  }

  /// @param before what the user has set up
  /// @param changes those of the colleague; a pass runs at each `|`
  /// @param use what the user does afterwards
  record Case(String before, String changes, String use) {}

  static Stream<Case> cases() {
    String bare = "git init -q --bare --template= x; git -C x config core.bare false;";
    String embedded = bare + " git -C x config core.worktree ..; monitor x/config";
    return Stream.of(
        new Case(":", "monitor .git/config", "git status"),
        new Case(":", "monitor x; git config include.path ../x", "git status"),
        new Case(":", "hook .git/hooks/pre-commit", COMMIT),
        new Case(":", "hook x | mkdir .git/hooks; mv x .git/hooks/pre-commit", COMMIT),
        new Case(":", "hook x/pre-commit | mv x .git/hooks", COMMIT),
        new Case(":", "hook x/pre-commit; ln -s ../x .git/hooks", COMMIT),
        new Case(":", "cp -r .git x; monitor x/config; echo ../x >.git/commondir", "git status"),
        new Case(":", embedded, "git -C x status"),
        new Case(":", embedded + "; mv x/HEAD . | mv HEAD x", "git -C x status"),
        new Case(":", embedded + "; mv x/refs y | ln -s ../y x/refs", "git -C x status"),
        new Case(
            "git init -q $HOME/other; monitor $HOME/other/.git/config",
            "mkdir d; echo \"gitdir: $HOME/other/.git\" >d/.git",
            "git -C d status"),
        new Case(
            ":",
            "hook xgit/hooks/pre-commit; git add xgit; sed -i s/xgit/.git/ .git/index",
            "git checkout -- .;" + COMMIT),
        new Case(
            "git config extensions.worktreeConfig true",
            "monitor .git/config.worktree",
            "git status"),
        new Case(
            "git worktree add -q --detach w; git config extensions.worktreeConfig true",
            "monitor .git/worktrees/w/config.worktree",
            "git -C w status"),
        new Case(
            "git init -q s; git -C s commit --allow-empty -m 1; git submodule add ./s;"
                + " git submodule absorbgitdirs",
            "monitor .git/modules/s/config",
            "git -C s status"),
        new Case(
            ":",
            COMMIT + "; GIT_SEQUENCE_EDITOR='sed -i 1ibreak' git rebase -i -x 'touch $RAN' HEAD~",
            "git rebase --continue"),
        new Case(
            "hook .git/hooks/pre-commit; chmod -x .git/hooks/*", "chmod +x .git/hooks/*", COMMIT),
        new Case("git config core.hooksPath tools/hooks", "hook tools/hooks/pre-commit", COMMIT),
        new Case("git config core.hooksPath a/b", "hook x/b/pre-commit; ln -s x a", COMMIT),
        new Case("git config --global core.hooksPath h", "hook h/pre-commit", COMMIT),
        new Case("git config include.path ../shared", "monitor shared", "git status"),
        new Case("git config alias.x '!sh tools/x'", "hook tools/x", "git x"),
        new Case("mkdir .git/hooks; ln -s ../../x .git/hooks/pre-commit", "hook x", COMMIT),
        new Case("ln -s ../x .git/hooks", "hook x/pre-commit", COMMIT),
        new Case("ln -s $PWD/x $HOME/.gitconfig", "monitor x", "git status"));
  }

  private boolean runs(TestFolder folder, String use) throws Exception {
    folder.shell(FUNCTIONS + "rm -f $RAN; set +e; " + use + "; true");
    return Files.exists(temp.resolve("ran"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aColleaguesChangeRunsNothing(Case test) throws Exception {
    local.shell(FUNCTIONS + test.before());
    assertEquals(List.of(), sync());
    for (String change : test.changes().split("\\|", -1)) {
      remote.shell(FUNCTIONS + change);
      sync();
    }
    assertTrue(sync().toString().contains(RepositoryGuard.REASON));
    assertFalse(runs(local, test.use()));

    // The change does run the command once it gets through.
    local.shell("cd ../remote; tar -c --exclude .skerry-sync . | tar -x -C ../local");
    assertTrue(runs(local, test.use()));
  }

  @Test
  void noOrderOfArrivalCompletesABareRepositoryWithAHook() throws Exception {
    long seed = Long.getLong("seed", 94);
    Random random = new Random(seed);
    for (int round = 0; round < 8; round++) {
      List<String> parts =
          new ArrayList<>(
              List.of("echo 1 >HEAD", "mkdir objects", "mkdir refs", "hook hooks/update"));
      Collections.shuffle(parts, random);
      for (String part : parts) {
        remote.shell(FUNCTIONS + "mkdir -p r" + round + "; cd r" + round + "; " + part);
        if (random.nextBoolean()) {
          sync();
        }
      }
      sync();
      Path directory = local.root.resolve("r" + round);
      assertFalse(
          Stream.of("HEAD", "objects", "refs", "hooks/update")
              .allMatch(name -> Files.exists(directory.resolve(name))),
          "seed " + seed + ": " + parts);
    }
  }

  @Test
  void ordinaryRepositoriesAndOrdinaryNamesArrive() throws Exception {
    sync();
    remote.shell(
        FUNCTIONS
            + """
            git remote add origin git@example.com:a/b.git; git config user.name Zoë
            git branch config; git branch hooks/x; git update-index --index-version 4
            git clone -q . clone; git clone -q --bare . bare.git
            git init -q --object-format=sha256 new; touch new/f; git -C new add f
            hook src/hooks/use.js; monitor src/config; echo 1 >src/HEAD
            mkdir .hg; printf '[paths]\\ndefault = ssh://example.com/a\\n' >.hg/hgrc
            """);
    assertEquals(List.of(), sync());
    assertEquals("git@example.com:a/b.git", local.shell(FUNCTIONS + "git remote get-url origin"));
  }

  @Test
  void aRefusedFileLeavesTheUsersOwnEditAloneAndAgreesOnceItIsFetched() throws Exception {
    sync();
    remote.shell(FUNCTIONS + "monitor .git/config");
    local.shell(FUNCTIONS + "git config user.name me");
    assertEquals(List.of(".git/config"), sync().stream().map(Problem::path).toList());
    assertEquals(
        "me", local.shell("git config --local user.name; test ! -e .git/config.conflict*"));
    local.shell("cp ../remote/.git/config .git");
    assertEquals(List.of(), sync());
  }
}
