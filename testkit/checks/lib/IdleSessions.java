import io.skerry.client.config.ClientConfig;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.LeaseFilesRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Opens sessions in /demo over one connection, prints "open", and keeps them alive until killed.
///
/// Arguments: `IDENTITY_DIR SERVER COUNT`. Used by the idle-sessions check.
@SuppressWarnings("DefaultPackage") // launched from source
final class IdleSessions {
  private static final int OPENING_THREADS = 32;

  public static void main(String[] arguments) throws Exception {
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[0]), List.of(arguments[1]));
    MetadataRouter router =
        new MetadataRouter(
            new ChannelPool(config.tls()),
            config.servers(),
            config.leaderHints(),
            config.callTimeout(),
            Optional.empty());
    Callable<Object> open =
        () ->
            new MetadataCalls(
                    router, new Sessions(router, /* delegations= */ false), Optional.empty())
                .callInSession(
                    "demo",
                    SessionServiceGrpc.getLeaseFilesMethod(),
                    id ->
                        LeaseFilesRequest.newBuilder().setNamespace("demo").setSession(id).build());
    try (var threads = Executors.newFixedThreadPool(OPENING_THREADS)) {
      for (var opened :
          threads.invokeAll(Collections.nCopies(Integer.parseInt(arguments[2]), open))) {
        opened.get();
      }
    }
    System.out.println("open");
    Thread.currentThread().join();
  }
}
