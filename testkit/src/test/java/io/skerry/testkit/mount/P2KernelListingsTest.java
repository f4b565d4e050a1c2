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

/// P2 and P5 while the kernel answers for entries of a listing (ADR 0030). It does so for a moment
/// only, so a change that does not wait for its end is seen in some rounds, not in all.
class P2KernelListingsTest extends MountScene {
  private static final int ROUNDS = 3;
  private static final int FILES = 300;

  private final List<String> names = new ArrayList<>();
  private Path dir = Path.of("");

  @BeforeEach
  void makeFiles() throws IOException {
    files().createDirectory(remote + "/d", 0755);
    for (int i = 0; i < FILES; i++) {
      names.add((1_000 + i) + "x".repeat(i % 252)); // answers end at every kind of place
      files().create(at(names.getLast()), CreateOptions.defaults()).close();
    }
    dir = mount("one").dir();
  }

  private String at(Object name) {
    return remote + "/d/" + name;
  }

  @Test
  void anEntryEndsWithAnyChangeOfItOrOfItsWay() throws Throwable {
    for (int round = 0; round < ROUNDS; round++) {
      assertEnds(file -> files().delete(at(file.getFileName())));
      assertEnds(file -> files().rename(at(file.getFileName()), remote + "/moved", true));
      assertEnds(
          file -> Files.move(file, file.resolveSibling("0"), StandardCopyOption.ATOMIC_MOVE));
      Path grown = awaitLent();
      files().truncate(at(grown.getFileName()), round + 1);
      assertEquals(round + 1, Files.size(grown));
      assertEnds(_ -> files().setMode(remote + "/d", 0600));
      files().setMode(remote + "/d", 0755);
    }
  }

  @Test
  void everyEntryIsListedOnceAndWhatIsBeingWrittenWithItsSize() throws Exception {
    var _ = awaitLent();
    List<String> expected = new ArrayList<>(names.stream().map(name -> name + " 0").toList());
    String written = names.get(FILES / 2);
    expected.set(FILES / 2, written + " 3");
    try (FileChannel open = FileChannel.open(dir.resolve("d", written), WRITE)) {
      open.write(ByteBuffer.allocate(3));
      long before = MountRequests.count(dir, "FORGET");
      patiently()
          .until(
              () -> {
                List<String> seen = new ArrayList<>();
                try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir.resolve("d"))) {
                  for (Path entry : entries) {
                    seen.add(entry.getFileName() + " " + Files.size(entry));
                  }
                }
                assertEquals(expected, seen);
                return MountRequests.count(dir, "FORGET") > before; // the kernel's receipts
              });
    }
  }

  @Test
  void aFileWithSeveralNamesIsNotLent() throws Exception {
    for (int i = 0; i < FILES; i++) {
      if (i % 10 != 0) {
        files().createLink(remote + "/link" + i, at(names.get(i)));
      }
    }
    for (int round = 0; round < ROUNDS; round++) {
      assertEquals(1, Files.getAttribute(awaitLent(), "unix:nlink"));
    }
  }

  /// The only page of this listing has been fetched when all that hangs on its directory is
  /// recalled.
  @Test
  void entriesThatTheMountHasLostAreFetchedAgainTogether() throws Exception {
    try (FileChannel open = FileChannel.open(dir.resolve("d"), READ)) {
      patiently()
          .until(
              () -> {
                try (DirectoryStream<Path> stream = Files.newDirectoryStream(dir.resolve("d"))) {
                  Iterator<Path> entries = stream.iterator();
                  assertTrue(entries.hasNext());
                  files().setMode(remote + "/d", 0700);
                  files().setMode(remote + "/d", 0755);
                  MountRequests.awaitKept(open, dir);
                  long before = MountRequests.count(dir, "FORGET");
                  entries.forEachRemaining(entry -> assertTrue(Files.isRegularFile(entry)));
                  return MountRequests.count(dir, "FORGET") > before;
                }
              });
    }
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofSeconds(90)).pollInSameThread();
  }

  private void assertEnds(ThrowingConsumer<Path> change) throws Throwable {
    Path file = awaitLent();
    change.accept(file);
    assertFalse(Files.isRegularFile(file));
  }

  private Path awaitLent() {
    return patiently().until(this::lent, Optional::isPresent).orElseThrow();
  }

  /// An entry for which the kernel has just answered by itself.
  private Optional<Path> lent() throws IOException {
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
