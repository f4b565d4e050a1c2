package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.ObservedClient;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `openAll` has the result of `open` for each path.
@ExtendWith(SharedCluster.class)
class OpenAllTest {
  private static final String DIR = "/demo/open-all";

  private static NewEntry file(String path, int size, int mode) {
    return NewEntry.file(
        path, ByteBuffer.wrap(Contents.of(size, size)), EntryAttributes.ofMode(mode));
  }

  private static byte[] read(FileReader reader) throws IOException {
    try (reader;
        InputStream in = reader.stream()) {
      return in.readAllBytes();
    }
  }

  private interface Opening {
    FileReader open() throws SkerryException;
  }

  private static String describe(Opening opening) throws IOException {
    try {
      FileReader reader = opening.open();
      return reader.status() + " " + Arrays.hashCode(read(reader));
    } catch (SkerryException e) {
      return e.errorCode() + " " + e.getMessage();
    }
  }

  @Test
  void eachFileSucceedsOrFailsAsIfOpenedAlone(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      FileSystem files = alice.files();
      files.createAll(
          List.of(
              NewEntry.directory(DIR, EntryAttributes.ofMode(0755)),
              NewEntry.directory(DIR + "/closed", EntryAttributes.ofMode(0700)),
              NewEntry.symbolicLink(DIR + "/link", "inline", EntryAttributes.ofMode(0)),
              file(DIR + "/closed/file", 5, 0644),
              file(DIR + "/private", 5, 0600),
              file(DIR + "/empty", 0, 0644),
              file(DIR + "/inline", 900, 0644),
              file(DIR + "/stored", 90_000, 0644)));
      List<String> paths =
          Stream.concat(
                  Stream.of(
                          "private",
                          "inline",
                          "closed/file",
                          "closed",
                          "link",
                          "missing",
                          "empty",
                          "empty/x",
                          "stored")
                      .map(name -> DIR + "/" + name),
                  Stream.of(
                      "/",
                      "relative",
                      "/no-namespace/file",
                      PinnedPath.of(DIR + "/inline", files.stat(DIR + "/empty").inode()),
                      DIR + "/inline"))
              .toList();

      for (FileSystem user : List.of(files, bob.files())) {
        List<OpenOutcome> outcomes = user.openAll(paths);
        for (int i = 0; i < paths.size(); i++) {
          String path = paths.get(i);
          assertEquals(describe(() -> user.open(path)), describe(outcomes.get(i)::reader));
        }
      }
    }
  }

  @Test
  void transferOpensFilesTogetherAndFollowsReplacements(LocalCluster cluster, @TempDir Path local)
      throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      String tree = files.createDirectory(DIR + "-transfer", 0755).path();
      files.createAll(
          IntStream.range(1, 100).mapToObj(it -> file(tree + "/" + it, it, 0644)).toList());
      List<String> opens = new CopyOnWriteArrayList<>();
      ObservedClient.Observer observer =
          method -> {
            if (method.startsWith("open") && opens.add(method) && opens.size() == 1) {
              files.createAll(List.of(file(tree + "/1", 7, 0644).replacing()));
            }
          };
      var from = new ClusterStore(ObservedClient.of(alice, observer));
      var to = new LocalStore(local.resolve("cache"), false, ProcessEnvironment.ofProcess());
      var settings = new TransferSettings(1, PathFilter.ALL, Set.of());
      List<Throwable> failures = new CopyOnWriteArrayList<>();

      try (var transfer = new Transfer(from, to, settings, failures::add)) {
        transfer.copy(from.resolve(tree).orElseThrow(), Location.of(local + "/copy"));
      }

      assertEquals(List.of(), failures);
      // The single opens are of the replaced file and of its successor.
      assertEquals(List.of("openAll", "open", "open"), opens);
      assertArrayEquals(Contents.of(7, 7), Files.readAllBytes(local.resolve("copy/1")));
      assertArrayEquals(Contents.of(99, 99), Files.readAllBytes(local.resolve("copy/99")));
    }
  }

  @Test
  void filesBeyondTheLimitsOfOneRequestAreOpened(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      String directory = alice.files().createDirectory(DIR + "-many", 0755).path();
      List<NewEntry> entries =
          IntStream.range(3_000, 3_300)
              .mapToObj(it -> file(directory + "/" + it, it, 0644))
              .toList();
      alice.files().createAll(entries);

      List<OpenOutcome> outcomes =
          alice.files().openAll(entries.stream().map(NewEntry::path).toList());

      for (int i = 0; i < entries.size(); i++) {
        assertArrayEquals(Contents.of(3_000 + i, 3_000 + i), read(outcomes.get(i).reader()));
      }
    }
  }
}
