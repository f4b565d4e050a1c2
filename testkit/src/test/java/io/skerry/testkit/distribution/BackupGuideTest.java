package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Executes the guide "Back up and restore" on a standalone server with default settings. The
/// server's directory is deleted, and two users compare what their devices see before and after.
@Tag("e2e")
@Tag("long")
@Order(3)
class BackupGuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  /// Defines `as USER COMMAND`, which runs on that user's device, `serve` and `inventory DIR`. The
  /// inventory omits the IDs of versions, which a restore changes.
  private static final String PREAMBLE =
      """
      export PATH=$PWD:$PATH HOME=$PWD SKERRY_DIR=$PWD/skerry-data; mkdir safe nas
      trap 'skerry dev wipe --dir rehearsal; skerry dev stop' EXIT
      as() ( mkdir -p home/$1; export HOME=$PWD/home/$1; cd; \
      unset SKERRY_DIR SKERRY_CONFIG XDG_STATE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR; eval "$2" )
      serve() { : >server.log; skerry server standalone "$@" 2>server.log >>nodes.log & \
      until grep ready server.log; do kill -0 $! || { cat server.log; return 1; }; \
      sleep 0.2; done; }
      inventory() { mkdir $1 && as alice "skerry get -r /data/team ../../$1/team" \
      && skerry get -r /data/.snapshots/monday/team $1/monday \
      && skerry version list /data/team/large >list && awk '{$1=""} 1' list >$1/versions \
      && skerry version cat /data/team/large $(awk 'END {print $1}' list) >$1/oldest \
      && skerry getfacl /data/team/large /data/team/private >$1/permissions; }
      """;

  private static final String POPULATE =
      """
      serve --port 0
      for u in alice bob cy; do skerry user invite $u >invitation && as $u "$(cat invitation)"; done
      skerry mkdir /data/team && skerry share add /data/team user:alice --write
      skerry share add /data/team user:bob --read && skerry share add /data/team user:cy --read
      mkdir home/alice/team && cd home/alice/team && echo inline >note && echo secret >private \
      && head -c 100000 /dev/urandom >small && head -c 3000000 /dev/urandom >large && cd -
      as alice 'skerry sync team /data/team && skerry chmod go= /data/team/private'
      skerry snapshot create data monday
      as alice 'cd team; echo old | tee plan draft >obsolete; skerry sync . /data/team'
      as alice 'skerry sync --device tablet tablet /data/team'
      skerry share link /data/team/plan && skerry share link /data/team/draft
      as alice 'rm team/small; head -c 2M /dev/urandom >team/large; skerry sync team /data/team'
      inventory before && cmp before/oldest before/monday/large
      mkdir usb && skerry store add usb file:$PWD/usb && skerry backup create --store usb
      """;

  private static final String CHECK_REHEARSAL =
      """
      diff -r before/team rehearsal-files/team
      cmp owner nas/skerry/*/owner && test ! -e $SKERRY_CONFIG && test ! -e rehearsal
      """;

  private static final String LOSE_SERVER =
      """
      as alice 'echo later | tee team/later >team/withheld; skerry sync team /data/team'
      as alice 'skerry chmod go= /data/team/withheld /data/team/note; echo secret >team/note'
      as alice 'skerry sync team /data/team'
      as alice 'cd team; echo edited >plan; mv draft final; rm obsolete'
      as alice 'skerry sync team /data/team && skerry sync tablet /data/team'
      as alice 'mkdir new && echo created >new/file && skerry sync new /data/team/new'
      skerry share links /data/team >links && skerry share revoke $(awk '/final/ {print $1}' links)
      skerry user delete cy --yes && as alice 'skerry ls /data/team'
      kill -9 $!; wait $!; rm -r skerry-data
      """;

  private static final String COMPARE =
      """
      inventory after && diff -r before after
      as bob 'skerry cat /data/team/note'       # prints "inline"
      as cy 'skerry cat /data/team/note'        # fails with "was deleted"
      as bob 'skerry cat /data/team/private'    # fails with "Permission denied"
      as bob 'skerry rm /data/team/note'        # fails with "Permission denied"
      as alice 'skerry sync team /data/team && skerry cat /data/team/later' # prints "later"
      as bob 'skerry cat /data/team/withheld'   # fails with "Permission denied"
      as bob 'skerry cat /data/team/note'       # fails with "Permission denied"
      as alice 'skerry sync tablet /data/team && diff -r -x .skerry-sync team tablet'
      as alice 'echo $(ls tablet)'   # prints "final large later note plan private withheld"
      as bob 'skerry cat /data/team/plan'       # prints "edited"
      as alice 'skerry sync new /data/team/new && skerry cat /data/team/new/file' # prints "created"
      skerry share links /data/team | diff -w - <(grep -v final links)
      skerry backup finalize-restore            # fails with "backup 1 in store usb"
      """;

  /// The restored server takes backups again, and no longer depends on the store.
  private static final String CHECK_SUCCESSOR =
      """
      skerry backup create --store nas && skerry backup verify && skerry fsck
      skerry recall /data/team && mv nas unmounted
      skerry cat /data/team/large | cmp - before/team/large
      """;

  /// The master key is rotated, and saved as Notepad would. A disk then corrupts a file before its
  /// first backup. The file stays in the trash when deleted.
  private static final String LOSE_FILE =
      """
      serve --port 0 && cp skerry-data/keys/master.key safe
      skerry dev wipe                           # fails with "may be in production"
      skerry backup create first.skerry && skerry key add skerry-data/keys/master.key
      skerry key rotate --master                # fails with "--saved-key"
      skerry key rotate --master --saved-key safe/master.key # fails with "lacks master key"
      skerry key rotate --master --saved-key skerry-data/keys/master.key # fails with "own"
      sed 's/$/\\r/' skerry-data/keys/master.key | iconv -t UTF-16 >safe/master.key
      skerry key rotate --master --saved-key safe/master.key
      key=skerry-data/keys/master.key
      until skerry key drop $key 2>&1 | grep 'backup 1 cannot'; do sleep 0.2; done
      test $(wc -l <$key) = 2
      head -c 1M /dev/urandom >file && skerry put file /data/corrupt
      find skerry-data/nodes/s1/data -name '*.sst' -size +1000k >segment && test -s segment
      dd if=/dev/zero of=$(cat segment) bs=1k seek=500 count=1 conv=notrunc
      skerry put file /data/intact && skerry store add nas file:$PWD/nas
      skerry backup create --store nas          # prints "no known good replica"
      skerry backup list                        # prints "last complete backup: none"
      skerry backup release 2                   # fails with "last complete backup; confirm"
      skerry backup verify                      # fails with "1 chunk(s) were already lost"
      kill -9 $!; wait $!; rm -r skerry-data
      skerry backup restore file:$PWD/nas --master-key safe/master.key --dir skerry-data --port 0
      serve && test -e skerry-data/disposable
      skerry cat /data/intact | cmp - file
      skerry cat /data/corrupt                  # fails with "store nas"
      skerry fsck --data                        # fails with "/data/corrupt"
      skerry backup finalize-restore --yes && skerry backup create --store nas && skerry fsck
      skerry dev wipe                           # fails with "may be in production"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void storeAndMasterKeyRestoreFilesHistoryAndPermissions() throws Exception {
    String guide = Files.readString(Transcript.REPOSITORY.resolve("docs/guides/backup.md"));
    List<String> blocks = BLOCK.matcher(guide).results().map(it -> local(it.group(1))).toList();
    assertEquals(5, blocks.size());
    String script =
        String.join(
            "",
            PREAMBLE,
            POPULATE,
            blocks.get(0),
            blocks.get(1),
            "cp nas/skerry/*/owner .\n",
            blocks.get(2),
            CHECK_REHEARSAL,
            LOSE_SERVER,
            blocks.get(3),
            COMPARE,
            blocks.get(4),
            CHECK_SUCCESSOR);
    Transcript.run(directory, script.lines().toList());
  }

  @Test
  void corruptFileDoesNotPreventTheBackupOfOthers() throws Exception {
    Transcript.run(directory, (PREAMBLE + LOSE_FILE).lines().toList());
  }

  private static String local(String commands) {
    return commands
        .replace("/mnt/nas", "$PWD/nas")
        .replace("/safe", "$PWD/safe")
        .replace("skerry server standalone", "serve")
        .replace("finalize-restore", "finalize-restore --yes");
  }
}
