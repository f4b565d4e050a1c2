package io.skerry.client.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.SkerryException;
import io.skerry.client.played.PlayedCluster;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Streams that are not read to their end.
@Timeout(120)
final class PausedStreamsTest {
  private static final String PATH = "/demo/file";

  /// @return its chunks
  private static int write(PlayedCluster cluster) throws SkerryException {
    int before = cluster.storages().get(0).chunks();
    CreateOptions options = CreateOptions.defaults().overwriting().withAllReceipts();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(new byte[3_000_000]);
    }
    return cluster.storages().get(0).chunks() - before;
  }

  @Test
  void theyLeaveWritersTheMemoryForWholeChunks() throws Exception {
    try (PlayedCluster cluster = new PlayedCluster()) {
      cluster.files().longChunks();
      int chunks = write(cluster);
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        for (int i = 0; i < 40; i++) {
          assertEquals(0, reader.stream().read());
        }
        assertEquals(chunks, write(cluster));
      }
    }
  }

  @Test
  void oneThatIsClosedDoesNotLookAsIfTheFileHadEnded() throws Exception {
    try (PlayedCluster cluster = new PlayedCluster()) {
      write(cluster);
      FileSystem files = cluster.skerry().files();
      try (FileReader reader = files.open(PATH)) {
        InputStream stream = reader.stream();
        stream.close();
        assertThrows(SkerryException.class, stream::read);
      }
    }
  }
}
