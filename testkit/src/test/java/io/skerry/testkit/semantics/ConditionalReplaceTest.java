package io.skerry.testkit.semantics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests compare-and-swap replacement of file data.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ConditionalReplaceTest {
  private static final int CLIENTS = 4;
  private static final int INCREMENTS = 15;

  @Test
  void concurrentIncrementsAreNotLost(LocalCluster cluster) throws Exception {
    String path = "/demo/counter";
    try (Skerry alice = cluster.connect("alice")) {
      write(alice.files(), path, CreateOptions.defaults(), "0");
      ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
      try {
        List<Future<?>> futures = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
          futures.add(threads.submit(() -> incrementRepeatedly(cluster, path)));
        }
        for (Future<?> each : futures) {
          each.get();
        }
      } finally {
        threads.shutdownNow();
      }
      assertEquals(CLIENTS * INCREMENTS, value(alice.files(), path));
    }
  }

  private static int incrementRepeatedly(LocalCluster cluster, String path) throws Exception {
    int done = 0;
    try (Skerry client = cluster.connect("alice")) {
      while (done < INCREMENTS) {
        FileStatus observed = client.files().stat(path);
        int next = value(client.files(), path) + 1;
        try {
          CreateOptions ifUnchanged = CreateOptions.defaults().replacing(observed);
          write(client.files(), path, ifUnchanged, Integer.toString(next));
          done++;
        } catch (SkerryException e) {
          assertEquals(ErrorCode.VERSION_CONFLICT, e.errorCode(), e::getMessage);
        }
      }
    }
    return done;
  }

  @Test
  void differentInodeAtSamePathIsAConflict(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      write(files, "/demo/one", CreateOptions.defaults(), "one");
      write(files, "/demo/two", CreateOptions.defaults(), "two");
      FileStatus observed = files.stat("/demo/one");
      files.rename("/demo/two", "/demo/one", /* replace= */ true);
      CreateOptions ifUnchanged = CreateOptions.defaults().replacing(observed);
      SkerryException failure =
          assertThrows(
              SkerryException.class, () -> write(files, "/demo/one", ifUnchanged, "three"));
      assertEquals(ErrorCode.VERSION_CONFLICT, failure.errorCode());

      CreateOptions open = CreateOptions.defaults().replacing(files.stat("/demo/one"));
      write(files, "/demo/three", CreateOptions.defaults(), "three");
      FileWriter writer = files.create("/demo/one", open);
      writer.write("lost".getBytes(UTF_8));
      files.rename("/demo/three", "/demo/one", /* replace= */ true);
      failure = assertThrows(SkerryException.class, writer::close);
      assertEquals(
          ErrorCode.VERSION_CONFLICT,
          failure.errorCode(),
          "a write to the replaced file would be lost");

      files.delete("/demo/one");
      failure =
          assertThrows(SkerryException.class, () -> write(files, "/demo/one", ifUnchanged, "four"));
      assertEquals(ErrorCode.NOT_FOUND, failure.errorCode());
    }
  }

  private static void write(FileSystem files, String path, CreateOptions options, String text)
      throws SkerryException {
    try (FileWriter writer = files.create(path, options)) {
      writer.write(text.getBytes(UTF_8));
    }
  }

  private static int value(FileSystem files, String path) throws Exception {
    try (FileReader reader = files.open(path)) {
      return Integer.parseInt(new String(reader.stream().readAllBytes(), UTF_8));
    }
  }
}
