package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.IdRange;
import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.SecretManager.InvalidToken;
import org.apache.hadoop.security.token.Token;
import org.junit.jupiter.api.Test;

/// Tests that a delegation token alone is enough to authenticate as a user.
final class DelegationIT {
  private static final URI CLUSTER = URI.create(TestCluster.CLUSTER_URI);
  private static final Path FILE = new Path("/demo/delegated");

  /// Maximum time for a revocation or a token change to take effect.
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static FileSystem open(Credentials credentials, Configuration configuration)
      throws IOException, InterruptedException {
    UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
    task.addCredentials(credentials);
    return open(task, configuration);
  }

  private static FileSystem open(UserGroupInformation user, Configuration configuration)
      throws IOException, InterruptedException {
    PrivilegedExceptionAction<FileSystem> action =
        () -> FileSystem.newInstance(CLUSTER, configuration);
    return user.doAs(action);
  }

  @Test
  void tokenAuthenticatesTaskUntilCancelled() throws Exception {
    Credentials credentials = new Credentials();
    Configuration bare = new Configuration(false);
    bare.set("fs.skerry.config", "/nowhere/config.yaml");
    Token<?> token;
    try (FileSystem files =
        FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI))) {
      token = files.addDelegationTokens("yarn", credentials)[0];
      assertEquals(0, files.addDelegationTokens("yarn", credentials).length);
    }
    assertEquals("alice", token.decodeIdentifier().getUser().getUserName());
    assertFalse(token.toString().contains("ska1."), "toString must not expose the secret");
    assertTrue(token.isManaged());
    assertTrue(
        Instant.ofEpochMilli(token.renew(bare)).isAfter(Instant.now().plus(Duration.ofDays(6))));

    assertThrows(IOException.class, () -> open(new Credentials(), bare));
    try (FileSystem files = open(credentials, bare)) {
      files.create(FILE, true).close();
      assertEquals("alice", files.getFileStatus(FILE).getOwner());
      Token<?> forwarded = files.getDelegationToken("other");
      assertArrayEquals(token.getPassword(), forwarded.getPassword());
      forwarded.cancel(bare);
      token.renew(bare); // the original is still valid

      token.cancel(bare);
      token.cancel(bare);
      assertThrows(InvalidToken.class, () -> token.renew(bare));
      awaitAccessDenied(files);
    }
    assertThrows(IOException.class, () -> open(credentials, bare));
  }

  /// The service is alice, who owns the namespace.
  @Test
  void proxyUserHasItsOwnPermissionsOrIsRefused() throws Exception {
    Configuration settings = TestCluster.configuration(TestCluster.CLUSTER_URI);
    Path shared = new Path("/demo/proxied");
    Path secret = new Path(shared, "secret");
    UserGroupInformation bob = proxy("bob");
    try (FileSystem service = FileSystem.newInstance(settings);
        FileSystem files = open(bob, settings)) {
      FileSystem.mkdirs(service, shared, new FsPermission((short) 0777));
      FileSystem.create(service, secret, new FsPermission((short) 0600)).close();
      assertThrows(AccessControlException.class, () -> files.getFileStatus(secret), "no grant");
      assertThrows(AccessControlException.class, () -> open(proxy("nobody-here"), settings));

      allowAliceToImpersonateBob(settings);
      files.create(new Path(shared, "own")).close();
      assertEquals("bob", files.getFileStatus(new Path(shared, "own")).getOwner());
      assertEquals("bob", files.getHomeDirectory().getName());
      assertConfined(files, secret);

      PrivilegedExceptionAction<?> read = () -> service.open(secret);
      assertThrows(AccessControlException.class, () -> bob.doAs(read));
      PrivilegedExceptionAction<?> requestToken = () -> service.getDelegationToken("yarn");
      assertThrows(AccessControlException.class, () -> bob.doAs(requestToken));
      PrivilegedExceptionAction<?> readInContext =
          () -> FileContext.getFileContext(settings).open(secret);
      assertThrows(AccessControlException.class, () -> bob.doAs(readInContext));

      bob.addToken(service.getDelegationToken("yarn"));
      try (FileSystem withServiceToken = open(bob, settings)) {
        assertConfined(withServiceToken, secret);
      }
    }
  }

  private static void assertConfined(FileSystem files, Path secret) {
    assertThrows(AccessControlException.class, () -> files.open(secret));
    assertThrows(AccessControlException.class, () -> files.access(secret, FsAction.READ));
    assertThrows(AccessControlException.class, () -> files.createSnapshot(new Path("/demo"), "s"));
    assertThrows(
        AccessControlException.class, () -> files.setQuota(secret.getParent(), 9, 1 << 20));
    assertThrows(AccessControlException.class, () -> files.setQuota(new Path("/demo"), -1, -1));
    assertThrows(AccessControlException.class, () -> files.getDelegationToken("yarn"));
  }

  private static UserGroupInformation proxy(String name) throws IOException {
    return UserGroupInformation.createProxyUser(name, UserGroupInformation.getCurrentUser());
  }

  private static void allowAliceToImpersonateBob(Configuration settings) throws IOException {
    Configuration asAdmin = new Configuration(settings);
    asAdmin.set("fs.skerry.identity", "admin");
    try (Skerry admin = Skerry.connect(new Settings(CLUSTER, asAdmin).clientConfig())) {
      int uid =
          admin.cluster().users().stream()
              .filter(it -> it.name().equals("bob"))
              .findFirst()
              .orElseThrow()
              .uid();
      admin.cluster().setImpersonation("alice", List.of(new IdRange(uid, uid)));
    }
  }

  @Test
  void runningJobPicksUpNewToken() throws Exception {
    UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
    PrivilegedExceptionAction<FileSystem> openFileSystem =
        () -> FileSystem.newInstance(CLUSTER, new Configuration(false));
    try (FileSystem submitter =
        FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI))) {
      task.addToken(submitter.getDelegationToken("yarn"));
      try (FileSystem files = task.doAs(openFileSystem);
          FSDataOutputStream out = files.create(new Path("/demo/of-long-job"))) {
        Token<?> next = submitter.getDelegationToken("yarn");
        task.addToken(next);
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!Arrays.equals(next.getPassword(), files.getDelegationToken("").getPassword())) {
          assertTrue(Instant.now().isBefore(deadline), "the new token was not picked up");
          Thread.sleep(100);
        }
        out.write(1);
      }
    }
  }

  private static void awaitAccessDenied(FileSystem files) throws Exception {
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (true) {
      try {
        files.getFileStatus(FILE);
      } catch (AccessControlException e) {
        return;
      }
      assertTrue(Instant.now().isBefore(deadline), "the cancelled token is still accepted");
      Thread.sleep(100);
    }
  }
}
