package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Each file in a `createAll` batch succeeds or fails independently.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class CreateAllTest {
  private static final String DIR = "/demo/create-all";

  private static NewEntry file(String path, byte[] content) {
    return NewEntry.file(path, ByteBuffer.wrap(content), EntryAttributes.ofMode(0644));
  }

  private static EntryAttributes attributes(int mode, Instant mtime, Optional<String> owner) {
    return new EntryAttributes(
        mode,
        Optional.empty(),
        Optional.of(mtime),
        owner,
        Optional.empty(),
        Map.of("user.a", new byte[] {7}),
        List.of(),
        List.of(),
        /* inherit= */ false,
        /* mirrored= */ false);
  }

  private static List<String> describe(List<CreateOutcome> outcomes) {
    return outcomes.stream()
        .map(outcome ->
            switch (outcome) {
              case CreateOutcome.Created created -> created.status().size() + " bytes";
              case CreateOutcome.Failed failed -> failed.failure().errorCode().name();
            })
        .toList();
  }

  @Test
  void failuresDoNotAffectOtherFiles(LocalCluster cluster) throws Exception {
    byte[] content = Contents.of(1, 600_000);
    EntryAttributes ownerOnly = EntryAttributes.ofMode(0600);
    try (Skerry alice = Skerry.connect(cluster.config("alice", "a").withMemoryBytes(4 << 20))) {
      FileSystem files = alice.files();
      files.createDirectory(DIR, 0755);
      Contents.write(files, DIR + "/taken", new byte[3]);
      List<NewEntry> batch =
          List.of(
              file("/no-namespace/file", content),
              file(DIR + "/empty", new byte[0]),
              file(DIR + "/taken", new byte[5]),
              file(DIR + "/large", content),
              file(DIR + "/missing/file", new byte[5]),
              file("/demo", new byte[5]),
              NewEntry.file(DIR + "/part", ByteBuffer.wrap(content, 7, 9_000), ownerOnly));

      assertEquals(
          List.of(
              "NOT_FOUND",
              "0 bytes",
              "ALREADY_EXISTS",
              "600000 bytes",
              "NOT_FOUND",
              "INVALID_ARGUMENT",
              "9000 bytes"),
          describe(files.createAll(batch)));
      assertArrayEquals(new byte[3], Contents.read(files, DIR + "/taken"));
      assertArrayEquals(content, Contents.read(files, DIR + "/large"));
      assertArrayEquals(Arrays.copyOfRange(content, 7, 9_007), Contents.read(files, DIR + "/part"));
      assertEquals(0600, files.stat(DIR + "/part").mode());
    }
  }

  @Test
  void outcomesDescribeTheStoredData(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      List<NewEntry> batch =
          Stream.of(0, 100, 600_000, 9 << 20)
              .map(size -> file(DIR + "-runs-" + size, Contents.of(size, size)))
              .toList();
      for (CreateOutcome outcome : alice.files().createAll(batch)) {
        var created = (CreateOutcome.Created) outcome;
        try (FileReader reader = alice.files().open(created.status().path())) {
          assertEquals(reader.runs(), created.runs());
        }
      }
    }
  }

  @Test
  void interruptedCallerCreatesNoFiles(LocalCluster cluster) throws Exception {
    String path = DIR + "-interrupted";
    try (Skerry alice = cluster.connect("alice")) {
      Thread.currentThread().interrupt();
      List<CreateOutcome> outcomes = alice.files().createAll(List.of(file(path, new byte[1])));
      assertTrue(Thread.interrupted());
      assertEquals(List.of("UNAVAILABLE"), describe(outcomes));
      assertFalse(alice.files().exists(path));
    }
  }

  @Test
  void attributesAreExactAndAtomic(LocalCluster cluster) throws Exception {
    String dir = DIR + "-exact";
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      files.createDirectory(dir, 0755);
      files
          .attributes()
          .setDefaultAcl(
              dir,
              List.of(
                  new AclEntry(AclEntry.Tag.OWNER, "", 7),
                  new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 7),
                  new AclEntry(AclEntry.Tag.MASK, "", 7),
                  new AclEntry(AclEntry.Tag.OTHER, "", 0)));
      ByteBuffer data = ByteBuffer.allocateDirect(3);
      EntryAttributes exact = attributes(04004, Instant.EPOCH, Optional.empty());
      List<NewEntry> batch =
          List.of(
              NewEntry.file(dir + "/f", data, exact),
              NewEntry.directory(dir + "/d", exact),
              NewEntry.file(dir + "/x", data, attributes(0, Instant.MAX, Optional.empty())),
              NewEntry.file(dir + "/x", data, attributes(0, Instant.EPOCH, Optional.of("unknown"))),
              NewEntry.file(dir + "/f", data, attributes(0, Instant.EPOCH, Optional.of("0")))
                  .replacing());
      assertEquals(
          List.of("3 bytes", "0 bytes", "OUT_OF_RANGE", "INVALID_ARGUMENT", "NOT_PERMITTED"),
          describe(files.createAll(batch)));
      assertFalse(files.exists(dir + "/x"));
      for (FileStatus status : List.of(files.stat(dir + "/f"), files.stat(dir + "/d"))) {
        assertEquals(04004, status.mode());
        assertEquals(Instant.EPOCH, status.mtime());
        assertTrue(status.hasXattrs());
        assertFalse(status.hasAcl());
      }
      EntryAttributes readable = EntryAttributes.ofMode(0444);
      var failures =
          files
              .attributes()
              .setAll(List.of(Map.entry(dir + "/f", readable), Map.entry(dir + "/x", readable)));
      assertEquals(Optional.empty(), failures.get(0));
      assertEquals(
          dir + "/x: No such file or directory", failures.get(1).orElseThrow().getMessage());
      assertEquals(0444, files.stat(dir + "/f").mode());
      assertArrayEquals(new byte[] {7}, files.attributes().get(dir + "/f", "user.a"));
    }
  }

  @Test
  void replacesNamesWithoutFollowingThem(LocalCluster cluster) throws Exception {
    String dir = DIR + "-replace";
    EntryAttributes mode = EntryAttributes.ofMode(0755);
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      List<NewEntry> batch =
          List.of(
              NewEntry.directory(dir, mode),
              file(dir + "/f", new byte[2]),
              NewEntry.hardLink(dir + "/f", dir + "/f").replacing(),
              NewEntry.hardLink(dir + "/h", dir + "/f"),
              NewEntry.symbolicLink(dir + "/s", "h", mode),
              file(dir + "/s", new byte[3]).replacing(),
              NewEntry.special(dir + "/f", FileType.FIFO, 0, mode).replacing(),
              file(dir, new byte[1]).replacing());
      List<String> outcomes = describe(files.createAll(batch));
      assertEquals(
          List.of("IS_A_DIRECTORY"),
          outcomes.stream().filter(it -> !it.endsWith("bytes")).toList());
      assertEquals(FileType.FIFO, files.stat(dir + "/f").type());
      assertEquals(1, files.stat(dir + "/h").links());
      assertArrayEquals(new byte[2], Contents.read(files, dir + "/h"));
      assertArrayEquals(new byte[3], Contents.read(files, dir + "/s"));
    }
  }

  @Test
  void longListSpansSeveralRequests(LocalCluster cluster) throws Exception {
    // Resolving this path for every entry exceeds the server's work limit for one request.
    String dir = DIR + "-long" + "/d".repeat(200);
    List<NewEntry> batch = new ArrayList<>();
    for (String parent = DIR + "-long"; parent.length() <= dir.length(); parent += "/d") {
      batch.add(NewEntry.directory(parent, EntryAttributes.ofMode(0755)));
    }
    List<String> expected = new ArrayList<>(Collections.nCopies(batch.size(), "0 bytes"));
    for (int i = 0; i < 400; i++) {
      int size = i % 6 == 0 ? 70_000 : i;
      batch.add(file(dir + "/" + i, Contents.of(i, size)));
      expected.add(size + " bytes");
    }
    try (Skerry alice = cluster.connect("alice")) {
      assertEquals(expected, describe(alice.files().createAll(batch)));
      assertArrayEquals(Contents.of(300, 70_000), Contents.read(alice.files(), dir + "/300"));
      assertArrayEquals(Contents.of(301, 301), Contents.read(alice.files(), dir + "/301"));
    }
  }
}
