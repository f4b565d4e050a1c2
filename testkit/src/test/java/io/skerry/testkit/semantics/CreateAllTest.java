package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SmallFile;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Each file in a `createAll` batch succeeds or fails independently.
@ExtendWith(SharedCluster.class)
class CreateAllTest {
  private static final String DIR = "/demo/create-all";

  private static List<String> describe(List<CreateOutcome> outcomes) {
    return outcomes.stream()
        .map(
            outcome ->
                switch (outcome) {
                  case CreateOutcome.Created created -> created.status().size() + " bytes";
                  case CreateOutcome.Failed failed -> failed.failure().errorCode().name();
                })
        .toList();
  }

  @Test
  void failuresDoNotAffectOtherFiles(LocalCluster cluster) throws Exception {
    byte[] content = Contents.of(1, 600_000);
    CreateOptions ownerOnly = CreateOptions.defaults().withMode(0600);
    try (Skerry alice = Skerry.connect(cluster.config("alice", "a").withMemoryBytes(4 << 20))) {
      FileSystem files = alice.files();
      files.createDirectory(DIR, 0755);
      Contents.write(files, DIR + "/taken", new byte[3]);
      List<SmallFile> batch =
          List.of(
              SmallFile.of("/no-namespace/file", content),
              SmallFile.of(DIR + "/empty", new byte[0]),
              SmallFile.of(DIR + "/taken", new byte[5]),
              SmallFile.of(DIR + "/large", content),
              SmallFile.of(DIR + "/missing/file", new byte[5]),
              SmallFile.of("/demo", new byte[5]),
              new SmallFile(DIR + "/part", ByteBuffer.wrap(content, 7, 9_000), ownerOnly));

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
  void interruptedCallerCreatesNoFiles(LocalCluster cluster) throws Exception {
    String path = DIR + "-interrupted";
    try (Skerry alice = cluster.connect("alice")) {
      Thread.currentThread().interrupt();
      List<CreateOutcome> outcomes =
          alice.files().createAll(List.of(SmallFile.of(path, new byte[1])));
      assertTrue(Thread.interrupted());
      assertEquals(List.of("UNAVAILABLE"), describe(outcomes));
      assertFalse(alice.files().exists(path));
    }
  }
}
