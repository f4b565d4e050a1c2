package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// P2 and P5 for dentries that the kernel caches from a listing (ADR 0030). The leases are short,
/// so a mutation that fails to wait for them is detected only in some rounds.
class P2KernelListingsTest extends MountFixture {
  private static final int ROUNDS = 3;
  private static final int FILES = 300;

  private final List<String> names = new ArrayList<>();
  private Path dir = Path.of("");

  @BeforeEach
  void createFiles() throws IOException {
    files().createDirectory(remote + "/d", 0755);
    for (int i = 0; i < FILES; i++) {
      // Vary name lengths to cover different response boundaries.
      names.add((1_000 + i) + "x".repeat(i % 252));
      files().create(remotePath(names.getLast()), CreateOptions.defaults()).close();
    }
    dir = mount("one").dir();
  }

  private String remotePath(Object name) {
    return remote + "/d/" + name;
  }

  @Test
  void changingEntryOrAncestorInvalidatesDentry() throws Throwable {
    for (int round = 0; round < ROUNDS; round++) {
      assertInvalidates(file -> files().delete(remotePath(file.getFileName())));
      assertInvalidates(
          file -> files().rename(remotePath(file.getFileName()), remote + "/moved", true));
      assertInvalidates(
          file -> Files.move(file, file.resolveSibling("0"), StandardCopyOption.ATOMIC_MOVE));
      Path grown = awaitLeasedEntry();
      files().truncate(remotePath(grown.getFileName()), round + 1);
      assertEquals(round + 1, Files.size(grown));
      assertInvalidates(_ -> files().setMode(remote + "/d", 0600));
      files().setMode(remote + "/d", 0755);
    }
  }

  @Test
  void listsEachEntryOnceIncludingUncommittedSize() throws Exception {
    var _ = awaitLeasedEntry();
    List<String> expected = new ArrayList<>(names.stream().map(name -> name + " 0").toList());
    String written = names.get(FILES / 2);
    expected.set(FILES / 2, written + " 3");
    try (FileChannel open = FileChannel.open(dir.resolve("d", written), WRITE)) {
      open.write(ByteBuffer.allocate(3));
      long before = MountRequests.count(dir, "FORGET");
      awaitWithLongTimeout()
          .until(() -> {
            List<String> actual = new ArrayList<>();
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir.resolve("d"))) {
              for (Path entry : entries) {
                actual.add(entry.getFileName() + " " + Files.size(entry));
              }
            }
            assertEquals(expected, actual);
            // FORGET acknowledges leased entries.
            return MountRequests.count(dir, "FORGET") > before;
          });
    }
  }

  @Test
  void hardLinkedFilesAreNotLeased() throws Exception {
    for (int i = 0; i < FILES; i++) {
      if (i % 10 != 0) {
        files().createLink(remote + "/link" + i, remotePath(names.get(i)));
      }
    }
    for (int round = 0; round < ROUNDS; round++) {
      assertEquals(1, Files.getAttribute(awaitLeasedEntry(), "unix:nlink"));
    }
  }

  /// Recalls the directory's delegation after the only page of the listing has been fetched.
  @Test
  void recalledEntriesAreRefetchedInBulk() throws Exception {
    try (FileChannel open = FileChannel.open(dir.resolve("d"), READ)) {
      awaitWithLongTimeout()
          .until(() -> {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(dir.resolve("d"))) {
              Iterator<Path> entries = stream.iterator();
              assertTrue(entries.hasNext());
              files().setMode(remote + "/d", 0700);
              files().setMode(remote + "/d", 0755);
              MountRequests.awaitCached(open, dir);
              long before = MountRequests.count(dir, "FORGET");
              entries.forEachRemaining(entry -> assertTrue(Files.isRegularFile(entry)));
              return MountRequests.count(dir, "FORGET") > before;
            }
          });
    }
  }

  private static ConditionFactory awaitWithLongTimeout() {
    return await().atMost(Duration.ofSeconds(90)).pollInSameThread();
  }

  private void assertInvalidates(ThrowingConsumer<Path> change) throws Throwable {
    Path file = awaitLeasedEntry();
    change.accept(file);
    assertFalse(Files.isRegularFile(file));
  }

  private Path awaitLeasedEntry() {
    return awaitWithLongTimeout().until(this::findLeasedEntry, Optional::isPresent).orElseThrow();
  }

  /// Returns an entry that the kernel just resolved without a LOOKUP request, if any.
  private Optional<Path> findLeasedEntry() throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir.resolve("d"))) {
      long before = MountRequests.count(dir, "LOOKUP");
      for (Path entry : entries) {
        assertTrue(Files.isRegularFile(entry));
        long now = MountRequests.count(dir, "LOOKUP");
        if (now == before) {
          return Optional.of(entry);
        }
        before = now;
      }
    }
    return Optional.empty();
  }
}
