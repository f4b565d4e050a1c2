package io.skerry.client.internal.read;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests fetching more extents of an open file, including as a non-owner, and detection of a
/// concurrent writer.
@Timeout(120)
final class ExtentRefreshTest {
  private static final String PATH = "/demo/file";
  private static final byte[] CONTENT = new byte[2_000_000];

  static {
    new Random(7).nextBytes(CONTENT);
  }

  private FakeCluster cluster;

  @SuppressWarnings("NullAway.Init")
  ExtentRefreshTest() {}

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private FileWriter create() throws SkerryException {
    return cluster.skerry().files().create(PATH, CreateOptions.defaults().overwriting());
  }

  private FileReader openAsNonOwner() throws SkerryException {
    try (FileWriter writer = create()) {
      writer.write(CONTENT);
    }
    cluster.files().simulateNonOwnerReads();
    return cluster.skerry().files().open(PATH);
  }

  @Test
  void concurrentFailuresRefreshLocationsOnce() throws Exception {
    try (FileWriter writer = create()) {
      writer.write(CONTENT);
    }
    // Only the first response lacks node addresses.
    cluster
        .files()
        .rewriteOpenReplies(
            reply -> cluster.files().opens().size() == 1 ? reply.clearNodes() : reply);

    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      assertArrayEquals(CONTENT, reader.stream().readAllBytes());
    }

    assertEquals(2, cluster.files().opens().size());
  }

  @Test
  void p5NonOwnerFetchesExtentsWithReadHandle() throws Exception {
    try (FileReader reader = openAsNonOwner()) {
      assertArrayEquals(CONTENT, reader.stream().readAllBytes());
    }

    List<OpenFileRequest> opens = cluster.files().opens();
    assertTrue(opens.size() > 3, "pages: " + opens.size());
    for (OpenFileRequest request : opens.subList(1, opens.size())) {
      assertFalse(request.getReadHandle().isEmpty());
      assertEquals(0, request.getFile().getNamesCount());
    }
  }

  @Test
  void p5ExpiredHandleFallsBackToPath() throws Exception {
    try (FileReader reader = openAsNonOwner()) {
      cluster.files().expireHandles();

      assertArrayEquals(CONTENT, reader.stream().readAllBytes());
    }

    List<OpenFileRequest> opens = cluster.files().opens();
    // Expected order: expired handle, inode ID alone, path, then the new handle.
    assertFalse(opens.get(1).getReadHandle().isEmpty());
    assertTrue(opens.get(2).getReadHandle().isEmpty());
    assertEquals(1, opens.get(3).getFile().getNamesCount());
    assertFalse(opens.get(opens.size() - 1).getReadHandle().isEmpty());
  }

  @Test
  void p3ConcurrentCommitCausesVersionConflict() throws Exception {
    FileWriter writer = create();
    writer.write(CONTENT, 0, 10);
    cluster.files().simulateConcurrentCommits();
    writer.sync();
    writer.write(CONTENT, 10, 10);

    SkerryException failure = assertThrows(SkerryException.class, writer::close);

    assertEquals(ErrorCode.VERSION_CONFLICT, failure.errorCode());
    assertEquals(1, cluster.files().commits().size());
  }
}
