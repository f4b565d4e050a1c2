package io.skerry.metadata.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.store.MetadataStore;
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

/// What rots in the tables of a metadata server, or in the contents beside them, is found by
/// itself.
class MetadataScrubberTest {
  private static final int ROWS = 3_000;
  private static final int CONTENT_BYTES = 3_000;

  @TempDir private Path directory;
  private final AtomicBoolean paused = new AtomicBoolean();

  @Test
  void damageIsNamedWithItsGroup() throws IOException {
    for (String kind : List.of("sst", "blob")) {
      fill(kind + 1);
      fill(kind + 2);
      flipOneByte(kind, directory.resolve(kind + 2));
      try (MetadataStore good = open(kind + 1);
          MetadataStore bad = open(kind + 2)) {
        MetadataScrubber scrub =
            new MetadataScrubber(
                () ->
                    List.of(
                        new MetadataScrubber.Target(1, good::verify),
                        new MetadataScrubber.Target(2, bad::verify)),
                paused::get);
        paused.set(true);
        steps(scrub);
        assertEquals("", scrub.corruption());
        paused.set(false);
        steps(scrub);
        assertTrue(scrub.corruption().startsWith("group 2: "), scrub.corruption());
      }
    }
  }

  /// More than two passes need.
  private static void steps(MetadataScrubber scrub) {
    for (int i = 0; i < 20; i++) {
      scrub.step();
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

  /// In the midst of the largest file of a kind. The first block is read when the server starts.
  private static void flipOneByte(String kind, Path state) throws IOException {
    try (Stream<Path> files = Files.walk(state)) {
      Path file =
          files
              .filter(it -> it.toString().endsWith('.' + kind))
              .max((one, other) -> Long.compare(one.toFile().length(), other.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
  }
}
