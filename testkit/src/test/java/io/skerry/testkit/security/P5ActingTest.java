package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/// P5: who acts for others has their rights and no more, only for whom an administrator has said,
/// and only as long.
@ExtendWith(SharedCluster.class)
@ResourceLock("for whom bob acts")
class P5ActingTest {
  private static final int STRANGER = 47_110;

  /// A removed right is gone everywhere within the bound of P5.
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Optional<Skerry> admin = Optional.empty();
  private Optional<Skerry> alice = Optional.empty();
  private Optional<Skerry> gateway = Optional.empty();
  private PosixUser aliceHere = new PosixUser(0, 0, List.of());
  private final PosixUser stranger = new PosixUser(STRANGER, STRANGER, List.of(47_200));
  private final LocalCluster cluster;

  P5ActingTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void connect() throws Exception {
    admin = Optional.of(cluster.connect("admin"));
    alice = Optional.of(cluster.connect("alice"));
    gateway = Optional.of(cluster.connect("bob"));
    UserAccount account = alice.orElseThrow().cluster().whoAmI();
    aliceHere = new PosixUser(account.uid(), account.gid(), List.of());
    allow(new IdRange(account.uid(), account.uid()), new IdRange(STRANGER, STRANGER));
  }

  @AfterEach
  void disconnect() throws Exception {
    allow();
    for (Optional<Skerry> client : List.of(admin, alice, gateway)) {
      client.orElseThrow().close();
    }
  }

  private void allow(IdRange... ranges) throws SkerryException {
    UserAccount set = admin.orElseThrow().cluster().setImpersonation("bob", List.of(ranges));
    assertEquals(List.of(ranges), set.impersonationRanges());
    boolean allowed = ranges.length > 0;
    // Each server reads its own replica of group 0, which is a moment behind the leader's.
    await().atMost(TIMEOUT).until(() -> acts() == allowed);
  }

