package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.IdRange;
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

/// One mount for several users of this machine: each has his own rights in it. Needs root, to be
/// several users.
@ExtendWith(SharedCluster.class)
@ResourceLock("for whom bob acts")
@Tag("e2e")
@Requires({Feature.FUSE, Feature.ROOT})
class MountForOthersTest {
  /// A number that no user of the cluster has.
  private static final int STRANGER = 47_110;

  private static final int GROUP = 47_200;
  private static final int NOBODY = 65_534;
  private static final long SECONDS = 60;

  @TempDir private Path directory = Path.of("");

  private final LocalCluster cluster;
  private final List<MountProcess> mounts = new ArrayList<>();
  private Optional<Skerry> admin = Optional.empty();
  private Optional<Skerry> alice = Optional.empty();
  private int alicesNumber;
  private String remote = "";

  MountForOthersTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void connect(TestInfo test) throws Exception {
    Prerequisites.programs("setpriv");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    admin = Optional.of(cluster.connect("admin"));
    alice = Optional.of(cluster.connect("alice"));
    alicesNumber = alice.get().cluster().whoAmI().uid();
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

  private void allow(IdRange... ranges) throws Exception {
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

  /// What a shell of some user prints; "-" and what it says last if it fails.
  private static String run(Path dir, int uid, String groups, String script) throws Exception {
    return ended(start(dir, uid, groups, script), script);
  }

  private static String ended(Process process, String script) throws Exception {
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(SECONDS, TimeUnit.SECONDS), "hangs: " + script);
    return (process.exitValue() == 0 ? "" : "-") + said.strip();
  }

  private static void refused(String reason, String said) {
    assertTrue(said.startsWith("-") && said.endsWith(reason), said);
  }

  @Test
  void eachHasHisOwnRightsAndRootHasNone() throws Exception {
    allow(
        new IdRange(alicesNumber, alicesNumber),
        new IdRange(STRANGER, STRANGER),
        new IdRange(NOBODY, NOBODY));
    Path dir = mount("bob");
    String write = "umask 077; echo hers > private; echo all > common; chmod 666 common";
    assertEquals("", run(dir, alicesNumber, "", write));
    FileStatus made = alice.orElseThrow().files().stat(remote + "/private");
    assertEquals("alice", made.owner());

    refused("Permission denied", run(dir, STRANGER, "", "cat private"));
    assertEquals("hers", run(dir, alicesNumber, "", "cat private"));
    assertEquals("all", run(dir, STRANGER, "", "cat common && echo his >> common"));
    assertEquals("all\nhis", run(dir, alicesNumber, "", "cat common"));
    refused("Operation not permitted", run(dir, STRANGER, "", "chmod 600 common"));
    String own = run(dir, STRANGER, "", "echo x > own; stat -c '%u %g' own");
    assertEquals(STRANGER + " " + STRANGER, own);
    assertEquals("no", run(dir, STRANGER, "", "test -r private || echo no"));

    refused("Permission denied", run(dir, 0, "", "cat private"));
    assertEquals(NOBODY + "", run(dir, 0, "", "echo x > roots; stat -c %u roots"));
    refused("Operation not permitted", run(dir, 0, "", "chown 0 common"));
  }

  /// The kernel would let him, if it kept names here as it does for a single user (ADR 0030).
  @Test
  void nobodyFollowsAnotherThroughAClosedDirectory() throws Exception {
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
            .formatted(STRANGER);

    Path dir = mount("admin");
    assertEquals("0", MountScene.python(dir, script));
    assertEquals("open", MountScene.shell(dir, "ls closed"));
    assertEquals(0, MountRequests.count(dir, "READDIRPLUS"), "nor those of listings");
  }

  /// Who reads a file that somebody else writes does not take the writing over.
  @Test
  void aReaderDoesNotStandInTheWayOfTheWriter() throws Exception {
    allow(new IdRange(alicesNumber, alicesNumber), new IdRange(STRANGER, STRANGER));
    Path dir = mount("bob");
    assertEquals("", run(dir, alicesNumber, "", "umask 022; echo 0 > log"));
    Process writer = start(dir, alicesNumber, "", "cat >> log");
    try (Writer to = writer.outputWriter()) {
      for (String line : List.of("1", "2")) {
        to.write(line + "\n");
        to.flush();
        await() // the writer's own see it before it is committed
            .atMost(Duration.ofSeconds(SECONDS))
            .until(() -> run(dir, alicesNumber, "", "cat log").endsWith(line));
        assertTrue(run(dir, STRANGER, "", "cat log").endsWith(line));
        refused("Operation not permitted", run(dir, STRANGER, "", "chmod 666 log"));
      }
    }
    assertEquals("", ended(writer, "cat"));
    assertEquals("0\n1\n2", run(dir, STRANGER, "", "cat log"));
  }

  @Test
  void supplementaryGroupsOfTheProcessCount() throws Exception {
    allow(new IdRange(STRANGER, STRANGER + 1));
    Path dir = mount("bob");
    String write = "umask 027; echo ours > shared; chgrp " + GROUP + " shared";
    assertEquals("", run(dir, STRANGER, GROUP + ",47300", write));
    assertEquals("ours", run(dir, STRANGER + 1, "47300," + GROUP, "cat shared"));
    refused("Permission denied", run(dir, STRANGER + 1, "47300", "cat shared"));
    for (String lineEnd : List.of("\\r", "\\n")) {
      String posing = "printf '" + lineEnd + "Groups: " + GROUP + "' > /proc/self/comm";
      refused("Permission denied", run(dir, STRANGER + 1, "", posing + " && read x < shared"));
    }
    refused("Operation not permitted", run(dir, STRANGER, "", "chgrp 47300 shared"));
  }

  @Test
  void whoMayNotBeActedForIsKeptOutAndSoIsEverybodyOnceTheRightIsTakenAway() throws Exception {
    allow(new IdRange(STRANGER, STRANGER));
    assertEquals("", run(mount("bob"), STRANGER, "", "echo x > own"));
    refused("Operation not permitted", run(directory, STRANGER + 1, "", "ls of-bob/"));
    allow();
    await() // every server learns of it within a moment
        .atMost(Duration.ofSeconds(SECONDS))
        .untilAsserted(
            () ->
                refused("Operation not permitted", run(directory, STRANGER, "", "cat of-bob/own")));
  }

  @Test
  void whatOneWasToldTheKernelShowsToNoOther() throws Exception {
    allow(new IdRange(STRANGER, STRANGER));
    String dir = mount("bob").toString();
    Process looking =
        start(
            directory,
            STRANGER,
            "",
            "for i in $(seq 60); do test -d " + dir + " || exit; sleep 0.05; done");
    while (looking.isAlive()) {
      refused("Operation not permitted", run(directory, STRANGER + 1, "", "stat -c %s " + dir));
    }
    assertEquals("", ended(looking, "looking"));
  }

  @Test
  void nobodyReadsOnByTheRightOfWhoHasOpenedItAfterHim() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, alicesNumber, "", "truncate -s 1M f && chmod 644 f"));
    // Past the kernel's pages, which are there for all who have it open.
    String reading =
        "exec 3<f; touch opened; for i in $(seq 500); do"
            + " dd iflag=direct count=1 status=none of=/dev/null <&3 || exit; sleep 0.1; done";
    Process stranger = start(dir, STRANGER, "", reading);
    await().atMost(Duration.ofSeconds(SECONDS)).until(() -> Files.exists(dir.resolve("opened")));
    assertEquals("", run(dir, alicesNumber, "", "exec 3<f; chmod 600 f"));
    refused("Permission denied", ended(stranger, reading));
  }

  @Test
  void aDescriptorStaysWithItsFileWhoeverElseOpensIt() throws Exception {
    Path dir = mount("admin");
    String changing = "echo > f; chmod 644 f; exec 3<f; echo; read go; chmod 640 /dev/fd/3";
    Process owner = start(dir, alicesNumber, "", changing);
    assertEquals('\n', owner.getInputStream().read());
    assertEquals("", run(dir, 0, "", "exec 3<>f"));
    alice.orElseThrow().files().rename(remote + "/f", remote + "/moved", false);
    owner.getOutputStream().close();
    assertEquals("", ended(owner, changing));
    assertEquals(0640, alice.orElseThrow().files().stat(remote + "/moved").mode());
  }

  @Test
  void nobodyLeadsAChangeOfRootsToAnotherFile() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, 0, "", "umask 077; echo > victim; echo > f; ln -s victim link"));
    // As lchmod does it.
    String changing =
        """
        python3 -uc "if True:
          import contextlib, os
          file = '/proc/self/fd/%d' % os.open('f', os.O_PATH | os.O_NOFOLLOW)
          print()
          for i in range(200):
            with contextlib.suppress(OSError): os.chmod(file, 0o666)"
        """;
    Process root = start(dir, 0, "", changing);
    assertEquals('\n', root.getInputStream().read());
    while (root.isAlive()) {
      alice.orElseThrow().files().exchange(remote + "/f", remote + "/link");
    }

    assertEquals("", ended(root, changing));
    assertEquals(0600, alice.orElseThrow().files().stat(remote + "/victim").mode());
  }

  @Test
  void whoWritesTakesSetIdBitsAwayThoughRootHasOpenedItAfterHim() throws Exception {
    Path dir = mount("admin");
    for (String change : List.of("echo x >&3", "perl -e 'truncate STDOUT, 1' >&3")) {
      assertEquals("", run(dir, 0, "", "echo program > f; chmod 4777 f"));
      Process stranger = start(dir, STRANGER, "", "exec 3<>f; echo; read go; " + change);
      assertEquals('\n', stranger.getInputStream().read());
      assertEquals("", run(dir, 0, "", "exec 3<>f"));

      stranger.getOutputStream().close();
      assertEquals("", ended(stranger, change));
      assertEquals(0777, alice.orElseThrow().files().stat(remote + "/f").mode(), change);
    }
  }

  @Test
  void onlyWhoMayRunAProgramDoes() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, alicesNumber, "", "cp /bin/true . && chmod 744 true && ./true"));
    assertEquals("", run(dir, 0, "", "./true"));
    refused("Permission denied", run(dir, STRANGER, "", "./true"));
  }

  @Test
  void anAdministratorsMountLeavesItsPowerToRootAlone() throws Exception {
    Path dir = mount("admin");
    assertEquals("", run(dir, alicesNumber, "", "umask 077; echo hers > private"));
    assertEquals("hers", run(dir, 0, "", "cat private; chown " + STRANGER + " private"));
    assertEquals("hers", run(dir, STRANGER, "", "cat private"));
    refused("Permission denied", run(dir, alicesNumber, "", "cat private"));
    refused("Operation not permitted", run(dir, STRANGER, "", "chown 0 private"));
  }

  @Test
  void devicesKeepTheirNumbersAndAreNotOpened() throws Exception {
    Path dir = mount("admin");
    String make = "mknod null c 1 3 && mknod disk b 259 70000 && stat -c '%A %t %T' null disk";
    assertEquals("crw------- 1 3\nbrw------- 103 11170", run(dir, 0, "", "umask 077; " + make));
    assertEquals(259L << 32 | 70_000, alice.orElseThrow().files().stat(remote + "/disk").device());
    refused("Permission denied", run(dir, 0, "", "cat null"));
  }

  @Test
  void withoutTheRightOthersAreNotLetIn() throws Exception {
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
                    Files.createDirectory(directory.resolve("folder")).toString()));
    assertEquals(1, result.exitCode());
    assertEquals(1, result.errorLines().size(), result.err());
    assertTrue(result.err().contains("skerry user impersonate alice"), result.err());
  }
}
