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

/// Acting for a user by delegation tokens: who has them needs nothing else.
final class DelegationIT {
  private static final URI CLUSTER = URI.create(TestCluster.WHOLE);
  private static final Path FILE = new Path("/demo/delegated");

  /// Within which a revoked right is gone everywhere.
  private static final Duration BOUND = Duration.ofSeconds(60);

  private static FileSystem open(Credentials credentials, Configuration configuration)
      throws IOException, InterruptedException {
    UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
    task.addCredentials(credentials);
    PrivilegedExceptionAction<FileSystem> action =
        () -> FileSystem.newInstance(CLUSTER, configuration);
    return task.doAs(action);
  }

  @Test
  void aTaskActsForItsUserUntilTheTokenIsCancelled() throws Exception {
    Credentials credentials = new Credentials();
    Configuration bare = new Configuration(false);
    bare.set("fs.skerry.config", "/nowhere/config.yaml");
    Token<?> token;
    try (FileSystem files = FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE))) {
      token = files.addDelegationTokens("yarn", credentials)[0];
      assertEquals(0, files.addDelegationTokens("yarn", credentials).length);
    }
    assertEquals("alice", token.decodeIdentifier().getUser().getUserName());
    assertFalse(token.toString().contains("ska1."), "secrets are in no log");
    assertTrue(token.isManaged());
    assertTrue(
        Instant.ofEpochMilli(token.renew(bare)).isAfter(Instant.now().plus(Duration.ofDays(6))));

    assertThrows(IOException.class, () -> open(new Credentials(), bare));
    try (FileSystem files = open(credentials, bare)) {
      files.create(FILE, true).close();
      assertEquals("alice", files.getFileStatus(FILE).getOwner());
      Token<?> handedOn = files.getDelegationToken("other");
      assertArrayEquals(token.getPassword(), handedOn.getPassword());
      handedOn.cancel(bare);
      token.renew(bare); // it still lives

      token.cancel(bare);
      token.cancel(bare);
      assertThrows(InvalidToken.class, () -> token.renew(bare));
      awaitRefusal(files);
    }
    assertThrows(IOException.class, () -> open(credentials, bare));
  }

  @Test
  void aServiceDoesNotHandItsRightsToThoseItActsFor() throws Exception {
    UserGroupInformation bob =
        UserGroupInformation.createProxyUser("bob", UserGroupInformation.getCurrentUser());
    try (FileSystem files = FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE))) {
      PrivilegedExceptionAction<Token<?>> asking = () -> files.getDelegationToken("yarn");
      assertThrows(AccessControlException.class, () -> bob.doAs(asking));
    }
  }

  @Test
  void aLongJobGoesOnWithTheNextToken() throws Exception {
    UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
    PrivilegedExceptionAction<FileSystem> opening =
        () -> FileSystem.newInstance(CLUSTER, new Configuration(false));
    try (FileSystem own = FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE))) {
      task.addToken(own.getDelegationToken("yarn"));
      try (FileSystem files = task.doAs(opening);
          FSDataOutputStream out = files.create(new Path("/demo/of-long-job"))) {
        Token<?> next = own.getDelegationToken("yarn");
        task.addToken(next);
        Instant deadline = Instant.now().plus(BOUND);
        while (!Arrays.equals(next.getPassword(), files.getDelegationToken("").getPassword())) {
          assertTrue(Instant.now().isBefore(deadline), "still the first token");
          Thread.sleep(100);
        }
        out.write(1);
      }
    }
  }

  private static void awaitRefusal(FileSystem files) throws Exception {
    Instant deadline = Instant.now().plus(BOUND);
    while (true) {
      try {
        files.getFileStatus(FILE);
      } catch (AccessControlException e) {
        return;
      }
      assertTrue(Instant.now().isBefore(deadline), "still served");
      Thread.sleep(100);
    }
  }
}
