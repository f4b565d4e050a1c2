package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.UserAccount;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Prerequisites;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Tests that an `allow_other` mount enforces each local user's own permissions. Requires root to
/// switch user IDs.
@ExtendWith(SharedCluster.class)
@ResourceLock("bob-impersonation")
@Tag("e2e")
@Requires({Feature.FUSE, Feature.ROOT})
class MultiUserMountTest {
  /// A uid without a cluster account.
  private static final int OTHER_UID = 47_110;

  private static final int GID = 47_200;
  private static final int NOBODY_UID = 65_534;
  private static final long TIMEOUT_SECONDS = 60;

  @TempDir private Path directory = Path.of("");

  private final LocalCluster cluster;
  private final List<MountProcess> mounts = new ArrayList<>();
  private Optional<Skerry> admin = Optional.empty();
  private Optional<Skerry> alice = Optional.empty();
  private int aliceUid;
  private String remote = "";

  MultiUserMountTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void connect(TestInfo test) throws Exception {
    Prerequisites.programs("setpriv");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    admin = Optional.of(cluster.connect("admin"));
    alice = Optional.of(cluster.connect("alice"));
    aliceUid = alice.get().cluster().whoAmI().uid();
    // This machine has no account named alice, so her number must be a chosen one.
    admin.get().cluster().setUid("alice", aliceUid);
    remote = "/demo/others-" + test.getTestMethod().orElseThrow().getName();
    alice.get().files().createDirectory(remote, 0777);
    alice.get().files().setMode(remote, 0777);
  }

  @AfterEach
  void unmount() throws Exception {
    mounts.forEach(MountProcess::close);
    if (admin.isPresent()) {
      admin.get().cluster().setImpersonation("bob", List.of());
      admin.get().close();
    }
    alice.ifPresent(Skerry::close);
  }

  private void allowImpersonation(IdRange... ranges) throws Exception {
    admin.orElseThrow().cluster().setImpersonation("bob", List.of(ranges));
  }

  private Path mount(String user) throws IOException {
    Path home = Files.createDirectories(directory.resolve("home-" + user));
    MountProcess mount =
        MountProcess.start(
            CliRun.of(cluster, home, List.of(user)),
            directory.resolve("of-" + user),
            "-o",
            "allow_other",
            remote);
    mounts.add(mount);
    return mount.dir();
  }

