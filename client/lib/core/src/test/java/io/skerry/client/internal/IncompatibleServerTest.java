package io.skerry.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Release;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The client rejects a server of an incompatible version, even if that server accepts the client.
final class IncompatibleServerTest {
  private static final String FILE = "/demo/file";
  private static final int BYTES = 100_000;

  @ParameterizedTest
  @CsvSource({
    "'', 'an unknown version; upgrade the cluster, or use its version here'",
    "9.0.0 99 98, 9.0.0; upgrade this program"
  })
  void errorNamesBothVersionsAndTheRemedy(String header, String text) throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.servers().get(3).announce(header);
      // The fake responds with a message to the first call, and with an error to the second.
      for (Executable call :
          List.<Executable>of(() -> write(cluster), () -> cluster.skerry().files().open(FILE))) {
        SkerryException error = assertThrows(SkerryException.class, call);
        assertEquals(ErrorCode.INCOMPATIBLE_VERSION, error.errorCode());
        assertEquals(
            "%s: incompatible versions of Skerry: this program runs %s and the server runs %s"
                .formatted(FILE, Release.version(), text),
            error.getMessage());
      }
      assertEquals(List.of(), cluster.files().commits());
    }
  }

  @Test
  void storageNodesAreCheckedAndNewerCompatibleOnesAccepted() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.servers().forEach(it -> it.announce("9.0.0 99 1 new-field"));
      write(cluster);
      cluster.servers().subList(0, 3).forEach(it -> it.announce("9.0.0 99 98"));
      for (Executable call : List.<Executable>of(() -> read(cluster), () -> write(cluster))) {
        IOException error = assertThrows(IOException.class, call);
        assertTrue(error.toString().contains("9.0.0; upgrade this program"), error::toString);
      }
    }
  }

  private static void write(FakeCluster cluster) throws IOException {
    try (FileWriter writer =
        cluster.skerry().files().create(FILE, CreateOptions.defaults().overwriting())) {
      writer.write(new byte[BYTES]);
    }
  }

  private static void read(FakeCluster cluster) throws IOException {
    try (FileReader reader = cluster.skerry().files().open(FILE)) {
      assertEquals(BYTES, reader.stream().readAllBytes().length);
    }
  }
}
