package io.skerry.storage.testing;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// An external store in a directory, with one pack per chunk.
public final class TestPacks {
  private static final int STORE = 1;

  /// Entries do not start at the beginning of their pack.
  private static final int OFFSET = 100;

  private final String cluster;
  private final Path root;
  private final StoreDescriptor info;

  public TestPacks(Path directory, String cluster) throws IOException {
    this.cluster = cluster;
    this.root = Files.createDirectories(directory.resolve(cluster));
    this.info = new StoreDescriptor(STORE, "cold", "file:" + directory, "", "", "");
    Files.createFile(root.resolve(StoreKeys.MARKER));
    try (StoreRegistry stores = registry()) {
      stores.takeOwnership(STORE);
    }
  }

  public StoreDescriptor info() {
    return info;
  }

  /// Returns a new registry that knows this store.
  public StoreRegistry registry() {
    StoreRegistry stores = new StoreRegistry(cluster, Role.METADATA, Optional.empty());
    stores.update(List.of(info), FakeMembershipService.INCARNATION);
    return stores;
  }

  /// Writes or replaces the pack of a chunk.
  public PackRange put(ChunkId id, TestChunk chunk) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(OFFSET + PackFormat.maxEntryBytes(chunk.length(), chunk.blockBytes()));
    PackFormat.write(bytes.position(OFFSET), id, chunk.blocks());
    ChunkId pack = new ChunkId(id.high(), id.low() + 1_000_000);
    PackRange range = new PackRange(STORE, pack, OFFSET, bytes.position() - OFFSET);
    Files.createDirectories(root.resolve(StoreKeys.packs()));
    Files.write(file(range), bytes.array());
    return range;
  }

  public Path file(PackRange range) {
    return root.resolve(StoreKeys.pack(range.pack()));
  }
}
