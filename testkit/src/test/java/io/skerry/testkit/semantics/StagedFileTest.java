package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ChangeFeed;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// A staged file appears complete or not at all, and can be resumed.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class StagedFileTest {
  private static final EntryAttributes MODE = EntryAttributes.ofMode(0640);

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  @Test
  void concurrentUploadsArePublishedWhole(LocalCluster cluster) throws Exception {
    String path = "/demo/staged-feed/f";
    var attributes =
        new EntryAttributes(
            0400,
            Optional.empty(),
            Optional.of(Instant.EPOCH),
            Optional.empty(),
            Optional.empty(),
            Map.of("user.a", new byte[1]),
            List.of(),
            List.of(),
            /* inherit= */ false,
            /* mirrored= */ false);
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      files.createDirectory("/demo/staged-feed", 0755);
      try (ChangeFeed feed = files.watch("/demo/staged-feed");
          StagedFile first = files.stage(path, "t", false);
          StagedFile second = files.stage(path, "t", false)) {
        first.write(Contents.of(1, 30), 0, 30);
        first.checkpoint();
        second.write(Contents.of(2, 20), 0, 20);
        assertFails(ErrorCode.NOT_FOUND, () -> files.stat(path));
        assertEquals(Instant.EPOCH, first.publish(attributes, false).mtime());
        assertArrayEquals(Contents.of(1, 30), Contents.read(files, path));
        assertFails(ErrorCode.ALREADY_EXISTS, () -> second.publish(MODE, false));
        assertEquals(0640, second.publish(MODE, true).mode());
        assertArrayEquals(Contents.of(2, 20), Contents.read(files, path));
        assertEquals(
            List.of("CREATED 30", "REMOVED 0", "CREATED 20"),
            feed.next(Duration.ofSeconds(30)).stream()
                .map(event -> event.kind() + " " + event.subject().size())
                .toList());
      }
    }
  }

  @Test
  void resumesFromAnAutomaticCheckpointAndFencesTheWriter(LocalCluster cluster) throws Exception {
    String path = "/demo/staged-resume";
    byte[] content = Contents.of(3, 66 << 20);
    try (Skerry stalled = cluster.connect("alice");
        Skerry alice = cluster.connect("alice");
        StagedFile first = stalled.files().stage(path, "t", true)) {
      first.write(content, 0, content.length);
      try (StagedFile second = alice.files().stage(path, "t", true)) {
        int done = (int) second.position();
        assertTrue(done >= 32 << 20, "resumed at " + done);
        assertFails(ErrorCode.VERSION_CONFLICT, first::checkpoint);
        first.discard();
        second.write(content, done, content.length - done);
        second.checkpoint();
        second.write(content, 0, 5);
      }
      try (StagedFile third = alice.files().stage(path, "t", true)) {
        third.publish(MODE, false);
      }
      assertArrayEquals(content, Contents.read(alice.files(), path));
      alice.files().deleteTreePermanently(path);
    }
  }

  @Test
  void preservesAndSharesThousandsOfHoles(LocalCluster cluster) throws Exception {
    String path = "/demo/staged-sparse";
    int runs = 4_500;
    byte[] data = Contents.of(4, runs * 256);
    try (Skerry alice = cluster.connect("alice");
        StagedFile sparse = alice.files().stage(path, "", false);
        StagedFile copy = alice.files().stage(path + "-copy", "", false)) {
      for (int i = 0; i < runs; i++) {
        sparse.write(data, i * 256, 256);
        sparse.skip(744);
      }
      FileStatus source = sparse.publish(MODE, false);
      assertEquals(runs * 744L, source.holeBytes());
      copy.skip(1_000);
      copy.append(path, source.version(), 0, source.size());
      copy.write(data, 0, 7);
      assertEquals(data.length + 7, copy.publish(MODE, false).storedBytes());
      try (FileReader reader = alice.files().open(path + "-copy")) {
        for (int i = 0; i < runs; i++) {
          long start = 1_000L * (i + 1);
          assertEquals(start, reader.nextData(start - 744));
          assertEquals(start + 256, reader.nextHole(start));
          if (i % 64 == 0) {
            byte[] run = new byte[256];
            assertEquals(256, reader.read(start, run, 0, 256));
            assertArrayEquals(Arrays.copyOfRange(data, i * 256, i * 256 + 256), run);
          }
        }
        assertEquals(reader.size(), reader.nextHole(reader.size() - 7));
        assertEquals(reader.size(), reader.nextData(Long.MAX_VALUE));
      }
      try (StagedFile outdated = alice.files().stage(path, "", false)) {
        assertFails(
            ErrorCode.VERSION_CONFLICT, () -> outdated.append(path, source.version() - 1, 0, 1));
        assertFails(ErrorCode.VERSION_CONFLICT, () -> outdated.publish(MODE, true));
      }
    }
  }
}
