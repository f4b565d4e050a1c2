package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.RawBlockRead;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: everything derived from a retired MAC secret is refused, and open files are unaffected.
@Tag("e2e")
@Tag("long")
class P5MacRotationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final byte[] SMALL = Contents.of(1, 200_000);
  private static final int CLIENT_MEMORY = 4 << 20;

  /// Exceeds the client's memory, so that a writer has only receipts for its first chunks.
  private static final byte[] LARGE = Contents.of(2, 2 * CLIENT_MEMORY);

  private static LocalCluster cluster;
  private static Skerry admin;
  private static Skerry alice;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster =
        LocalCluster.start(
            new ClusterSpec(3, 3, 1, "256m").withSetting("openFileLease", "6s"), directory);
    admin = cluster.connect("admin");
    alice =
        Skerry.connect(cluster.config("alice", "a").withoutCaches().withMemoryBytes(CLIENT_MEMORY));
    Contents.writeToAll(alice.files(), "/demo/raw", SMALL);
  }

  @AfterAll
  static void stop() {
    alice.close();
    admin.close();
    cluster.close();
  }

  @Test
  void oldCredentialsAreRefusedDespiteFailoverAndStoppedServers() throws IOException {
    RawBlockRead read = capability();

    String join = admin.cluster().createJoinToken(Role.USER, "bob", "", "", HOUR);
    String access = admin.cluster().createAccessToken("alice", "", HOUR).text();
    cluster.stop("s3");

    assertEquals(2, keys().rotateMac(HOUR).oldTokens());
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> keys().rotateMac(HOUR));
    NewAccessToken later = admin.cluster().createAccessToken("alice", "", HOUR);
    String leader = cluster.awaitLeader(0);
    cluster.stop(leader);
    await().atMost(TIMEOUT).until(() -> keys().mac().retiresAt().isPresent());
    TokenLogin.login(access, TIMEOUT);
    retire(/* force= */ true);
    cluster.restart(leader);
    cluster.restart("s3");
    cluster.awaitStorageNodesUp(3);

    awaitRefused(read);

    assertFails(ErrorCode.TOKEN_REFUSED, () -> TokenLogin.login(access, TIMEOUT));
    assertFails(ErrorCode.TOKEN_REFUSED, () -> JoinClient.join(join, List.of(), TIMEOUT));
    TokenLogin.login(later.text(), TIMEOUT);
    Contents.writeToAll(alice.files(), "/demo/after", SMALL);
    assertArrayEquals(SMALL, Contents.read(alice.files(), "/demo/raw"));
  }

  @Test
  void handlesAndProofsOfOpenFilesAreRenewed() throws IOException {
    FileSystem files = alice.files();
    try (FileReader unlinked = files.openWithLease(foreignFile("unlinked"));
        FileReader replacedBefore = files.openWithLease(foreignFile("before"));
        FileReader replacedAfter = files.openWithLease(foreignFile("later"));
        FileEditor editor =
            files.edit(foreignFile("edited"), CreateOptions.defaults().updating())) {
      String readerPath = unlinked.inodePath();
      String closedEditorPath;
      try (FileEditor closed = files.edit("/demo/unlinked", CreateOptions.defaults().updating())) {
        closedEditorPath = closed.inodePath();
      }
      admin.files().delete("/demo/unlinked");
      Contents.overwrite(admin.files(), "/demo/before", new byte[1]);

      rotate(/* force= */ false);
      Contents.overwrite(admin.files(), "/demo/later", new byte[1]);

      for (FileReader reader : List.of(unlinked, replacedBefore, replacedAfter)) {
        assertArrayEquals(SMALL, reader.stream().readAllBytes());
      }
      assertArrayEquals(SMALL, Contents.read(files, readerPath));
      assertEquals(5, files.truncate(closedEditorPath, 5).size());
      editor.truncate(7);
    }
    assertEquals(7, files.stat("/demo/edited").size());
  }

  @Test
  void uncommittedDataSurvivesTwoForcedRetirements() throws IOException {
    try (FileReader reader = alice.files().openWithLease(foreignFile("read"));
        FileWriter writer = alice.files().create("/demo/large", CreateOptions.defaults())) {
      writer.write(LARGE, 0, LARGE.length - SMALL.length);
      for (int i = 0; i < 2; i++) {
        rotate(/* force= */ true);
      }
      writer.write(LARGE, LARGE.length - SMALL.length, SMALL.length);
      writer.sync();
      assertArrayEquals(SMALL, reader.stream().readAllBytes());
    }
    assertArrayEquals(LARGE, Contents.read(alice.files(), "/demo/large"));
  }

  /// Creates a file that alice does not own, because an owner needs no handle.
  private static String foreignFile(String name) throws IOException {
    String path = "/demo/" + name;
    Contents.write(admin.files(), path, SMALL);
    admin.files().setMode(path, 0666);
    return path;
  }

  private static RawBlockRead capability() throws IOException {
    RawBlockRead read = RawBlockRead.open(cluster.config("alice", "a"), cluster, "raw");
    read.awaitServed();
    return read;
  }

  /// Waits until every storage node refuses the capability because of its secret.
  private static void awaitRefused(RawBlockRead read) {
    for (MemberMac member : read.opened().getGrants(0).getMembersList()) {
      OpenFileReply.Builder opened = read.opened().toBuilder();
      opened.getGrantsBuilder(0).setMembers(0, member);
      RawBlockRead fromMember = new RawBlockRead(read.config(), opened.build());
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(300))
          .untilAsserted(() -> {
            String reason = assertThrows(StatusRuntimeException.class, fromMember::read).toString();
            assertTrue(reason.contains("was retired"), reason);
          });
    }
  }

  private static void rotate(boolean force) throws IOException {
    RawBlockRead read = capability();
    keys().rotateMac(HOUR);
    retire(force);
    awaitRefused(read);
  }

  private static Keys keys() {
    return admin.cluster().keys();
  }

  private static void retire(boolean force) throws IOException {
    keys().retireMac(force);
    await().atMost(TIMEOUT).until(() -> !keys().mac().rotating());
  }

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }
}
