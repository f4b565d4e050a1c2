package io.skerry.provision.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher and `bin/warm` with a fake JDK. `skerry ls` then prints the cache in use.
@Timeout(120)
final class StartupCacheTest {
  private static final String FUNCTIONS =
      """
      skerry() { "$PWD/dist/bin/skerry" "$@"; }
      await() { until "$@"; do sleep 0.02; done; }
      trainings() { [ "$(wc -l <jdk/trainings)" = "$1" ]; }
      has_ended() { ! grep -qs . /proc/$1/cmdline; }
      is_clean() { await has_ended $(tail -n 1 jdk/trainings); [ -z "$(ls -A tmp)" ]; }
      fails() { ! "$@"; }
      make_read_only() { chown 1 dist/lib || chmod a-w dist/lib; }
      """;

  @TempDir Path root = Path.of("");

  @BeforeEach
  void install() throws Exception {
    check(
        """
        mkdir -p dist/lib/cli jdk/bin jdk/lib/server home tmp
        cp -r "$0/../../../deploy/src/dist/bin" dist
        install "$0/src/test/resources/fake-java" jdk/bin/java
        chmod +x dist/bin/*
        echo 'JAVA_VERSION="25"' >jdk/release
        touch dist/lib/cli/a.jar jdk/lib/modules jdk/lib/server/libjvm.so jdk/trainings
        """);
  }

  @Test
  void everyRoleGetsCacheFromOneIsolatedRun() throws Exception {
    check(
        """
        SKERRY_CLUSTER=real SKERRY_DIR=real XDG_STATE_HOME=real skerry warm
        fails grep -e =real -e "=$HOME" jdk/environment
        [ "$(skerry ls)" = $PWD/dist/lib/cli.aot ]
        [ "$(skerry --as sync put a b)" = $PWD/dist/lib/transfer.aot ]
        [ "$(skerry sync a b)" = $PWD/dist/lib/sync.aot ]
        [ "$(skerry server standalone)" = $PWD/dist/lib/standalone.aot ]
        [ "$(skerry server worker --config file)" = $PWD/dist/lib/worker.aot ]
        [ "$(stat -c %a dist/lib/cli.aot)" = 644 ]
        skerry warm
        trainings 1
        is_clean
        make_read_only
        [ "$(skerry ls)" = $PWD/dist/lib/cli.aot ]
        """);
  }

  @Test
  void staleOrDamagedCacheIsIgnoredAndReplaced() throws Exception {
    check(
        """
        echo 1 >dist/lib/build-id
        export SKERRY_WARM=0
        dist/bin/warm cli
        for file in dist/lib/{build-id,cli/a.jar,cli.aot} jdk/lib/modules; do
          echo 22 >$file
          [ -z "$(skerry ls)" ]
          dist/bin/warm cli
          [ -n "$(skerry ls)" ]
        done
        echo CACHE >damaged
        touch -r dist/lib/cli.aot damaged
        mv damaged dist/lib/cli.aot
        dist/bin/warm cli
        trainings 6
        """);
  }

  @Test
  void releaseTrainsOnceInBackgroundForUserWhoCannotWriteToIt() throws Exception {
    check(
        """
        orphan=home/.cache/skerry/jvm/removed
        (umask 077; mkdir -p $orphan; touch $orphan/{warm.lock,cli.aot})
        echo 1 >dist/lib/build-id
        make_read_only
        echo "until [ -e $PWD/go ]; do sleep 0.02; done" >jdk/hook
        output=$(skerry sync 17>&1) # returns only if the training holds neither descriptor
        await trainings 1
        skerry mount
        touch go
        flock home/.cache/skerry/jvm$PWD/dist/warm.lock true
        [ "$(skerry ls)" = $HOME/.cache/skerry/jvm$PWD/dist/cli.aot ]
        trainings 1
        is_clean
        [ ! -e $orphan/cli.aot ]
        """);
  }

  @Test
  void userAddsServerCachesThatOwnerHasNotBuilt() throws Exception {
    check(
        """
        dist/bin/warm cli
        make_read_only
        [ "$(skerry ls)" = $PWD/dist/lib/cli.aot ]
        skerry warm
        [ "$(skerry server worker --config file)" = $HOME/.cache/skerry/jvm$PWD/dist/worker.aot ]
        """);
  }

