package io.skerry.metadata.rpc.admin;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.store.AddStore;
import io.skerry.metadata.command.store.RemoveStore;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.StoreReports;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.AddStoreReply;
import io.skerry.proto.rpc.AddStoreRequest;
import io.skerry.proto.rpc.ListStoresReply;
import io.skerry.proto.rpc.RemoveStoreReply;
import io.skerry.proto.rpc.RemoveStoreRequest;
import io.skerry.proto.rpc.ServerStoreReport;
import io.skerry.proto.rpc.StoreDefinition;
import io.skerry.proto.rpc.StoreDescription;
import io.skerry.proto.rpc.StoreServiceGrpc;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreRegistry;
import io.skerry.store.StoreSetup;
import io.skerry.store.StoreUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// gRPC handlers for external stores. Operators may only list.
public final class StoreHandlers implements BindableService {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHandlers.class);
  private static final int PAGE_ROWS = 1_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final StoreRegistry registry;
  private final StoreReports reports;
  private final StoreSetup setup;

  public StoreHandlers(HandlerDependencies shared, StoreReports reports, StoreSetup setup) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.registry = shared.stores();
    this.reports = reports;
    this.setup = setup;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(StoreServiceGrpc.getServiceDescriptor())
        .unary(StoreServiceGrpc.getAddStoreMethod(), this::add)
        .unary(StoreServiceGrpc.getListStoresMethod(), _ -> list())
        .unary(StoreServiceGrpc.getRemoveStoreMethod(), this::remove)
        .build();
  }

  private AddStoreReply add(AddStoreRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    var requested = new AddStore(caller, parse(request.getStore()));
    Optional<ExternalStore> relocated = calls.read(root, requested::relocated);
    var command =
        relocated.map(it -> new AddStore(caller, requested.withId(it.id()))).orElse(requested);
    var _ = calls.read(root, command::check);
    if (resolver.snapshot().isRestorePending()) {
      throw RpcException.invalid(
          "a restored cluster does not write to stores; unless this is a rehearsal, first run:"
              + " skerry backup finalize-restore");
    }
    StoreDescriptor store = RootGroupSnapshot.info(command.store());
    return Audit.recordChange(
        ("AddStore " + store.name() + " " + store.url() + " " + store.endpoint()).strip(),
        () -> {
          List<String> warnings =
              claim(store, relocated, calls.read(root, command::predecessor).isPresent());
          GroupCalls.Applied applied = mutations.submit(root, caller, request.getId(), command);
          return AddStoreReply.newBuilder()
              .setCreated(!applied.outcome().ids().isEmpty())
              .addAllWarnings(warnings)
              .build();
        });
  }

  /// Errors do not repeat the input, which may contain a secret.
  private static ExternalStore parse(StoreDefinition store) {
    if (!store.getRegion().matches("[\\w-]{0,63}")) {
      throw RpcException.invalid("--region must be the name of a region, such as eu-central-1");
    }
    if (!store.getSite().matches("([a-z0-9][a-z0-9-]{0,62})?")) {
      throw RpcException.invalid(
          "--store-site must be 1 to 63 lower-case letters, digits and hyphens");
    }
    try {
      StoreUrl url = StoreUrl.parse(store.getUrl());
      if (url instanceof StoreUrl.Directory
          && !(store.getEndpoint() + store.getRegion()).isEmpty()) {
        throw RpcException.invalid("--endpoint and --region apply only to s3:// URLs");
      }
      String endpoint = StoreUrl.endpoint(store.getEndpoint());
      return new ExternalStore(
          0, store.getName(), url.toString(), endpoint, store.getRegion(), store.getSite(), false);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private List<String> claim(
      StoreDescriptor store, Optional<ExternalStore> relocated, boolean known) {
    List<StoreDescriptor> registered = resolver.snapshot().storeDescriptors();
    try {
      return relocated.isPresent()
          ? setup.relocate(RootGroupSnapshot.info(relocated.get()), store, registered)
          : setup.claim(store, registered, known);
    } catch (StoreException e) {
      throw RpcException.invalid("cannot add " + e.getMessage());
    }
  }

  private RemoveStoreReply remove(RemoveStoreRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    var command = new RemoveStore(caller, request.getName());
    // If the check fails, so does the command, unless this is the retry of a request that
    // succeeded.
    Optional<StoreDescriptor> store = calls.read(root, view -> removable(command, view));
    String name = request.getName().replaceAll("[^\\w.-]", "?");
    return Audit.recordChange(
        "RemoveStore " + name + (request.getForce() ? " force" : ""),
        () -> {
          if (!request.getForce()) {
            store.ifPresent(this::requireEmpty);
          }
          mutations.submit(root, caller, request.getId(), command);
          store.ifPresent(this::release);
          return RemoveStoreReply.getDefaultInstance();
        });
  }

  private static Optional<StoreDescriptor> removable(RemoveStore command, StateReader state) {
    try {
      return Optional.of(RootGroupSnapshot.info(command.check(state)));
    } catch (RejectedException e) {
      return Optional.empty();
    }
  }

  private void requireEmpty(StoreDescriptor store) {
    boolean holdsData = false;
    for (GroupReplica replica : resolver.groups().data()) {
      holdsData |= calls.scan(replica, view -> hasPack(view, store.id()));
    }
    try {
      if (holdsData || setup.holdsData(store)) {
        throw RpcException.invalid(
            ("store %s still holds data, which is returned to the storage nodes and deleted in the"
                    + " background; try again later, or abandon it with --force")
                .formatted(store.name()));
      }
    } catch (StoreException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("removing an unreachable store");
    }
  }

  private static boolean hasPack(StateReader state, int store) {
    RowRange<Pack> range = Pack.all();
    while (true) {
      List<Pack> page = state.scan(range, PAGE_ROWS);
      boolean found = page.stream().anyMatch(it -> it.store() == store);
      if (found || page.size() < PAGE_ROWS) {
        return found;
      }
      range = range.after(page.getLast().key());
    }
  }

  private void release(StoreDescriptor store) {
    // Otherwise the registry could replace the marker.
    registry.update(resolver.snapshot().storeDescriptors(), setup.incarnation());
    try {
      setup.release(store);
    } catch (StoreException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("cannot delete a store's marker");
    }
  }

  private ListStoresReply list() {
    GroupReplica root = resolver.root();
    var _ = resolver.authorization().requireAdminOrOperator();
    var _ = calls.read(root, view -> view.index());
    RootGroupSnapshot rows = resolver.snapshot();
    List<TierTotal> totals = new ArrayList<>();
    for (GroupReplica replica : resolver.groups().data()) {
      totals.addAll(calls.readApplied(replica, view -> view.scanAll(TierTotal.all())));
    }
    ListStoresReply.Builder reply = ListStoresReply.newBuilder();
    rows.storeDescriptors().forEach(store -> reply.addStores(describe(store, rows, totals)));
    return reply.build();
  }

  private StoreDescription describe(
      StoreDescriptor store, RootGroupSnapshot rows, List<TierTotal> totals) {
    int id = store.id();
    Map<Integer, String> namespaces = new TreeMap<>();
    rows.namespaces().stream()
        .filter(namespace -> namespace.tiering().filter(it -> it.store() == id).isPresent())
        .forEach(namespace -> namespaces.put(namespace.id(), namespace.name()));
    Tier soleCopy = new Tier(/* local= */ false, List.of(id));
    StoreDescription.Builder description =
        StoreDescription.newBuilder()
            .setStore(store.toProto())
            .addAllNamespaces(namespaces.values())
            .setBackups(
                (int)
                    rows.backups().stream().filter(it -> it.store() == id && it.complete()).count())
            .setStoredBytes(bytes(totals, it -> it.tier().stores().contains(id)))
            .setSoleCopyBytes(bytes(totals, it -> it.tier().equals(soleCopy)))
            .setBacklogBytes(
                bytes(
                    totals,
                    it -> namespaces.containsKey(it.namespace()) && it.tier().canBeCopiedTo(id)));
    reports
        .byServer()
        .forEach((server, statuses) -> {
          ServerStoreReport.Builder report = description.addServersBuilder().setServer(server);
          statuses.stream()
              .filter(it -> it.store() == id)
              .forEach(it -> report.setReport(it.toProto()));
        });
    return description.build();
  }

  private static long bytes(List<TierTotal> totals, Predicate<TierTotal> filter) {
    return totals.stream().filter(filter).mapToLong(TierTotal::bytes).sum();
  }
}
