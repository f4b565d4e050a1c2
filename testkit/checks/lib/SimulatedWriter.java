import com.google.protobuf.ByteString;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.ApplyBatchRequest;
import io.skerry.proto.rpc.BatchEntry;
import io.skerry.proto.rpc.BatchResult;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.codec.ChunkMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/// Creates files of one chunk each with the requests of `skerry put -r`, but hands the chunks to
/// simulated nodes. Thread-safe.
@SuppressWarnings("DefaultPackage") // launched from source
final class SimulatedWriter {
  static final String NAMESPACE = "large";

  private static final int SALT_BYTES = 16;
  private static final int MIN_REPLICAS = 2;
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final SimulatedFleet fleet;
  private final MetadataCalls calls;
  private final RemotePath root;

  SimulatedWriter(ClientConfig config, SimulatedFleet fleet) throws IOException {
    this.fleet = fleet;
    this.root = RemotePath.parse("/" + NAMESPACE);
    MetadataRouter router =
        new MetadataRouter(
            new ChannelPool(config.tls()),
            config.servers(),
            config.leaderHints(),
            config.callTimeout(),
            Optional.empty());
    this.calls =
        new MetadataCalls(router, new Sessions(router, /* delegations= */ false), Optional.empty());
  }

  /// Creates up to 256 files in an existing directory, and returns the chunk of the first.
  ChunkKey create(List<String> directory, int count) throws SkerryException {
    var allocate =
        AllocateChunksRequest.newBuilder().setNamespace(NAMESPACE).setChunks(count).setKeys(count);
    AllocateChunksReply allocated =
        calls.allocate(
            root, NamespaceServiceGrpc.getAllocateChunksMethod(), id -> allocate.setId(id).build());
    List<BatchEntry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ChunkGrant grant = allocated.getGrants(i);
      BatchEntry.Builder entry = BatchEntry.newBuilder();
      entry
          .getFileBuilder()
          .setNamespace(NAMESPACE)
          .addAllNames(directory)
          .addNames("IMG_%09d.jpg".formatted(grant.getChunk().getLow()));
      entry.getAttributesBuilder().setMode(0b110_100_100);
      entry.getDataBuilder().setKey(allocated.getKeys(i).getId()).addChunks(write(grant));
      entries.add(entry.build());
    }
    for (int done = 0; done < count; ) {
      var batch = ApplyBatchRequest.newBuilder().addAllEntries(entries.subList(done, count));
      for (BatchResult result :
          calls
              .mutate(
                  root, NamespaceServiceGrpc.getApplyBatchMethod(), id -> batch.setId(id).build())
              .getResultsList()) {
        if (result.hasError()) {
          throw new IllegalStateException(result.getError().getMessage());
        }
        fleet.onCommitted(key(allocated.getGrants(done++)));
      }
    }
    return key(allocated.getGrants(0));
  }

  private NewChunk write(ChunkGrant grant) {
    int length = SimulatedStore.describe(key(grant)).length();
    NewChunk.Builder chunk =
        NewChunk.newBuilder()
            .setChunk(grant.getChunk())
            .setLength(length)
            .setStoredBytes(length)
            .setSalt(random(SALT_BYTES))
            .setCiphertextDigest(random(CiphertextDigest.BYTES));
    // Like a real client, retries while too few nodes are serving.
    for (int attempt = 0; chunk.getReceiptsCount() < MIN_REPLICAS && attempt < 300; attempt++) {
      if (attempt > 0) {
        System.err.println("too few nodes are serving placement group " + grant.getPg());
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
      chunk.clearReceipts();
      grant.getMembersList().stream()
          .flatMap(member -> fleet.node(member.getNode()).stream())
          .forEach(node -> node.write(grant).ifPresent(chunk::addReceipts));
    }
    return chunk.build();
  }

  private static ChunkKey key(ChunkGrant grant) {
    return new ChunkKey(grant.getPg(), ChunkMessages.chunk(grant.getChunk()));
  }

  /// Real salts and digests do not compress either.
  private static ByteString random(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