  @Test
  void p5TokensStayOffTheCommandLineOfTheJvm() throws Exception {
    check(
        """
        [ "$(skerry join 'skj1.$x' --dir 'a b' | tr '\\n' '|')" = 'join - --dir a b|skj1.$x|' ]
        [ "$(skerry mirror create --token skm1.x | xargs)" = 'mirror create --token - skm1.x' ]
        """);
  }

  @Test
  void onlyReleaseTrainsByDefault() throws Exception {
    check(
        """
        starts_training() { sh -x dist/bin/skerry "$@" 2>&1 | grep setsid; }
        fails starts_training ls
        echo 1 >dist/lib/build-id
        fails starts_training --version
        SKERRY_WARM=0 fails starts_training ls
        """);
  }

  @Test
  void cacheThatAnotherUserCouldReplaceIsNeitherUsedNorBuilt() throws Exception {
    check(
        """
        # Checks the directories below one that others can enter.
        chmod 755 . home
        make_read_only
        dist/bin/warm cli
        [ -n "$(skerry ls)" ]
        chmod 777 home
        [ -z "$(skerry ls)" ]
        fails dist/bin/warm cli
        chmod 755 home
        if chown 1 home; then [ -z "$(skerry ls)" ]; fi
        trainings 1
        """);
  }

  @Test
  void failedRunLeavesNothingAndIsNotRepeatedInBackground() throws Exception {
    check(
        """
        echo 'exit 1' >jdk/hook
        fails skerry warm
        is_clean
        dist/bin/warm cli 999999999
        trainings 1
        rm jdk/hook
        touch -d '2 hours ago' dist/lib/warm.attempt
        setsid -w dist/bin/warm cli 999999999
        [ -n "$(skerry ls)" ]
        """);
  }

  @Test
  void interruptedOrKilledRunIsCleanedUp() throws Exception {
    check(
        """
        echo "until [ -e $PWD/go ]; do sleep 0.02; done" >jdk/hook
        dist/bin/warm cli &
        await trainings 1
        kill $!
        fails wait $!
        is_clean
        dist/bin/warm cli &
        await trainings 2
        kill -KILL $!
        touch go
        await has_ended $(tail -n 1 jdk/trainings)
        [ -z "$(skerry ls)" ]
        dist/bin/warm cli
        is_clean
        """);
  }

  @Test
  void upgradeDuringTrainingDiscardsItsCaches() throws Exception {
    check(
        """
        echo "echo new >$PWD/dist/lib/cli/a.jar" >jdk/hook
        fails dist/bin/warm cli
        [ -z "$(skerry ls)" ]
        """);
  }

  @Test
  void macOsNeedsNeitherCachesNorGnuTools() throws Exception {
    check(
        """
        mkdir bsd 'a b'
        ln -s "$(command -v cat)" bsd
        ln -s "$(command -v readlink)" bsd
        printf '#!/bin/sh\\necho "$LC_ALL $*"' >jdk/bin/java
        ln -s ../dist/bin/skerry 'a b/first'
        ln -s "$PWD/a b/first" second
        for command in ls warm 'server standalone'; do
          PATH=$PWD/bsd OSTYPE=darwin24 SKERRY_WARM=1 ./second $command >output 2>&1
          [ "$(grep -c . output)" = 1 ]
          grep "^en_US.UTF-8 .* -cp $PWD/dist/lib/cli/a.jar io.skerry.cli.Main $command$" output
        done
        """);
  }

  /// Runs a script in which every command must succeed.
  private void check(String script) throws IOException, InterruptedException {
    Path dir = root.toRealPath();
    String module = Path.of("").toAbsolutePath().toString();
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-euxc", "umask 022\n" + FUNCTIONS + script, module)
            .directory(dir.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("SKERRY_JAVA", dir + "/jdk");
    builder.environment().put("HOME", dir + "/home");
    builder.environment().put("TMPDIR", dir + "/tmp");
    Process shell = builder.start();
    String trace = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), trace);
  }
}
