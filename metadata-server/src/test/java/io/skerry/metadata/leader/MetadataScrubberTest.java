package io.skerry.metadata.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.metadata.store.StoreView;
import io.skerry.proto.types.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the scrubber detects corruption in the SST and blob files of a metadata store.
class MetadataScrubberTest {
  private static final int ROWS = 3_000;
  private static final int CONTENT_BYTES = 3_000;

  @TempDir private Path directory;
  private final AtomicBoolean paused = new AtomicBoolean();

  @Test
  void reportsCorruptionWithItsMetadataGroup() throws IOException {
    for (String extension : List.of("sst", "blob")) {
      fill(extension + 1);
      fill(extension + 2);
      flipOneByte(extension, directory.resolve(extension + 2));
      try (MetadataStore good = open(extension + 1);
          MetadataStore bad = open(extension + 2)) {
        MetadataScrubber scrubber =
            new MetadataScrubber(
                () ->
                    List.of(
                        new MetadataScrubber.Target(1, good::verify, good::corruption),
                        new MetadataScrubber.Target(2, bad::verify, bad::corruption)),
                paused::get);
        paused.set(true);
        runSteps(scrubber);
        assertEquals("", scrubber.corruption());
        paused.set(false);
        runSteps(scrubber);
        assertTrue(scrubber.corruption().startsWith("group 2: "), scrubber.corruption());
      }
    }
  }

  @Test
  void multiGetFailsOnACorruptRowInsteadOfReportingItAbsent() throws IOException {
    fill("a");
    flipOneByte("blob", directory.resolve("a"));
    try (MetadataStore store = open("a");
        StoreView view = store.view()) {
      assertThrows(StoreFailedException.class, () -> readEachRow(view));
      assertTrue(store.corruption().isPresent());
    }
  }

  private static void readEachRow(StoreView view) {
    for (int i = 1; i <= ROWS; i++) {
      assertTrue(view.getAll(List.of(InlineBytes.key(ChunkId.of(7, 1, i)))).get(0).isPresent());
    }
  }

  /// Runs enough steps for two full passes.
  private static void runSteps(MetadataScrubber scrubber) {
    for (int i = 0; i < 20; i++) {
      scrubber.step();
    }
  }

  private MetadataStore open(String name) {
    return MetadataStore.open(directory.resolve(name), new GroupIdentity("skerry-test", 1, 7));
  }

  private void fill(String name) throws IOException {
    Random random = new Random(1);
    List<EncodedChange> changes = new ArrayList<>();
    for (int i = 1; i <= ROWS; i++) {
      byte[] content = new byte[CONTENT_BYTES];
      random.nextBytes(content);
      changes.add(put(new UserGroup("group" + random.nextLong(), i)));
      changes.add(put(new InlineBytes(ChunkId.of(7, 1, i), content)));
    }
    try (MetadataStore store = open(name)) {
      store.commit(1, changes);
      store.flush();
    }
  }

  private static EncodedChange put(Row row) {
    return new EncodedChange(row.key().table(), row.key().bytes(), RowCodec.encode(row), false);
  }

  /// Corrupts the middle of the largest file with the given extension. Corruption in the first
  /// block would already be detected when the store opens.
  private static void flipOneByte(String extension, Path state) throws IOException {
    try (Stream<Path> files = Files.walk(state)) {
      Path file =
          files
              .filter(it -> it.toString().endsWith('.' + extension))
              .max((one, other) -> Long.compare(one.toFile().length(), other.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
  }
}
