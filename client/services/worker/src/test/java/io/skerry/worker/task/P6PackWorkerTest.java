package io.skerry.worker.task;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.skerry.client.fake.FakeCluster;
import io.skerry.client.internal.ClusterConnection;
import io.skerry.proto.rpc.PackContent;
import io.skerry.proto.rpc.PackResult;
import io.skerry.proto.rpc.PackSource;
import io.skerry.proto.rpc.PackTask;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CiphertextDigest.Algorithm;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.PackMessages;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6: a worker uploads only authentic chunks, and a repair never makes an object worse. The source
/// of the chunks is another pack.
class P6PackWorkerTest {
  private static final int STORE = 1;
  private static final int BLOCK_BYTES = 4_096;
  private static final ChunkId SOURCE = ChunkId.of(1, 1, 100);
  private static final ChunkId TARGET = ChunkId.of(1, 1, 101);
  private static final int ENTRY_BYTES = PackFormat.maxEntryBytes(BLOCK_BYTES, BLOCK_BYTES);

  @TempDir Path directory;

  private final FakeCluster cluster = new FakeCluster();
  private final StoreRegistry stores = new StoreRegistry("test", Role.WORKER, Optional.empty());
  private final List<PackSource> chunks = new ArrayList<>();
  private final ByteBuffer original = ByteBuffer.allocate(3 * ENTRY_BYTES);

  P6PackWorkerTest() throws Exception {}

  @BeforeEach
  void writeSource() throws IOException {
    Files.createDirectories(file(SOURCE).getParent());
    Files.createFile(directory.resolve("test").resolve(StoreKeys.MARKER));
    stores.update(List.of(new StoreDescriptor(STORE, "cold", "file:" + directory, "", "", "")), 1);
    stores.takeOwnership(STORE);
    for (int i = 0; i < 3; i++) {
      byte[] block = new byte[BLOCK_BYTES + BlockLayout.TAG_BYTES];
      new Random(i).nextBytes(block);
      PackSource.Builder chunk =
          PackSource.newBuilder()
              .setChunk(message(ChunkId.of(1, 1, i + 1)))
              .setLength(BLOCK_BYTES)
              .setCiphertextDigest(
                  CiphertextReader.digest(List.of(block), BLOCK_BYTES, Algorithm.SHA_512));
      for (ChunkId pack : List.of(SOURCE, TARGET)) {
        chunk.addCopies(
            PackMessages.toProto(new PackRange(STORE, pack, original.position(), ENTRY_BYTES)));
      }
      chunks.add(chunk.build());
      PackFormat.write(original, ChunkId.of(1, 1, i + 1), List.of(ByteBuffer.wrap(block)));
    }
    Files.write(file(SOURCE), original.array());
  }

  @AfterEach
  void close() throws Exception {
    cluster.close();
    stores.close();
  }

  private Path file(ChunkId pack) {
    return directory.resolve("test").resolve(StoreKeys.pack(pack));
  }

  private static io.skerry.proto.rpc.ChunkId message(ChunkId id) {
    return io.skerry.proto.rpc.ChunkId.newBuilder().setHigh(id.high()).setLow(id.low()).build();
  }

  private byte[] corrupt(ChunkId pack, int entry) throws IOException {
    byte[] bytes = Files.readAllBytes(file(pack));
    bytes[entry * ENTRY_BYTES + 100] ^= 1;
    Files.write(file(pack), bytes);
    return bytes;
  }

  private PackResult run(PackTask.Kind kind, PackContent content, List<PackSource> sources)
      throws IOException {
    PackTask task =
        PackTask.newBuilder()
            .setKind(kind)
            .setStore(STORE)
            .setPack(message(TARGET))
            .setContent(content)
            .setBlockBytes(BLOCK_BYTES)
            .addAllChunks(sources)
            .build();
    var nodes = ((ClusterConnection) cluster.skerry()).data().nodes();
    return new PackWorker(task, new CiphertextReader(nodes), stores).run();
  }

  private PackResult write() throws IOException {
    return run(PackTask.Kind.WRITE, PackContent.getDefaultInstance(), chunks);
  }

  @Test
  void aChunkThatDoesNotMatchItsDigestIsSkippedAndReported() throws IOException {
    chunks.set(
        1,
        chunks.get(1).toBuilder().setCiphertextDigest(chunks.get(0).getCiphertextDigest()).build());
    PackResult result = write();
    assertEquals(List.of(chunks.get(1).getChunk()), result.getFailedList());
    assertEquals(List.of(message(SOURCE)), result.getSuspectPacksList());
    assertEquals(2L * ENTRY_BYTES, Files.size(file(TARGET)));
  }

  @Test
  void corruptTruncatedAndMissingObjectsAreRestoredExactly() throws IOException {
    PackContent content = write().getContent();
    corrupt(TARGET, 1);
    assertRepaired(content);
    Files.write(file(TARGET), Arrays.copyOf(original.array(), ENTRY_BYTES + 5));
    assertRepaired(content);
    Files.write(file(TARGET), new byte[5], StandardOpenOption.APPEND);
    assertRepaired(content);
    Files.delete(file(TARGET));
    assertRepaired(content);
  }

  private void assertRepaired(PackContent content) throws IOException {
    assertEquals(
        PackResult.newBuilder().setContent(content).build(),
        run(PackTask.Kind.REPAIR, content, chunks));
    assertArrayEquals(original.array(), Files.readAllBytes(file(TARGET)));
  }

  @Test
  void anObjectThatCannotBeRestoredIsLeftAlone() throws IOException {
    PackContent content = write().getContent();
    corrupt(SOURCE, 1);
    byte[] damaged = corrupt(TARGET, 1);
    assertEquals(
        List.of(chunks.get(1).getChunk()),
        run(PackTask.Kind.REPAIR, content, chunks).getFailedList());
    assertArrayEquals(damaged, Files.readAllBytes(file(TARGET)));

    Files.delete(file(TARGET));
    assertEquals(3, run(PackTask.Kind.REPAIR, content, chunks).getFailedCount());
    assertFalse(Files.exists(file(TARGET)));
  }

  @Test
  void damageToDeletedChunksChangesOnlyTheChecksum() throws IOException {
    PackContent content = write().getContent();
    corrupt(TARGET, 2);
    PackResult result = run(PackTask.Kind.REPAIR, content, chunks.subList(0, 2));
    assertEquals(List.of(), result.getFailedList());
    assertNotEquals(content.getMd5(), result.getContent().getMd5());
    assertEquals(
        run(PackTask.Kind.CHECK, content, List.of()).getContent().getTag(),
        result.getContent().getTag());
  }
}