  private static Process start(Path dir, int uid, String groups, String script) throws IOException {
    List<String> command =
        List.of(
            "setpriv",
            "--reuid=" + uid,
            "--regid=" + uid,
            groups.isEmpty() ? "--clear-groups" : "--groups=" + groups,
            "sh",
            "-c",
            "cd " + dir + " && " + script);
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /// Runs a shell script as `uid` and returns its output, prefixed with `-` if it fails.
  private static String run(Path dir, int uid, String groups, String script) throws Exception {
    return awaitOutput(start(dir, uid, groups, script), script);
  }

  private static String awaitOutput(Process process, String script) throws Exception {
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS), "timed out: " + script);
    return (process.exitValue() == 0 ? "" : "-") + output.strip();
  }

  private static void assertFails(String reason, String output) {
    assertTrue(output.startsWith("-") && output.endsWith(reason), output);
  }

  @Test
  void permissionsArePerUserAndRootIsSquashed() throws Exception {
    allowImpersonation(
        new IdRange(aliceUid, aliceUid),
        new IdRange(OTHER_UID, OTHER_UID),
        new IdRange(NOBODY_UID, NOBODY_UID));
    Path dir = mount("bob");
    String write = "umask 077; echo hers > private; echo all > common; chmod 666 common";
    assertEquals("", run(dir, aliceUid, "", write));
    FileStatus status = alice.orElseThrow().files().stat(remote + "/private");
    assertEquals("alice", status.owner());

    assertFails("Permission denied", run(dir, OTHER_UID, "", "cat private"));
    assertEquals("hers", run(dir, aliceUid, "", "cat private"));
    assertEquals("all", run(dir, OTHER_UID, "", "cat common && echo more >> common"));
    assertEquals("all\nmore", run(dir, aliceUid, "", "cat common"));
    assertFails("Operation not permitted", run(dir, OTHER_UID, "", "chmod 600 common"));

    assertHooksArePerUser(dir);

    String ownership = run(dir, OTHER_UID, "", "echo x > own; stat -c '%u %g' own");
    assertEquals(OTHER_UID + " " + OTHER_UID, ownership);
    assertEquals("no", run(dir, OTHER_UID, "", "test -r private || echo no"));
    assertFifosHavePermissions(dir);

    assertFails("Permission denied", run(dir, 0, "", "cat private"));
    assertEquals(NOBODY_UID + "", run(dir, 0, "", "echo x > roots; stat -c %u roots"));
    assertFails("Operation not permitted", run(dir, 0, "", "chown 0 common"));
  }

  /// This namespace keeps no versions.
  private void assertHooksArePerUser(Path dir) throws Exception {
    String hooks = "umask 0; mkdir -p .git/hooks; cd .git/hooks; echo 1 >a; echo 2 >b; cat a b";
    assertEquals("1\n2", run(dir, aliceUid, "", hooks));
    assertFails("Permission denied", run(dir, OTHER_UID, "", "cat .git/hooks/a"));
    assertEquals("3", run(dir, OTHER_UID, "", "cd .git/hooks; echo 3 >>b; echo 3 >c; cat c"));
    assertFails("Permission denied", run(dir, aliceUid, "", "cat .git/hooks/b"));
    assertEquals("1", run(dir, aliceUid, "", "cat .git/hooks/a && rm -r .git"));
  }

  private void assertFifosHavePermissions(Path dir) throws Exception {
    assertEquals("", run(dir, OTHER_UID, "", "mkdir -m 777 pipes"));
    assertEquals(
        "",
        run(
            dir,
            aliceUid,
            "",
            "cd pipes; mkfifo -m 600 own; mkfifo -m 666 all; mkfifo -m 0 closed; true <>own; rm"
                + " closed"));
    assertFails("Permission denied", run(dir, NOBODY_UID, "", "ls pipes; true <>pipes/own"));
    assertEquals("", run(dir, NOBODY_UID, "", "true <>pipes/all"));
    assertEquals("", run(dir, OTHER_UID, "", "rm -rf pipes"));
  }

  /// Every Linux system has the user and the group `daemon`.
  @Test
  void matchesAccountsByNameAndNotByAnAutomaticNumber() throws Exception {
    ClusterAdmin accounts = admin.orElseThrow().cluster();
    UserAccount daemon = accounts.createUser("daemon", 0, List.of());
    int local = Integer.parseInt(run(directory, 0, "", "id -u daemon"));
    Path dir = mount("admin");

    assertEquals("daemon", run(dir, local, "", "umask 077; echo own > own; stat -c %U own"));
    assertEquals(daemon.uid(), alice.orElseThrow().files().stat(remote + "/own").uid());
    assertFails("Permission denied", run(dir, daemon.uid(), "", "cat own"));
    String give = "touch given acl; chown daemon:daemon given; setfacl -m u:daemon:r acl";
    assertEquals("daemon:daemon", run(dir, 0, "", give + "; stat -c %U:%G given"));
    FileStatus given = alice.orElseThrow().files().stat(remote + "/given");
    assertEquals(List.of(daemon.uid(), daemon.gid()), List.of(given.uid(), given.gid()));
    assertEquals("user:daemon:r--", run(dir, 0, "", "getfacl acl | grep daemon"));
    assertTrue(
        alice
            .orElseThrow()
            .files()
            .attributes()
            .acl(remote + "/acl")
            .toString()
            .contains("daemon"));

    accounts.revokeUser("daemon");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> run(dir, local, "", "cat own").startsWith("-"));
    accounts.deleteUser("daemon");
  }

  /// Kernel dentry caching, as used by single-user mounts, would bypass this check (ADR 0030).
  @Test
  void lookupByAnotherUserDoesNotBypassSearchPermission() throws Exception {
    String script =
        """
        os.mkdir('closed', 0o700)
        os.mkdir('closed/open', 0o755)
        followed = 0
        for _ in range(500):
          os.stat('closed/open')
          os.seteuid(%d)
          followed += call('open', b'closed/open', os.O_PATH) != 'EACCES'
          os.seteuid(0)
        print(followed)
        """
            .formatted(OTHER_UID);

    Path dir = mount("admin");
    assertEquals("0", MountFixture.python(dir, script));
    assertEquals("open", MountFixture.shell(dir, "ls closed"));
    assertEquals(
        0, MountRequests.count(dir, "READDIRPLUS"), "listings must not populate the dentry cache");
  }

  /// A reader's credentials must not be used for another user's buffered writes.
  @Test
  void readerDoesNotDisruptWriter() throws Exception {
    allowImpersonation(new IdRange(aliceUid, aliceUid), new IdRange(OTHER_UID, OTHER_UID));
    Path dir = mount("bob");
    assertEquals("", run(dir, aliceUid, "", "umask 022; echo 0 > log"));
    Process writer = start(dir, aliceUid, "", "cat >> log");
    try (Writer stdin = writer.outputWriter()) {
      for (String line : List.of("1", "2")) {
        stdin.write(line + "\n");
        stdin.flush();
        await() // the writing user sees uncommitted data
            .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
            .until(() -> run(dir, aliceUid, "", "cat log").endsWith(line));
        assertTrue(run(dir, OTHER_UID, "", "cat log").endsWith(line));
        assertFails("Operation not permitted", run(dir, OTHER_UID, "", "chmod 666 log"));
      }
    }
    assertEquals("", awaitOutput(writer, "cat"));
    assertEquals("0\n1\n2", run(dir, OTHER_UID, "", "cat log"));
  }

  @Test
  void honorsSupplementaryGroups() throws Exception {
    allowImpersonation(new IdRange(OTHER_UID, OTHER_UID + 1));
    Path dir = mount("bob");
    String write = "umask 027; echo ours > shared; chgrp " + GID + " shared";
    assertEquals("", run(dir, OTHER_UID, GID + ",47300", write));
    assertEquals("ours", run(dir, OTHER_UID + 1, "47300," + GID, "cat shared"));
    assertFails("Permission denied", run(dir, OTHER_UID + 1, "47300", "cat shared"));
    for (String lineEnd : List.of("\\r", "\\n")) {
      String spoofGroups = "printf '" + lineEnd + "Groups: " + GID + "' > /proc/self/comm";
      assertFails(
          "Permission denied", run(dir, OTHER_UID + 1, "", spoofGroups + " && read x < shared"));
    }
    assertFails("Operation not permitted", run(dir, OTHER_UID, "", "chgrp 47300 shared"));
  }

  @Test
  void rejectsUsersWithoutCurrentImpersonationGrant() throws Exception {
    allowImpersonation(new IdRange(OTHER_UID, OTHER_UID));
    assertEquals("", run(mount("bob"), OTHER_UID, "", "echo x > own"));
    assertFails("Operation not permitted", run(directory, OTHER_UID + 1, "", "ls of-bob/"));
    allowImpersonation();
    await() // the revocation propagates asynchronously
        .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
        .untilAsserted(() ->
            assertFails(
                "Operation not permitted", run(directory, OTHER_UID, "", "cat of-bob/own")));
  }

  @Test
  void cachedAttributesDoNotLeakBetweenUsers() throws Exception {
    allowImpersonation(new IdRange(OTHER_UID, OTHER_UID));
    String dir = mount("bob").toString();
    Process poller =
        start(
            directory,
            OTHER_UID,
            "",
            "for i in $(seq 60); do test -d " + dir + " || exit; sleep 0.05; done");
    while (poller.isAlive()) {
      assertFails(
          "Operation not permitted", run(directory, OTHER_UID + 1, "", "stat -c %s " + dir));
    }
    assertEquals("", awaitOutput(poller, "looking"));
  }

  @Test
  void readerDoesNotInheritLaterOpenersPermissions() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, aliceUid, "", "truncate -s 1M f && chmod 644 f"));
    // Direct I/O bypasses the page cache, which all open handles share.
    String script =
        "exec 3<f; touch opened; for i in $(seq 500); do"
            + " dd iflag=direct count=1 status=none of=/dev/null <&3 || exit; sleep 0.1; done";
    Process otherUser = start(dir, OTHER_UID, "", script);
    await()
        .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
        .until(() -> Files.exists(dir.resolve("opened")));
    assertEquals("", run(dir, aliceUid, "", "exec 3<f; chmod 600 f"));
    assertFails("Permission denied", awaitOutput(otherUser, script));
  }

  @Test
  void descriptorFollowsInodeAfterAnotherUserOpensIt() throws Exception {
    Path dir = mount("admin");
    String script = "echo > f; chmod 644 f; exec 3<f; echo; read go; chmod 640 /dev/fd/3";
    Process owner = start(dir, aliceUid, "", script);
    assertEquals('\n', owner.getInputStream().read());
    assertEquals("", run(dir, 0, "", "exec 3<>f"));
    alice.orElseThrow().files().rename(remote + "/f", remote + "/moved", false);
    owner.getOutputStream().close();
    assertEquals("", awaitOutput(owner, script));
    assertEquals(0640, alice.orElseThrow().files().stat(remote + "/moved").mode());
  }

  @Test
  void symlinkSwapCannotRedirectChmodByRoot() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, 0, "", "umask 077; echo > victim; echo > f; ln -s victim link"));
    // Uses the same system calls as `lchmod`.
    String script =
        """
        python3 -uc "if True:
          import contextlib, os
          file = '/proc/self/fd/%d' % os.open('f', os.O_PATH | os.O_NOFOLLOW)
          print()
          for i in range(200):
            with contextlib.suppress(OSError): os.chmod(file, 0o666)"
        """;
    Process root = start(dir, 0, "", script);
    assertEquals('\n', root.getInputStream().read());
    while (root.isAlive()) {
      alice.orElseThrow().files().exchange(remote + "/f", remote + "/link");
    }

    assertEquals("", awaitOutput(root, script));
    assertEquals(0600, alice.orElseThrow().files().stat(remote + "/victim").mode());
  }

  @Test
  void writeClearsSetIdBitsDespiteLaterOpenByRoot() throws Exception {
    Path dir = mount("admin");
    for (String change : List.of("echo x >&3", "perl -e 'truncate STDOUT, 1' >&3")) {
      assertEquals("", run(dir, 0, "", "echo program > f; chmod 4777 f"));
      Process otherUser = start(dir, OTHER_UID, "", "exec 3<>f; echo; read go; " + change);
      assertEquals('\n', otherUser.getInputStream().read());
      assertEquals("", run(dir, 0, "", "exec 3<>f"));

      otherUser.getOutputStream().close();
      assertEquals("", awaitOutput(otherUser, change));
      assertEquals(0777, alice.orElseThrow().files().stat(remote + "/f").mode(), change);
    }
  }

  @Test
  void enforcesExecutePermission() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, aliceUid, "", "cp /bin/true . && chmod 744 true && ./true"));
    assertEquals("", run(dir, 0, "", "./true"));
    assertFails("Permission denied", run(dir, OTHER_UID, "", "./true"));
  }

  @Test
  void adminMountGrantsPrivilegesOnlyToRoot() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, aliceUid, "", "umask 077; echo hers > private"));
    assertEquals("hers", run(dir, 0, "", "cat private; chown " + OTHER_UID + " private"));
    assertEquals("hers", run(dir, OTHER_UID, "", "cat private"));
    assertFails("Permission denied", run(dir, aliceUid, "", "cat private"));
    assertFails("Operation not permitted", run(dir, OTHER_UID, "", "chown 0 private"));
  }

  @Test
  void deviceNodesAreStoredButCannotBeOpened() throws Exception {
    Path dir = mount("admin");
    String script = "mknod null c 1 3 && mknod disk b 259 70000 && stat -c '%A %t %T' null disk";
    assertEquals("crw------- 1 3\nbrw------- 103 11170", run(dir, 0, "", "umask 077; " + script));
    assertEquals(259L << 32 | 70_000, alice.orElseThrow().files().stat(remote + "/disk").device());
    assertFails("Permission denied", run(dir, 0, "", "cat null"));
  }

  @Test
  void allowOtherRequiresImpersonationGrant() throws Exception {
    Path home = Files.createDirectories(directory.resolve("home"));
    CliRun.Result result =
        CliRun.of(cluster, home, List.of("alice"))
            .run(
                List.of(
                    "mount",
                    "--foreground",
                    "-o",
                    "allow_other",
                    remote,
                    Files.createDirectory(directory.resolve("mount")).toString()));
    assertEquals(1, result.exitCode());
    assertEquals(1, result.errorLines().size(), result.err());
    assertTrue(result.err().contains("skerry user impersonate alice"), result.err());
  }

  @Test
  void largeIdsOwnAndAccessFiles() throws Exception {
    String script =
        """
        echo secret >f; chmod 640 f; chown 1000000000:4294967294 f
        setpriv --reuid=4294967294 --regid=2147483648 --groups=4294967294 cp f g
        stat -c %u:%g f g
        """;
    assertEquals(
        "1000000000:4294967294\n4294967294:2147483648", MountFixture.shell(mount("admin"), script));
  }

  @Test
  void servesAsUpperLayerOfOverlay() throws Exception {
    String script =
        """
        set -e; m=%s; umask 022
        mkdir -p low/dir/sub low/tree merged $m/up $m/work
        for f in edited moved removed dir/sub/old tree/leaf; do echo low >low/$f; done
        ln -s edited low/link; chown 7:8 low/edited; touch -d @5 low/moved
        chown 7:8 low/moved; chmod 6755 low/moved
        layers=lowerdir=$PWD/low,upperdir=$m/up,workdir=$m/work,userxattr
        mount -t overlay none -o $layers merged; trap 'umount merged' EXIT
        (cd merged; echo up >>edited; mv moved renamed; ln renamed second; rm removed
         chown -h 9 link; rm -r dir; mkdir dir; echo new >dir/new; mv tree grove)
        umount merged; mount -t overlay none -o $layers merged
        find merged -mindepth 1 -printf '%%P:%%y ' | xargs -n 1 | sort | xargs
        cat merged/edited; stat -c %%u:%%g merged/edited merged/link
        stat -c '%%Y %%h %%a %%u' merged/renamed
        find $m/up -type c -printf '%%P\\n' | sort | xargs
        """
            .formatted(mount("admin"));
    assertEquals(
        """
        dir/new:f dir:d edited:f grove/leaf:f grove:d link:l renamed:f second:f
        low
        up
        7:8
        9:0
        5 2 6755 7
        moved removed tree\
        """,
        MountFixture.shell(directory, "export LC_ALL=C; " + script));
  }
}
