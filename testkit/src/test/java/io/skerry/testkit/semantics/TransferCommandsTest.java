package io.skerry.testkit.semantics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Umask;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Operands and fidelity of `put`, `get` and `cp`.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class TransferCommandsTest {
  @TempDir Path home;
  private final String root = "/demo/transfer-" + UUID.randomUUID();
  private CliRun cli;

  @BeforeEach
  void connect(LocalCluster cluster) throws IOException {
    cli = CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
    skerry("mkdir @");
  }

  @AfterEach
  void cleanUp() {
    skerry("--as admin rm -r --skip-trash @");
  }

  /// Runs a command in which "@" stands for this test's cluster directory.
  private String skerry(String command) {
    return cli.succeed(command.replace("@", root).split(" ", -1));
  }

  private void assertFails(String reason, String command) {
    CliRun.Result result = cli.run(List.of(command.replace("@", root).split(" ", -1)));
    assertEquals(1, result.exitCode(), result::toString);
    assertEquals(1, result.errorLines().size(), result::toString);
    assertTrue(result.err().contains(reason), result::toString);
  }

  private Process start(String script) throws IOException {
    return new ProcessBuilder("sh", "-ec", script)
        .directory(home.toFile())
        .redirectErrorStream(true)
        .start();
  }

  private String shell(String script) throws Exception {
    Process process = start(script);
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-r", "-r --reflink"})
  void aTreeSurvivesARoundTripExactly(String copyOptions) throws Exception {
    shell(
        """
        mkdir -p t/ro t/plain; cd t; echo a >ro/a; ln ro/a b; ln -s 'x//y/' link; mkfifo pipe
        truncate -s 64M sparse; echo middle >>sparse; truncate -s 128M sparse; echo x >tagged
        echo p >plain/p; touch -d @0 b; touch -h -d @-86400.5 link; chmod 555 ro; chmod 400 b
        """);
    Files.setAttribute(home.resolve("t/tagged"), "user:tag", new byte[] {0, 1});
    skerry("put -r t @");
    skerry("cp " + copyOptions + " @/t @/u");
    skerry("get -r @/u");
    String listing = "; find . -printf '%p %y %m %n %T@ %l\\n' | sort";
    assertEquals(shell("cd t" + listing), shell("cd u" + listing));
    shell("cmp t/sparse u/sparse; test $(stat -c %b u/sparse) -lt 200; test u/b -ef u/ro/a");
    assertArrayEquals(
        new byte[] {0, 1}, (byte[]) Files.getAttribute(home.resolve("u/tagged"), "user:tag"));
    assertTrue(skerry("put -r t @").contains("7 already present"));
    shell("chmod -R u+w t u");
  }

  @Test
  void aCopyHasTheAclAndModeOfItsSourceOnly() throws Exception {
    shell("echo public >f; chmod 644 f");
    skerry("put f @");
    shell("chmod 600 f");
    assertFails("File exists", "put f @");
    skerry("put -f f @");
    skerry("setfacl -m u:4242:rw @/f");
    skerry("get --numeric-ids @/f g");
    skerry("put --numeric-ids g @");
    assertTrue(skerry("getfacl @/g").contains("user:4242:rw-\ngroup::---\nmask::rw-\nother::---"));
  }

  private static String withinUmask(int mode) {
    return Integer.toOctalString(mode & ~Umask.ofProcess());
  }

  @Test
  void aDownloadDropsTheAclEntriesOfUnknownAccounts() throws Exception {
    skerry("mkdir -m 755 @/t");
    skerry("touch @/t/granted @/t/denied");
    skerry("chmod 644 @/t/granted @/t/denied");
    skerry("setfacl -m u:admin:rwx,g:4242:rwx,o::rwx,d:u:admin:rwx,d:g:4242:rwx @/t");
    skerry("setfacl -m g:4242:rw,g::-,o::rw @/t/granted");
    skerry("setfacl -m u:4242:- @/t/denied");
    String warnings = warnings("get -r @/t");
    assertEquals(3, warnings.lines().filter(line -> line.contains("ACL")).count(), warnings);
    assertEquals(
        withinUmask(0757) + "\n" + withinUmask(0606) + "\n600",
        shell("stat -c %a t t/granted t/denied"));
    assertTrue(skerry("get -r @/t").contains("2 already present"));
    skerry("put -r --numeric-ids t @/u");
    String acls = skerry("getfacl -R @/u");
    assertFalse(acls.contains("mask") || acls.contains("default"), acls);
  }

  @Test
  void anUploadDropsTheAclEntriesOfUnknownAccounts() throws Exception {
    skerry("mkdir -m 750 @/t");
    skerry("setfacl -m u:admin:rwx,u:bob:rwx,g:4242:rwx,d:u:bob:rwx @/t");
    skerry("get -r --numeric-ids @/t");
    assertTrue(warnings("put -r t @/u").contains("group 4242 has no name"));
    String acl = skerry("getfacl @/u");
    assertTrue(acl.endsWith("user::rwx\ngroup::r-x\nother::---"), acl);
  }

  @Test
  void aclEntriesAreMappedByNameAndKeepTheDenialsOfDroppedOnes() throws Exception {
    skerry("--as admin group create daemon");
    try {
      skerry("touch @/f @/partial");
      skerry("chmod 600 @/f @/partial");
      skerry("setfacl -m g:daemon:rw @/f");
      skerry("setfacl -m g:daemon:rw,u:4242:r,o::rw @/partial");
      skerry("get @/f @/partial .");
      assertEquals("660\n" + withinUmask(0664), shell("stat -c %a f partial"));
      assertTrue(skerry("get @/f @/partial .").contains("2 already present"));
      skerry("put f @/g");
      assertTrue(skerry("getfacl @/g").contains("group::---\ngroup:daemon:rw-\nmask::rw-"));
      skerry("put partial @/h");
      assertFalse(skerry("getfacl @/h").contains("group:daemon:rw"));
    } finally {
      skerry("--as admin group delete -y daemon");
    }
  }

  @Test
  void theUmaskLimitsDownloadsOfOtherUsersFiles() throws Exception {
    skerry("mkdir -m 777 @/t");
    skerry("touch @/t/f");
    skerry("chmod 777 @/t/f");
    skerry("ln -s f @/t/link");
    skerry("get -r @/t own");
    skerry("--as bob get -r --numeric-ids @/t exact");
    assertEquals("777", shell("stat -c %a own own/f exact exact/f | uniq"));
    skerry("--as bob get -r @/t");
    assertEquals(withinUmask(0777), shell("stat -c %a t t/f | uniq"));
    assertTrue(skerry("--as bob get -r @/t").contains("2 already present"));
  }

  private void shareWithBob() {
    skerry("setfacl -m u:bob:rwx,o::-,d:u:alice:rwx,d:u:bob:rwx,d:g::-,d:o::- @");
  }

  private String warnings(String command) {
    CliRun.Result result = cli.run(List.of(command.replace("@", root).split(" ", -1)));
    assertEquals(0, result.exitCode(), result::toString);
    return result.err();
  }

  @Test
  void membersEditEachOthersCopiesUnderADefaultAcl() throws Exception {
    shareWithBob();
    shell(
        "umask 022; mkdir -p t/d; echo a >t/d/f; echo b >t/run; chmod u+x t/run; head -c 5M"
            + " /dev/zero >t/large");
    skerry("put -r t @");
    skerry("cp -r --reflink @/t @/u");
    String modes = "stat -c %U:%a @/t @/t/d @/t/d/f @/t/run @/t/large @/u/d/f";
    String expected = "alice:770\nalice:770\nalice:660\nalice:770\nalice:660\nalice:660";
    assertEquals(expected, skerry(modes));
    assertTrue(skerry("put -r t @").contains("3 already present"));
    String acls = skerry("getfacl @/t @/t/d/f");

    shell("echo edited >t/d/f; echo new >t/d/g; chmod -R a+rwX t");
    skerry("--as bob put -rf t @");
    skerry("--as bob put -r t @");
    assertEquals("edited", skerry("cat @/t/d/f"));
    skerry("put -rf t @");
    assertEquals(expected, skerry(modes));
    assertEquals(acls, skerry("getfacl @/t @/t/d/f"));
    assertEquals("bob:660", skerry("stat -c %U:%a @/t/d/g"));
  }

  @Test
  void copiesUnderADefaultAclKeepRestrictions() throws Exception {
    shareWithBob();
    shell("echo a >f");
    skerry("put f @");
    skerry("setfacl -m u:bob:- @/f");
    skerry("cp @/f @/denied");
    assertFails("Permission denied", "--as bob cat @/denied");
    assertFails("Permission denied", "--as bob put -f f @/denied");
    skerry("put f @/open");
    skerry("cp -f @/f @/open");
    assertFails("Permission denied", "--as bob cat @/open");
    skerry("chmod 600 @/open");
    skerry("cp @/open @/copied");
    assertEquals("600", skerry("stat -c %a @/copied"));
    skerry("put -f f @/open");
    assertEquals("600", skerry("stat -c %a @/open"));
    skerry("--as admin cp --owners @/open @/exact");
    assertEquals("600", skerry("stat -c %a @/exact"));
  }

  @Test
  void overwritingASharedFileLeavesItsOtherLinksAlone() throws Exception {
    shareWithBob();
    shell("echo old >f; echo new >g");
    skerry("put f @");
    skerry("ln @/f @/link");
    skerry("--as bob put -f g @/f");
    assertEquals("old\nnew", skerry("cat @/link @/f"));
    assertEquals("660", skerry("stat -c %a @/f"));
  }

  @Test
  void ownersAndSetuidNeedTheFlag() {
    skerry("touch @/f");
    skerry("chmod 4755 @/f");
    assertTrue(
        cli.run(List.of("--as", "admin", "cp", root + "/f", root + "/g")).err().contains("setuid"));
    skerry("--as admin cp --owners @/f @/h");
    assertEquals("admin:755\nalice:4755", skerry("stat -c %U:%a @/g @/h"));
  }

  @Test
  void pipesAreReadAndWrittenButNeverReplaced() throws Exception {
    shell("mkfifo pipe; ln -s pipe link");
    Process writer = start("echo payload >pipe");
    skerry("put link @/f");
    assertEquals(0, writer.waitFor());
    Process reader = start("cat pipe >out");
    skerry("get -f @/f link");
    assertEquals(0, reader.waitFor());
    assertEquals("payload", shell("test -p pipe; test -L link; cat out"));
    assertEquals("payload", skerry("get @/f -"));
  }

  @Test
  void ifVersionReplacesOnlyThatVersion() throws Exception {
    shell("echo one >one; echo two >two; chmod 640 one");
    skerry("put one @/f");
    skerry("ln @/f @/link");
    String first = skerry("stat -c %V @/f");
    skerry("put --dry-run --if-version " + first + " two @/f");
    String json = skerry("put --json --if-version " + first + " two @/f");
    String second = skerry("stat -c %V @/link");
    assertTrue(json.contains("\"versionId\":\"" + second + '"'), json);
    assertFails("current version is " + second, "put -f --if-version " + first + " one @/f");
    assertFails("No such file", "put --if-version " + second + " one @/absent");
    assertFails("not a regular file", "put --if-version " + second + " . @/f");
    assertEquals(2, cli.run(List.of("put", "--if-version", second, "one", "two", root)).exitCode());
    assertEquals("two", skerry("cat @/link"));
    assertEquals(
        skerry("put -q --if-version " + second + " one @/f") + ":640", skerry("stat -c %V:%a @/f"));
  }

  @Test
  void changeDuringAnUploadFailsIfVersionButNotForce() throws Exception {
    shell("echo one >one; mkfifo pipe");
    skerry("put one @/f");
    String id = skerry("stat -c %V @/f");
    uploadDuringChange(
        () -> assertFails("version conflict", "put --if-version " + id + " pipe @/f"));
    assertEquals("one", skerry("cat @/f"));
    uploadDuringChange(() -> skerry("put -f pipe @/f"));
    assertEquals("piped", skerry("cat @/link"));
  }

  private void uploadDuringChange(Runnable put) throws Exception {
    CompletableFuture<Void> upload = CompletableFuture.runAsync(put);
    // Opening the pipe blocks until the command has checked the target and starts to read.
    try (var pipe = Files.newOutputStream(home.resolve("pipe"))) {
      skerry("rm -f @/f @/link");
      skerry("put one @/f");
      skerry("ln @/f @/link");
      pipe.write("piped".getBytes(UTF_8));
    }
    upload.get();
  }

  @Test
  void operandsMeanWhatTheyMeanToCp() throws Exception {
    shell("mkdir -p real/sub out; ln -s real/sub link; echo meant >real/f; echo other >f");
    assertFails("No such file", "put -r  @/copy");
    assertFails("Not a directory", "put f/ @");
    assertFails("will not overwrite", "put -f link/../f f @");
    assertEquals("f", skerry("ls @"));
    skerry("cp @/f @/g");
    assertFails("Not a directory", "get @/? new");
    skerry("get @/? out");
    assertEquals("meant\nmeant", shell("cat out/f out/g"));
  }

  @Test
  void filtersApplyAndADryRunChangesNothing() throws Exception {
    shell("mkdir -p t/cache; touch t/a.key t/b.key t/cache/c t/keep");
    String command = "put -r --exclude *.key --exclude cache/ --include b.key t @";
    assertTrue(skerry(command + " --dry-run").contains("would copy 2 files, 1 directory"));
    assertEquals("", skerry("ls @"));
    skerry(command);
    assertEquals("b.key\nkeep", skerry("ls @/t"));
  }

  @Test
  void repeatingAFailedCommandCompletesTheSameCopy() throws Exception {
    shell("mkdir t; echo a >t/a; ln -s \"$(printf 'caf\\351')\" t/link");
    assertFails("not valid UTF-8", "put -r t @/new");
    assertEquals("a", skerry("ls @/new"));
    shell("ln -sf a t/link");
    skerry("put -r t @/new");
    skerry("put -r --resume t @/new");
    assertEquals("a\nlink", skerry("ls @/new"));
    skerry("put -r t @/new");
    assertEquals("a\nlink\nt", skerry("ls @/new"), "a finished copy is an ordinary directory");
  }

  @Test
  void equalSizeAndTimeDoNotHideDifferentData() throws Exception {
    shell("echo a >f; touch -d @5 f");
    skerry("put f @");
    shell("echo b >f; touch -d @5 f");
    assertFails("File exists", "put f @");
    skerry("put -n f @");
    assertEquals("a", skerry("cat @/f"));
  }

  @Test
  void aHardLinkNeverGetsTheDataOfAnotherFile() throws Exception {
    shell("mkdir x y z out; echo one >x/f; echo two >y/f; ln x/f z/g");
    skerry("put -r x y z @");
    cli.run(List.of("get", "-rf", root + "/x/.", root + "/y/.", root + "/z/.", "out"));
    assertEquals("one", shell("cat out/g"));
  }
}