  private boolean acts() throws SkerryException {
    try {
      as(aliceHere).stat("/demo");
      return true;
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_PERMITTED) {
        return false;
      }
      throw e;
    }
  }

  private FileSystem as(PosixUser user) {
    return gateway.orElseThrow().files().impersonate(user);
  }

  private static void refused(ErrorCode expected, Callable<?> call) {
    SkerryException failure = assertThrows(SkerryException.class, call::call);
    assertEquals(expected, failure.errorCode(), failure.toString());
  }

  private static void write(FileSystem files, String path, int mode) throws Exception {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().withMode(mode))) {
      writer.write(new byte[] {1, 2, 3}, 0, 3);
    }
  }

  private Skerry remembering() {
    return Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(8 << 20));
  }

  /// Everything that a client may keep of a directory with the file f.
  private static List<Callable<?>> looks(FileSystem files, String directory) {
    return List.of(
        () -> files.list(directory),
        () -> CachedFiles.of(files).lookup(directory + "/f"),
        () -> files.exists(directory + "/missing"),
        () -> files.attributes().list(directory + "/f"),
        () -> files.attributes().acl(directory + "/f"),
        () -> Contents.read(files, directory + "/f"));
  }

  private static void awaitKept(Skerry client, PosixUser user, String directory) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              long hits = client.metadataCache().hits();
              List<Callable<?>> looks = looks(client.files().impersonate(user), directory);
              for (Callable<?> look : looks) {
                look.call();
              }
              return client.metadataCache().hits() - hits == looks.size();
            });
  }

  @Test
  void whatIsKeptForAnotherIsHisAloneWithTheseGroups() throws Exception {
    String directory = "/demo/acting-group";
    FileSystem root = admin.orElseThrow().files();
    root.createDirectory(directory, 0750);
    root.setOwner(directory, Optional.empty(), Optional.of("47200"));
    write(root, directory + "/f", 0644);
    try (Skerry client = remembering()) {
      FileSystem own = client.files();
      PosixUser withoutGroup = new PosixUser(STRANGER, STRANGER, List.of());
      for (FileSystem other :
          List.of(own, own.impersonate(aliceHere), own.impersonate(withoutGroup))) {
        awaitKept(client, stranger, directory);
        assertEquals(Optional.empty(), CachedFiles.of(other).cachedStatus(directory + "/f"));
        looks(other, directory).forEach(look -> refused(ErrorCode.PERMISSION_DENIED, look));
        refused(
            ErrorCode.PERMISSION_DENIED,
            () -> CachedFiles.of(other).prefetchFile(directory + "/f"));
      }
      root.setMode(directory, 0700);
      looks(own.impersonate(stranger), directory)
          .forEach(look -> refused(ErrorCode.PERMISSION_DENIED, look));
    }
  }

  @Test
  void whatIsKeptEndsWithTheRightToActAndNotByItsAge() throws Exception {
    String directory = "/demo/acting-ended";
    alice.orElseThrow().files().createDirectory(directory, 0755);
    write(alice.orElseThrow().files(), directory + "/f", 0644);
    try (Skerry client = remembering()) {
      awaitKept(client, stranger, directory);
      allow();
      FileSystem his = client.files().impersonate(stranger);
      await()
          .atMost(Duration.ofSeconds(12)) // an answer lives for 20
          .untilAsserted(
              () ->
                  refused(
                      ErrorCode.NOT_PERMITTED, () -> CachedFiles.of(his).lookup(directory + "/f")));
    }
  }

  @Test
  void itIsDoneWithTheRightsOfThatOneAndIsHisAfterwards() throws Exception {
    write(alice.orElseThrow().files(), "/demo/acting-private", 0600);
    assertArrayEquals(new byte[] {1, 2, 3}, Contents.read(as(aliceHere), "/demo/acting-private"));
    refused(ErrorCode.PERMISSION_DENIED, () -> as(stranger).open("/demo/acting-private"));
    refused(
        ErrorCode.PERMISSION_DENIED,
        () -> gateway.orElseThrow().files().open("/demo/acting-private"));

    write(as(aliceHere), "/demo/acting-made", 0640);
    FileStatus made = alice.orElseThrow().files().stat("/demo/acting-made");
    assertEquals("alice", made.owner());
    refused(ErrorCode.PERMISSION_DENIED, () -> as(stranger).open("/demo/acting-made"));
    refused(ErrorCode.NOT_PERMITTED, () -> as(stranger).setMode("/demo/acting-made", 0666));
    alice.orElseThrow().files().setMode("/demo/acting-made", 0644);
    assertArrayEquals(new byte[] {1, 2, 3}, Contents.read(as(stranger), "/demo/acting-made"));
  }

  @Test
  void numbersThatAreNobodysOwnFilesToo() throws Exception {
    alice.orElseThrow().files().createDirectory("/demo/acting-open", 0777);
    alice.orElseThrow().files().setMode("/demo/acting-open", 0777);
    write(as(stranger), "/demo/acting-open/f", 0640);
    FileStatus made = as(stranger).stat("/demo/acting-open/f");
    assertEquals(STRANGER, made.uid());
    assertEquals(STRANGER, made.gid());
    assertEquals(
        47_200,
        as(stranger).setOwner("/demo/acting-open/f", Optional.empty(), Optional.of("47200")).gid());
  }

  @Test
  void onlyTheClusterSaysWhoIsInItsGroups() throws Exception {
    admin.orElseThrow().cluster().createGroup("acting-staff", 47_300);
    alice.orElseThrow().files().createDirectory("/demo/acting-staff", 0777);
    alice.orElseThrow().files().setMode("/demo/acting-staff", 0777);
    write(admin.orElseThrow().files(), "/demo/acting-staff/f", 0640);
    admin
        .orElseThrow()
        .files()
        .setOwner("/demo/acting-staff/f", Optional.empty(), Optional.of("acting-staff"));
    PosixUser claims = new PosixUser(STRANGER, 47_300, List.of(47_300));
    refused(ErrorCode.PERMISSION_DENIED, () -> as(claims).open("/demo/acting-staff/f"));
    write(as(claims), "/demo/acting-staff/g", 0644);
    assertEquals(65_534, as(claims).stat("/demo/acting-staff/g").gid());
  }

  @Test
  void nobodyActsForOthersThanThoseNorForAnAdministrator() throws Exception {
    refused(
        ErrorCode.NOT_PERMITTED,
        () -> as(new PosixUser(STRANGER + 1, STRANGER, List.of())).stat("/demo"));
    refused(ErrorCode.NOT_PERMITTED, () -> as(new PosixUser(0, 0, List.of())).stat("/demo"));
    refused(
        ErrorCode.NOT_PERMITTED,
        () -> alice.orElseThrow().files().impersonate(stranger).stat("/demo"));
    FileSystem byAdmin = admin.orElseThrow().files().impersonate(stranger);
    write(alice.orElseThrow().files(), "/demo/acting-admin", 0600);
    refused(ErrorCode.PERMISSION_DENIED, () -> byAdmin.open("/demo/acting-admin"));
    refused(
        ErrorCode.NOT_PERMITTED,
        () ->
            admin.orElseThrow().files().impersonate(new PosixUser(0, 0, List.of())).stat("/demo"));
  }

  @Test
  void whatIsTakenAwayIsGoneAndRefusalsAreWrittenDown() throws Exception {
    assertTrue(as(aliceHere).stat("/demo").isDirectory());
    allow();
    Logger audit = (Logger) LoggerFactory.getLogger("audit");
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.list = new CopyOnWriteArrayList<>();
    events.start();
    audit.addAppender(events);
    try {
      refused(ErrorCode.NOT_PERMITTED, () -> as(aliceHere).stat("/demo"));
    } finally {
      audit.detachAppender(events);
    }
    String logged = events.list.stream().map(ILoggingEvent::getKeyValuePairs).toList().toString();
    assertTrue(logged.contains("bob for uid " + aliceHere.uid()), logged);
  }

  @Test
  void whatIsKeptForTheClientsOwnUserIsNotToldToAnother() throws Exception {
    alice.orElseThrow().files().createDirectory("/demo/acting-kept", 0700);
    write(alice.orElseThrow().files(), "/demo/acting-kept/f", 0600);
    ClientConfig config = cluster.config("alice", "a").withMetadataCacheBytes(16 << 20);
    admin
        .orElseThrow()
        .cluster()
        .setImpersonation("alice", List.of(new IdRange(STRANGER, STRANGER)));
    try (Skerry keeping = Skerry.connect(config)) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> {
                keeping.files().stat("/demo/acting-kept/f");
                return keeping.metadataCache().hits() > 0;
              });
      FileSystem others = keeping.files().impersonate(stranger);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsMatching(P5ActingTest::notYet)
          .until(() -> others.stat("/demo").isDirectory());
      refused(ErrorCode.PERMISSION_DENIED, () -> others.stat("/demo/acting-kept/f"));
      assertEquals(3, keeping.files().stat("/demo/acting-kept/f").size());
    } finally {
      admin.orElseThrow().cluster().setImpersonation("alice", List.of());
    }
  }

  private static boolean notYet(Throwable e) {
    return e instanceof SkerryException refused && refused.errorCode() == ErrorCode.NOT_PERMITTED;
  }
}
