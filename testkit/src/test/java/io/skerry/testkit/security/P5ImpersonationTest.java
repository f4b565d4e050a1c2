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
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/// P5: an impersonating client has exactly the permissions of the impersonated user. It can
/// impersonate only the uids that an administrator currently allows.
@ExtendWith(SharedCluster.class)
@ResourceLock("bob-impersonation")
class P5ImpersonationTest {
  private static final int UNREGISTERED_UID = 47_110;

  /// Maximum time for a revocation to take effect (P5).
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Optional<Skerry> admin = Optional.empty();
  private Optional<Skerry> alice = Optional.empty();
  private Optional<Skerry> gateway = Optional.empty();
  private PosixUser posixAlice = new PosixUser(0, 0, List.of());
  private final PosixUser unregistered =
      new PosixUser(UNREGISTERED_UID, UNREGISTERED_UID, List.of(47_200));
  private final LocalCluster cluster;

  P5ImpersonationTest(LocalCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeEach
  void connect() throws Exception {
    admin = Optional.of(cluster.connect("admin"));
    alice = Optional.of(cluster.connect("alice"));
    gateway = Optional.of(cluster.connect("bob"));
    UserAccount account = alice.orElseThrow().cluster().whoAmI();
    posixAlice = new PosixUser(account.uid(), account.gid(), List.of());
    allow(
        new IdRange(account.uid(), account.uid()), new IdRange(UNREGISTERED_UID, UNREGISTERED_UID));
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
    // Each server reads its local replica of the root group, which may lag behind the leader.
    await().atMost(TIMEOUT).until(() -> canImpersonate() == allowed);
  }

  private boolean canImpersonate() throws SkerryException {
    try {
      as(posixAlice).stat("/demo");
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

  private static void assertRefused(ErrorCode expected, Callable<?> call) {
    SkerryException failure = assertThrows(SkerryException.class, call::call);
    assertEquals(expected, failure.errorCode(), failure.toString());
  }

  private static void write(FileSystem files, String path, int mode) throws Exception {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().withMode(mode))) {
      writer.write(new byte[] {1, 2, 3}, 0, 3);
    }
  }

  private Skerry cachingClient() {
    return Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(8 << 20));
  }

  /// Returns every kind of cacheable read for a directory that contains the file `f`.
  private static List<Callable<?>> cacheableReads(FileSystem files, String directory) {
    return List.of(
        () -> files.list(directory),
        () -> CachedFiles.of(files).lookup(directory + "/f"),
        () -> files.exists(directory + "/missing"),
        () -> files.attributes().list(directory + "/f"),
        () -> files.attributes().acl(directory + "/f"),
        () -> Contents.read(files, directory + "/f"));
  }

