import io.grpc.StatusRuntimeException;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.RenewReceiptRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Presents the write capabilities in a file to their storage nodes and prints each response. If
/// the file does not exist, first allocates a chunk in /demo. The chunk is never written, so a node
/// that accepts the capability reports it as not found.
///
/// Arguments: `FILE IDENTITY_DIR SERVER...`. Used by the key-compromise check.
@SuppressWarnings("DefaultPackage") // launched from source
final class CapabilityProbe {
  public static void main(String[] arguments) throws Exception {
    Path file = Path.of(arguments[0]);
    List<String> servers = List.of(arguments).subList(2, arguments.length);
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[1]), servers);
    ChannelPool channels = new ChannelPool(config.tls());
    if (!Files.exists(file)) {
      Files.write(file, allocate(config, channels).toByteArray());
    }
    AllocateChunksReply reply = AllocateChunksReply.parseFrom(Files.readAllBytes(file));
    for (ChunkReplica member :
        LocatedChunk.of(reply.getGrantsList(), reply.getNodesList()).getFirst().members()) {
      try {
        ChunkServiceGrpc.newBlockingStub(channels.storage(member.address(), member.name()))
            .withDeadlineAfter(1, TimeUnit.MINUTES)
            .renewReceipt(RenewReceiptRequest.newBuilder().setCapability(member.proof()).build());
      } catch (StatusRuntimeException e) {
        boolean expired = member.proof().getExpiresAtMillis() <= System.currentTimeMillis();
        System.out.println(
            member.name() + (expired ? " expired " : " unexpired ") + e.getMessage());
      }
    }
    System.exit(0);
  }

  private static AllocateChunksReply allocate(ClientConfig config, ChannelPool channels)
      throws Exception {
    MetadataRouter router =
        new MetadataRouter(
            channels,
            config.servers(),
            config.leaderHints(),
            config.callTimeout(),
            Optional.empty());
    var request = AllocateChunksRequest.newBuilder().setNamespace("demo").setChunks(1);
    return new MetadataCalls(
            router, new Sessions(router, /* delegations= */ false), Optional.empty())
        .allocate(
            RemotePath.parse("/demo"),
            NamespaceServiceGrpc.getAllocateChunksMethod(),
            id -> request.setId(id).build());
  }
}
