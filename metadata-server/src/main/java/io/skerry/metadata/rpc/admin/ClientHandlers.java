package io.skerry.metadata.rpc.admin;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.membership.LoadHistory;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.load.LoadRanking;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.ClientInfo;
import io.skerry.proto.rpc.ClientServiceGrpc;
import io.skerry.proto.rpc.DescribeLoadReply;
import io.skerry.proto.rpc.DescribeLoadRequest;
import io.skerry.proto.rpc.EvictClientReply;
import io.skerry.proto.rpc.EvictClientRequest;
import io.skerry.proto.rpc.ListSessionsReply;
import io.skerry.proto.rpc.ListSessionsRequest;
import io.skerry.proto.rpc.SessionInfo;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.Requester;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// gRPC handlers that show who uses the cluster, and evict clients.
public record ClientHandlers(HandlerDependencies shared, LoadHistory load)
    implements BindableService {
  private static final int PAGE_SESSIONS = 5_000;
  private static final int MAX_LOAD_ROWS = 1_000;

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(ClientServiceGrpc.getServiceDescriptor())
        .unary(ClientServiceGrpc.getListSessionsMethod(), this::list)
        .unary(ClientServiceGrpc.getEvictClientMethod(), this::evict)
        .unary(ClientServiceGrpc.getDescribeLoadMethod(), this::describeLoad)
        .build();
  }

  private ListSessionsReply list(ListSessionsRequest request) {
    GroupReplica replica = shared.resolver().leader(request.getGroup());
    var _ = shared.resolver().authorization().requireAdminOrOperator();
    return shared
        .calls()
        .scan(replica, view -> page(replica, view, request.getAfterSession()))
        .setLastGroup(shared.resolver().snapshot().lastGroup())
        .build();
  }

  private ListSessionsReply.Builder page(GroupReplica replica, StateReader view, long after) {
    List<Session> sessions = view.scan(Session.all().after(Session.key(after)), PAGE_SESSIONS);
    SessionLeases leases = shared.mutations().leases(replica);
    Map<Long, Integer> openFiles = replica.openFiles().countBySession();
    Map<Long, Integer> writeDelegations =
        view.scanAll(WriteDelegations.all()).stream()
            .flatMap(row -> row.held().stream())
            .collect(Collectors.toMap(WriteDelegation::session, _ -> 1, Integer::sum));
    ListSessionsReply.Builder reply = ListSessionsReply.newBuilder();
    for (Session session : sessions.stream().filter(it -> !it.principal().isEmpty()).toList()) {
      SessionInfo.Builder info =
          reply
              .addSessionsBuilder()
              .setClient(client(session))
              .setOpenedAtMillis(session.openedAtMillis())
              .setUnreachable(leases.isExpired(session.id()))
              .setLocks(session.locks())
              .setReadDelegations(replica.delegations().delegatedKeys(session.id()))
              .setWriteDelegations(writeDelegations.getOrDefault(session.id(), 0))
              .setOpenFiles(openFiles.getOrDefault(session.id(), 0));
      shared
          .resolver()
          .load()
          .meter()
          .idleTime(session.client())
          .ifPresent(idle -> info.setIdleMillis(idle.toMillis()));
    }
    return reply.setNextSession(sessions.size() < PAGE_SESSIONS ? 0 : sessions.getLast().id());
  }

  private static ClientInfo client(Session session) {
    String[] principal = session.owner().split("/", 2);
    boolean visitor = !Caller.principalOf(session.principal()).equals(session.owner());
    String user =
        Role.parse(principal[0]).map(role -> Requester.userOf(role, principal[1])).orElse("");
    String suffix = visitor ? " (links)" : Caller.scopeOf(session.principal()).volumeSuffix();
    return LoadRanking.client(user + suffix, session.client());
  }

  /// The sessions end only with their leases, because the client relies on its locks and write
  /// delegations until then.
  private EvictClientReply evict(EvictClientRequest request) {
    GroupReplica replica = shared.resolver().leader(request.getGroup());
    var _ = shared.resolver().authorization().requireAdmin();
    List<Session> sessions = shared.calls().scan(replica, view -> selected(view, request));
    SessionLeases leases = shared.mutations().leases(replica);
    EvictClientReply.Builder reply =
        EvictClientReply.newBuilder()
            .setLeaseMillis(leases.leaseMillis())
            .setLastGroup(shared.resolver().snapshot().lastGroup());
    for (Session session : sessions) {
      reply.addSessions(session.id());
      if (!session.principal().isEmpty() && leases.revoke(session.id())) {
        ClientInfo client = client(session);
        String action =
            "EvictClient %s user=%s host=%s session=%d locks=%d"
                .formatted(
                    client.getId(),
                    client.getUser(),
                    client.getHost(),
                    session.id(),
                    session.locks());
        Audit.record(CurrentCall.identity().principal(), action, "done");
      }
    }
    return reply.build();
  }

  /// A session without a principal is being ended, and may still hold locks.
  private static List<Session> selected(StateReader view, EvictClientRequest request) {
    boolean first = request.getSessionsCount() == 0;
    Stream<Session> candidates =
        first
            ? view.scanAll(Session.all()).stream()
            : request.getSessionsList().stream().flatMap(id -> view.get(Session.key(id)).stream());
    return candidates
        .filter(it ->
            it.principal().isEmpty() ? !first : client(it).getId().equals(request.getClient()))
        .toList();
  }

  private DescribeLoadReply describeLoad(DescribeLoadRequest request) {
    GroupReplica root = shared.resolver().root();
    var _ = shared.resolver().authorization().requireAdminOrOperator();
    if (request.getLimit() < 1 || request.getLimit() > MAX_LOAD_ROWS) {
      throw RpcException.invalid("the number of rows must be 1 to " + MAX_LOAD_ROWS);
    }
    var ranking =
        new LoadRanking(
            shared.resolver().snapshot().namespaces().stream()
                .collect(Collectors.toMap(Namespace::id, Namespace::name)));
    return shared
        .calls()
        .runOnScanPool(
            root,
            () -> {
              load.forEach(ranking::add);
              return ranking.busiest(request.getLimit());
            });
  }
}