  private static void awaitCached(Skerry client, PosixUser user, String directory) {
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          long hits = client.metadataCache().hits();
          List<Callable<?>> reads = cacheableReads(client.files().impersonate(user), directory);
          for (Callable<?> read : reads) {
            read.call();
          }
          return client.metadataCache().hits() - hits == reads.size();
        });
  }

  @Test
  void cacheIsIsolatedByUidAndGroups() throws Exception {
    String directory = "/demo/acting-group";
    FileSystem root = admin.orElseThrow().files();
    root.createDirectory(directory, 0750);
    root.setOwner(directory, Optional.empty(), Optional.of("47200"));
    write(root, directory + "/f", 0644);
    try (Skerry client = cachingClient()) {
      FileSystem direct = client.files();
      PosixUser withoutGroup = new PosixUser(UNREGISTERED_UID, UNREGISTERED_UID, List.of());
      for (FileSystem other :
          List.of(direct, direct.impersonate(posixAlice), direct.impersonate(withoutGroup))) {
        awaitCached(client, unregistered, directory);
        assertEquals(Optional.empty(), CachedFiles.of(other).cachedStatus(directory + "/f"));
        cacheableReads(other, directory)
            .forEach(read -> assertRefused(ErrorCode.PERMISSION_DENIED, read));
        assertEquals(
            List.of(Optional.empty()),
            CachedFiles.of(other).prefetchFiles(List.of(directory + "/f")));
      }
      root.setMode(directory, 0700);
      cacheableReads(direct.impersonate(unregistered), directory)
          .forEach(read -> assertRefused(ErrorCode.PERMISSION_DENIED, read));
    }
  }

  @Test
  void revokingImpersonationInvalidatesCacheBeforeTtl() throws Exception {
    String directory = "/demo/acting-ended";
    alice.orElseThrow().files().createDirectory(directory, 0755);
    write(alice.orElseThrow().files(), directory + "/f", 0644);
    try {
      assertRevocationInvalidatesCache(directory);
    } catch (ConditionTimeoutException stalled) {
      // A stall delays one attempt, while waiting for the TTL would delay both.
      allow(
          new IdRange(posixAlice.uid(), posixAlice.uid()),
          new IdRange(UNREGISTERED_UID, UNREGISTERED_UID));
      assertRevocationInvalidatesCache(directory);
    }
  }

  private void assertRevocationInvalidatesCache(String directory) throws Exception {
    try (Skerry client = cachingClient()) {
      awaitCached(client, unregistered, directory);
      allow();
      FileSystem impersonated = client.files().impersonate(unregistered);
      await()
          .atMost(Duration.ofSeconds(12)) // below the 20 s cache entry TTL
          .untilAsserted(() ->
              assertRefused(
                  ErrorCode.NOT_PERMITTED,
                  () -> CachedFiles.of(impersonated).lookup(directory + "/f")));
    }
  }

  @Test
  void usesPermissionsAndOwnershipOfImpersonatedUser() throws Exception {
    write(alice.orElseThrow().files(), "/demo/acting-private", 0600);
    assertArrayEquals(new byte[] {1, 2, 3}, Contents.read(as(posixAlice), "/demo/acting-private"));
    assertRefused(ErrorCode.PERMISSION_DENIED, () -> as(unregistered).open("/demo/acting-private"));
    assertRefused(
        ErrorCode.PERMISSION_DENIED,
        () -> gateway.orElseThrow().files().open("/demo/acting-private"));

    write(as(posixAlice), "/demo/acting-made", 0640);
    FileStatus created = alice.orElseThrow().files().stat("/demo/acting-made");
    assertEquals("alice", created.owner());
    assertRefused(ErrorCode.PERMISSION_DENIED, () -> as(unregistered).open("/demo/acting-made"));
    assertRefused(
        ErrorCode.NOT_PERMITTED, () -> as(unregistered).setMode("/demo/acting-made", 0666));
    alice.orElseThrow().files().setMode("/demo/acting-made", 0644);
    assertArrayEquals(new byte[] {1, 2, 3}, Contents.read(as(unregistered), "/demo/acting-made"));
  }

  @Test
  void unregisteredUidsCanOwnFiles() throws Exception {
    alice.orElseThrow().files().createDirectory("/demo/acting-open", 0777);
    alice.orElseThrow().files().setMode("/demo/acting-open", 0777);
    write(as(unregistered), "/demo/acting-open/f", 0640);
    FileStatus created = as(unregistered).stat("/demo/acting-open/f");
    assertEquals(UNREGISTERED_UID, created.uid());
    assertEquals(UNREGISTERED_UID, created.gid());
    assertEquals(
        47_200,
        as(unregistered)
            .setOwner("/demo/acting-open/f", Optional.empty(), Optional.of("47200"))
            .gid());
  }

  @Test
  void claimedMembershipInClusterGroupIsIgnored() throws Exception {
    admin.orElseThrow().cluster().createGroup("acting-staff", 47_300);
    alice.orElseThrow().files().createDirectory("/demo/acting-staff", 0777);
    alice.orElseThrow().files().setMode("/demo/acting-staff", 0777);
    write(admin.orElseThrow().files(), "/demo/acting-staff/f", 0640);
    admin
        .orElseThrow()
        .files()
        .setOwner("/demo/acting-staff/f", Optional.empty(), Optional.of("acting-staff"));
    PosixUser claimant = new PosixUser(UNREGISTERED_UID, 47_300, List.of(47_300));
    assertRefused(ErrorCode.PERMISSION_DENIED, () -> as(claimant).open("/demo/acting-staff/f"));
    write(as(claimant), "/demo/acting-staff/g", 0644);
    assertEquals(65_534, as(claimant).stat("/demo/acting-staff/g").gid());
  }

  @Test
  void cannotImpersonateUnlistedUidsOrAdministrator() throws Exception {
    assertRefused(
        ErrorCode.NOT_PERMITTED,
        () -> as(new PosixUser(UNREGISTERED_UID + 1, UNREGISTERED_UID, List.of())).stat("/demo"));
    assertRefused(ErrorCode.NOT_PERMITTED, () -> as(new PosixUser(0, 0, List.of())).stat("/demo"));
    assertRefused(
        ErrorCode.NOT_PERMITTED,
        () -> alice.orElseThrow().files().impersonate(unregistered).stat("/demo"));
    FileSystem byAdmin = admin.orElseThrow().files().impersonate(unregistered);
    write(alice.orElseThrow().files(), "/demo/acting-admin", 0600);
    assertRefused(ErrorCode.PERMISSION_DENIED, () -> byAdmin.open("/demo/acting-admin"));
    assertRefused(
        ErrorCode.NOT_PERMITTED,
        () ->
            admin.orElseThrow().files().impersonate(new PosixUser(0, 0, List.of())).stat("/demo"));
  }

  @Test
  void revokedImpersonationIsDeniedAndAudited() throws Exception {
    assertTrue(as(posixAlice).stat("/demo").isDirectory());
    allow();
    Logger audit = (Logger) LoggerFactory.getLogger("audit");
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.list = new CopyOnWriteArrayList<>();
    events.start();
    audit.addAppender(events);
    try {
      assertRefused(ErrorCode.NOT_PERMITTED, () -> as(posixAlice).stat("/demo"));
    } finally {
      audit.detachAppender(events);
    }
    String logged = events.list.stream().map(ILoggingEvent::getKeyValuePairs).toList().toString();
    assertTrue(logged.contains("bob as uid " + posixAlice.uid()), logged);
  }

  @Test
  void clientsOwnCacheIsHiddenFromImpersonatedUser() throws Exception {
    alice.orElseThrow().files().createDirectory("/demo/acting-kept", 0700);
    write(alice.orElseThrow().files(), "/demo/acting-kept/f", 0600);
    ClientConfig config = cluster.config("alice", "a").withMetadataCacheBytes(16 << 20);
    admin
        .orElseThrow()
        .cluster()
        .setImpersonation("alice", List.of(new IdRange(UNREGISTERED_UID, UNREGISTERED_UID)));
    try (Skerry caching = Skerry.connect(config)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            caching.files().stat("/demo/acting-kept/f");
            return caching.metadataCache().hits() > 0;
          });
      FileSystem impersonated = caching.files().impersonate(unregistered);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsMatching(P5ImpersonationTest::isNotPermitted)
          .until(() -> impersonated.stat("/demo").isDirectory());
      assertRefused(ErrorCode.PERMISSION_DENIED, () -> impersonated.stat("/demo/acting-kept/f"));
      assertEquals(3, caching.files().stat("/demo/acting-kept/f").size());
    } finally {
      admin.orElseThrow().cluster().setImpersonation("alice", List.of());
    }
  }

  private static boolean isNotPermitted(Throwable e) {
    return e instanceof SkerryException refused && refused.errorCode() == ErrorCode.NOT_PERMITTED;
  }
}
