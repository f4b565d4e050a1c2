package io.skerry.metadata.rpc.audit;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.proto.rpc.AuditServiceGrpc;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.proto.rpc.SearchAuditReply;
import io.skerry.proto.rpc.SearchAuditRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Searches the audit logs of all metadata servers.
///
/// @param channels returns the connection to a server's address
public record AuditHandlers(
    RequestResolver resolver, AuditLog log, Function<String, Channel> channels)
    implements BindableService {
  private static final long PEER_TIMEOUT_MILLIS = 3_000;

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(AuditServiceGrpc.getServiceDescriptor())
        .unary(AuditServiceGrpc.getSearchAuditMethod(), this::search)
        .build();
  }

  /// Serves the search of the root group's leader.
  public SearchAuditReply read(SearchAuditRequest request) {
    BlockingPolicy.requireBlockingThread();
    return log.search(request);
  }

  private SearchAuditReply search(SearchAuditRequest request) {
    BlockingPolicy.requireBlockingThread();
    var _ = resolver.root();
    var _ = resolver.authorization().requireAdmin();
    AuditSearch.validate(request);
    List<SearchAuditReply> pages = new ArrayList<>();
    Map<String, Future<SearchAuditReply>> pending = new LinkedHashMap<>();
    for (Peer peer : resolver.snapshot().topology().peersIncludingRemoved()) {
      if (!peer.isMember()) {
        // The time of the removal is unknown. The smallest one puts the gap on the last page.
        long until = request.getSinceMicros() + 1;
        pages.add(missing(peer.name(), until, "was removed, and any records with it"));
      } else if (!peer.name().equals(log.server())) {
        pending.put(
            peer.name(),
            PeerServiceGrpc.newFutureStub(channels.apply(peer.address()))
                .withDeadlineAfter(PEER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .readAudit(request));
      }
    }
    pages.add(log.search(request));
    pending.forEach((name, page) -> pages.add(await(name, page)));
    return AuditSearch.merge(request, pages);
  }

  private static SearchAuditReply await(String server, Future<SearchAuditReply> page) {
    try {
      return page.get();
    } catch (ExecutionException e) {
      return missing(server, 0, "did not respond, so its records are missing");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.retry("the server is stopping");
    }
  }

  private static SearchAuditReply missing(String server, long untilMicros, String description) {
    return SearchAuditReply.newBuilder()
        .addGaps(AuditSearch.gap(server, untilMicros, description))
        .build();
  }
}
