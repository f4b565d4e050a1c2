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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Contents that are replaced only if nobody has changed them since they were read.
@ExtendWith(SharedCluster.class)
class ReplaceUnchangedTest {
  private static final int CLIENTS = 4;
  private static final int STEPS = 15;

  @Test
  void clientsThatCountInOneFileLoseNoStep(LocalCluster cluster) throws Exception {
    String path = "/demo/counter";
    try (Skerry alice = cluster.connect("alice")) {
      write(alice.files(), path, CreateOptions.defaults(), "0");
      ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
      try {
        List<Future<?>> counting = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
          counting.add(threads.submit(() -> count(cluster, path)));
        }
        for (Future<?> each : counting) {
          each.get();
        }
      } finally {
        threads.shutdownNow();
      }
      assertEquals(CLIENTS * STEPS, value(alice.files(), path));
    }
  }

  private static int count(LocalCluster cluster, String path) throws Exception {
    int done = 0;
    try (Skerry client = cluster.connect("alice")) {
      while (done < STEPS) {
        FileStatus seen = client.files().stat(path);
        int next = value(client.files(), path) + 1;
        try {
          CreateOptions unchanged = CreateOptions.defaults().replacing(seen);
          write(client.files(), path, unchanged, Integer.toString(next));
          done++;
        } catch (SkerryException e) {
          assertEquals(ErrorCode.VERSION_CONFLICT, e.errorCode(), e::getMessage);
        }
      }
    }
    return done;
  }

  @Test
  void anotherFileOfTheSameNameIsAChange(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      write(files, "/demo/one", CreateOptions.defaults(), "one");
      write(files, "/demo/two", CreateOptions.defaults(), "two");
      FileStatus seen = files.stat("/demo/one");
      files.rename("/demo/two", "/demo/one", /* replace= */ true);
      CreateOptions unchanged = CreateOptions.defaults().replacing(seen);
      SkerryException refused =
          assertThrows(SkerryException.class, () -> write(files, "/demo/one", unchanged, "three"));
      assertEquals(ErrorCode.VERSION_CONFLICT, refused.errorCode());

      CreateOptions open = CreateOptions.defaults().replacing(files.stat("/demo/one"));
      write(files, "/demo/three", CreateOptions.defaults(), "three");
      FileWriter writer = files.create("/demo/one", open);
      writer.write("lost".getBytes(UTF_8));
      files.rename("/demo/three", "/demo/one", /* replace= */ true);
      refused = assertThrows(SkerryException.class, writer::close);
      assertEquals(ErrorCode.VERSION_CONFLICT, refused.errorCode(), "nobody would see it");

      files.delete("/demo/one");
      refused =
          assertThrows(SkerryException.class, () -> write(files, "/demo/one", unchanged, "four"));
      assertEquals(ErrorCode.NOT_FOUND, refused.errorCode());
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
