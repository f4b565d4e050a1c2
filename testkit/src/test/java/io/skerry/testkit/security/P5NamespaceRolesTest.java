package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: a namespace role limits a user's access even if the file modes allow everything.
@ExtendWith(SharedCluster.class)
class P5NamespaceRolesTest {
  private static final Duration REVOCATION_BOUND = Duration.ofSeconds(60);
  private static final byte[] CONTENT = Contents.of(1, 100_000);
  private static final int WRITE = 2;

  private final LocalCluster cluster;
  private final Skerry admin;
  private final Skerry alice;
  private final Skerry bob;

  P5NamespaceRolesTest(LocalCluster cluster) {
    this.cluster = cluster;
    admin = cluster.connect("admin");
    alice = cluster.connect("alice");
    bob = cluster.connect("bob");
  }

  @AfterEach
  void close() {
    List.of(admin, alice, bob).forEach(Skerry::close);
  }

  /// Creates a namespace owned by alice and returns the path of a file in it owned by bob.
  private String createNamespaceWithFile(String namespace) throws IOException {
    admin
        .cluster()
        .createNamespace(TestNamespaces.plain(namespace).withOwner("alice").withMode(0777));
    String file = "/" + namespace + "/file";
    Contents.write(bob.files(), file, CONTENT);
    return file;
  }

  private static void assertRefused(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  private static void assertDenied(Executable call) {
    assertRefused(ErrorCode.PERMISSION_DENIED, call);
  }

  @Test
  void readerRoleDeniesWritesEvenToOpenFiles() throws IOException {
    String file = createNamespaceWithFile("roles-read");
    FileSystem files = bob.files();
    FileWriter open = files.create(file, CreateOptions.defaults().appending());
    open.write(CONTENT);

    alice.cluster().grantRole("roles-read", "everybody", NamespaceRole.READER);

    assertDenied(open::close);
    assertDenied(() -> files.access(file, WRITE));
    assertEquals(
        file
            + ": Permission denied: the writer role in /roles-read is required, but bob has the"
            + " role reader; the namespace's owner, alice, can run: skerry share add"
            + " /roles-read/file user:bob --write",
        assertThrows(SkerryException.class, () -> files.delete(file)).getMessage());
    assertDenied(() -> files.setMode(file, 0600));
    assertDenied(() -> files.truncate(file, 0));
    assertDenied(() -> files.rename(file, file + "2", /* replace= */ false));
    assertDenied(() -> Contents.write(files, file + "3", new byte[1]));
    assertArrayEquals(CONTENT, Contents.read(files, file));

    alice.cluster().grantRole("roles-read", "group:bob", NamespaceRole.WRITER);
    files.delete(file);
  }

  @Test
  void userWithoutRoleCannotReadEvenFromCache() throws IOException {
    String file = createNamespaceWithFile("roles-none");
    try (Skerry caching =
        Skerry.connect(cluster.config("bob", "a").withMetadataCacheBytes(1 << 20))) {
      await()
          .atMost(REVOCATION_BOUND)
          .until(() ->
              CachedFiles.of(caching.files()).statWithLease(file).untilNanos() - System.nanoTime()
                  > 0);

      alice.cluster().grantRole("roles-none", "everybody", NamespaceRole.NONE);

      assertDenied(() -> bob.files().stat(file));
      assertDenied(() -> bob.files().stat(file + "-that-is-not-there"));
      assertDenied(() -> bob.files().list("/roles-none").iterator().hasNext());
      assertDenied(() -> Contents.read(bob.files(), file));
      await()
          .atMost(REVOCATION_BOUND)
          .untilAsserted(() -> assertDenied(() -> caching.files().stat(file)));
    }
    UserAccount account = bob.cluster().whoAmI();
    PosixUser asBob = new PosixUser(account.uid(), account.uid(), List.of());
    assertDenied(() -> admin.files().impersonate(asBob).stat(file));
    List<String> seen = new ArrayList<>();
    bob.files().list("/").forEach(root -> seen.add(root.name()));
    assertTrue(seen.contains("demo") && !seen.contains("roles-none"), seen::toString);
    assertArrayEquals(CONTENT, Contents.read(alice.files(), file));
    assertArrayEquals(CONTENT, Contents.read(admin.files(), file));

    alice.cluster().grantRole("roles-none", "user:bob", NamespaceRole.READER);
    assertArrayEquals(CONTENT, Contents.read(bob.files(), file));
  }

  @Test
  void groupRoleFollowsMembership(@TempDir Path home) throws IOException {
    String file = createNamespaceWithFile("roles-crew");
    int gid = admin.cluster().createGroup("crew", 0).gid();
    UserAccount member = admin.cluster().createUser("hand", 0, List.of());
    alice.cluster().grantRole("roles-crew", "group:crew", NamespaceRole.READER);
    alice.cluster().grantRole("roles-crew", "everybody", NamespaceRole.NONE);
    CliRun cli = CliRun.of(cluster, home, List.of("admin"));
    String token = admin.cluster().createAccessToken("hand", "", Duration.ofHours(1)).text();
    ClientConfig config = ClientConfig.ofToken(TokenLogin.login(token, REVOCATION_BOUND));
    // Simulates a mount that serves a process which still has the gid.
    FileSystem impersonated =
        admin.files().impersonate(new PosixUser(member.uid(), gid, List.of(gid)));
    try (Skerry caching = Skerry.connect(config.withMetadataCacheBytes(1 << 20))) {
      assertDenied(() -> caching.files().stat(file));

      assertEquals("hand is in crew", cli.succeed("user", "groups", "hand", "crew").strip());

      await()
          .atMost(REVOCATION_BOUND)
          .ignoreException(SkerryException.class)
          .until(() ->
              CachedFiles.of(caching.files()).statWithLease(file).untilNanos() - System.nanoTime()
                  > 0);
      assertArrayEquals(CONTENT, Contents.read(impersonated, file));

      cli.succeed("user", "groups", "hand", "none");

      await()
          .atMost(REVOCATION_BOUND)
          .untilAsserted(() -> assertDenied(() -> caching.files().stat(file)));
      assertDenied(() -> impersonated.stat(file));
      assertRefused(
          ErrorCode.ROLE_REFUSED, () -> alice.cluster().setUserGroups("hand", List.of("crew")));
    }
  }

  @Test
  void onlyOwnersGrantRolesAndModesStillApply() throws IOException {
    String name = "roles-own";
    String file = createNamespaceWithFile(name);
    ClusterAdmin bobAdmin = bob.cluster();
    assertDenied(() -> bobAdmin.grantRole(name, "user:bob", NamespaceRole.OWNER));
    alice.cluster().grantRole(name, "user:bob", NamespaceRole.OWNER);

    assertRefused(
        ErrorCode.NOT_FOUND, () -> bobAdmin.grantRole(name, "user:nobody", NamespaceRole.READER));
    for (String grantee : List.of("user:alice", "bob", "user:", "everybody")) {
      assertRefused(
          ErrorCode.INVALID_ARGUMENT, () -> bobAdmin.grantRole(name, grantee, NamespaceRole.OWNER));
    }
    assertEquals(
        Map.of("user:alice", NamespaceRole.OWNER, "everybody", NamespaceRole.WRITER),
        bobAdmin.grantRole(name, "user:bob", NamespaceRole.NONE).roles());
    bob.files().setMode(file, 0600);
    assertDenied(() -> Contents.read(alice.files(), file));
  }
}
