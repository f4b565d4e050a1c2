package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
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
    PrivilegedExceptionAction<FileSystem> action =
        () -> FileSystem.newInstance(CLUSTER, configuration);
    return task.doAs(action);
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

  @Test
  void proxyUserCannotObtainServiceToken() throws Exception {
    UserGroupInformation bob =
        UserGroupInformation.createProxyUser("bob", UserGroupInformation.getCurrentUser());
    try (FileSystem files =
        FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI))) {
      PrivilegedExceptionAction<Token<?>> requestToken = () -> files.getDelegationToken("yarn");
      assertThrows(AccessControlException.class, () -> bob.doAs(requestToken));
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
