package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Executes the guide "Undo a mistake or an attack" on a new standalone server with default
/// settings, after bob's device has encrypted the files that he shares with alice.
@Tag("e2e")
@Order(3)
class RecoveryGuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private static final String ATTACK =
      """
      export PATH=$PWD:$PATH
      as() ( mkdir -p home/$1; export HOME=$PWD/home/$1; cd; \
      unset SKERRY_DIR SKERRY_CONFIG XDG_STATE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR; eval "$2" )
      skerry server standalone --port 0 2>server.log &
      until grep -s ready server.log || ! kill -0 $!; do sleep 0.2; done # prints "ready"
      for u in alice bob; do as $u "$(skerry user invite $u --groups team 2>/dev/null)"; done
      skerry mkdir /data/team && skerry share add /data/team group:team --write
      mkdir original random && for i in $(seq 60); do seq $i 900 >original/$i.txt; \
      head -c 4000 /dev/urandom >random/$i.txt; done && cp -r original home/alice/team
      as alice 'skerry sync team /data/team'
      as bob 'skerry put -f ../../random/* /data/team'
      as bob 'skerry mv /data/team/1.txt /data/team/1.locked'
      as bob 'skerry rm /data/team/2.txt && skerry put ../../random/1.txt /data/team/PAY'
      as alice 'echo new | skerry put - /data/team/alice.txt' && echo new >original/alice.txt
      as alice 'skerry activity /data/team --json' >activity && grep -c bob activity
      skerry activity /data/team --summary | awk '$1 == "bob" { print $2 }' >device
      test -s device
      skerry undo /data/team # fails with "--user, --device or --since"
      skerry undo /data/team --user bob # fails with "revert 60, rename 1, restore 1, delete 1"
      """;

  private static final String CHECK =
      """
      as alice 'skerry sync team /data/team' && diff -r -x .skerry-sync original home/alice/team
      as bob 'skerry ls /data/team' # fails with "revoked"
      skerry namespace show data # prints "daily"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void threeCommandsLeadFromAnAttackToCorrectFiles() throws Exception {
    String guide = Files.readString(Transcript.REPOSITORY.resolve("docs/guides/recovery.md"));
    String commands = BLOCK.matcher(guide).results().findFirst().orElseThrow().group(1);
    assertEquals(3, commands.lines().count());
    String local =
        commands
            .replace("5f0c2a91d3b74e68", "$(cat device)")
            .replaceAll("(revoke|undo) (.*)", "$1 $2 --yes");
    Transcript.run(directory, (ATTACK + local + CHECK).lines().toList());
  }
}
