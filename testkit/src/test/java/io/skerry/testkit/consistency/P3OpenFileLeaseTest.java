package io.skerry.testkit.consistency;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Prerequisites;
import io.skerry.testkit.mount.MountProcess;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// P3: an open file keeps its version through overwrite, unlink, garbage collection and leader
/// failover.
@Tag("e2e")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class P3OpenFileLeaseTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LEASE_MILLIS = 5_000;

  /// One chunk, large enough that storage nodes store it as a separate file and free it in one
  /// piece.
  private static final int LENGTH = 12_000_000;

  private static final Pattern STORED_BYTES =
      Pattern.compile("(?m)^skerry_storage_stored_bytes (\\S+)$");

  private final Path directory;
  private final LocalCluster cluster;

  P3OpenFileLeaseTest(@TempDir Path directory) {
    ClusterSpec spec = ClusterSpec.standard().withSetting("openFileLease", LEASE_MILLIS + "ms");
    this.directory = directory;
    this.cluster = LocalCluster.start(spec, directory.resolve("cluster"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void openFilesAreRetainedAndOthersAreCollected() throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry other = cluster.connect("alice")) {
      FileSystem files = alice.files();
      for (String name : new String[] {"replaced", "removed", "edited", "nobody's"}) {
        Contents.write(files, "/demo/" + name, Contents.of(name.length(), LENGTH));
      }
      awaitLargeChunks(cluster, 4);
      try (FileReader replaced = other.files().open("/demo/replaced");
          FileReader removed = other.files().open("/demo/removed");
          FileEditor edited =
              other.files().edit("/demo/edited", CreateOptions.defaults().updating())) {
        Contents.overwrite(files, "/demo/replaced", Contents.of(1, 10));
        files.delete("/demo/removed");
        files.delete("/demo/edited");
        files.delete("/demo/nobody's");
        awaitLargeChunks(cluster, 3); // only the file that is not open is collected

        cluster.kill(cluster.awaitLeader(1));
        assertOriginalData(replaced, "replaced");
        assertOriginalData(removed, "removed");
        byte[] appended = Contents.of(2, 1_000);
        edited.write(LENGTH, appended, 0, appended.length);
        edited.sync();
        byte[] readBack = new byte[LENGTH + 1_000];
        readFully(edited, readBack);
        assertArrayEquals(Contents.of(6, LENGTH), Arrays.copyOf(readBack, LENGTH));
        assertEquals(LENGTH + 1_000, edited.size());
        SkerryException notFound =
            assertThrows(SkerryException.class, () -> files.stat("/demo/edited"));
        assertEquals(ErrorCode.NOT_FOUND, notFound.errorCode());
        assertOriginalData(replaced, "replaced");
      }
      awaitLargeChunks(cluster, 0);
      assertRejectedUploadIsCollected(cluster, files);
    }
  }

  private static void assertRejectedUploadIsCollected(LocalCluster cluster, FileSystem files)
      throws IOException {
    FileWriter late =
        files.create(
            "/demo/replaced", CreateOptions.defaults().creatingOnCommit().waitingForAllReplicas());
    late.write(Contents.of(3, LENGTH));
    assertEquals(
        ErrorCode.ALREADY_EXISTS, assertThrows(SkerryException.class, late::close).errorCode());
    awaitLargeChunks(cluster, 0);
  }

  @Test
  @Order(2)
  void mountRetainsOnlyTheVersionItReads() throws IOException {
    Prerequisites.fuse();
    try (MountProcess mount =
            MountProcess.start(
                cluster, "alice", "/demo", directory.resolve("mount"), directory.resolve("home"));
        RandomAccessFile file = new RandomAccessFile(mount.dir() + "/database", "rw")) {
      for (int version = 0; version < 2; version++) {
        file.seek(0);
        file.write(Contents.of(version, LENGTH));
        file.getFD().sync();
        Files.newInputStream(mount.dir().resolve("database")).close();
      }
      awaitLargeChunks(cluster, 1);
    }
  }

  private static void assertOriginalData(FileReader reader, String name) throws IOException {
    byte[] content = new byte[LENGTH];
    int done = 0;
    while (done < LENGTH) {
      done += reader.read(done, content, done, LENGTH - done);
    }
    assertArrayEquals(Contents.of(name.length(), LENGTH), content, name);
  }

  private static void readFully(FileEditor editor, byte[] bytes) throws IOException {
    int done = 0;
    while (done < bytes.length) {
      done += editor.read(done, bytes, done, bytes.length - done);
    }
  }

  /// Waits until every storage node stores the expected number of large chunks.
  private static void awaitLargeChunks(LocalCluster cluster, long expected) {
    for (String node : List.of("s1", "s2", "s3")) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertEquals(expected, Math.round(storedBytes(cluster, node) / LENGTH), node));
    }
  }

  private static double storedBytes(LocalCluster cluster, String node)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI metrics = URI.create("http://" + cluster.statusAddress(node) + "/metrics");
      HttpRequest request = HttpRequest.newBuilder(metrics).timeout(TIMEOUT).build();
      String page = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
      Matcher line = STORED_BYTES.matcher(page);
      assertTrue(line.find(), page);
      return Double.parseDouble(line.group(1));
    }
  }
}
