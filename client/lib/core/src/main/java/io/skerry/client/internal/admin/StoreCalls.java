package io.skerry.client.internal.admin;

import io.skerry.client.admin.StoreSpec;
import io.skerry.client.admin.StoreSummary;
import io.skerry.client.admin.StoreSummary.State;
import io.skerry.client.admin.Stores;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AddStoreReply;
import io.skerry.proto.rpc.AddStoreRequest;
import io.skerry.proto.rpc.ListStoresRequest;
import io.skerry.proto.rpc.RemoveStoreRequest;
import io.skerry.proto.rpc.ServerStoreReport;
import io.skerry.proto.rpc.StoreDefinition;
import io.skerry.proto.rpc.StoreDescription;
import io.skerry.proto.rpc.StoreServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Implements the administration of external stores.
final class StoreCalls implements Stores {
  /// Longer than a server waits for a store that does not respond.
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

  /// The time in which the servers retry a store that was failing. A store that is added again
  /// keeps its ID, so even its first reports can describe a problem that has been corrected.
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 200;

  private final MetadataCalls calls;

  StoreCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public Added add(StoreSpec spec) throws SkerryException {
    StoreDefinition definition =
        StoreDefinition.newBuilder()
            .setName(spec.name())
            .setUrl(spec.url())
            .setEndpoint(spec.endpoint().orElse(""))
            .setRegion(spec.region().orElse(""))
            .setSite(spec.site().orElse(""))
            .build();
    AddStoreReply reply =
        calls.administer(
            StoreServiceGrpc.getAddStoreMethod(),
            id -> AddStoreRequest.newBuilder().setId(id).setStore(definition).build());
    StoreSummary store = awaitChecks(spec.name());
    List<String> warnings = new ArrayList<>(reply.getWarningsList());
    for (StoreSummary.Server server : store.servers()) {
      if (server.problem().isPresent()) {
        if (reply.getCreated()) {
          remove(spec.name(), /* force= */ false);
        }
        throw new SkerryException(
            ErrorCode.INVALID_ARGUMENT,
            "",
            server.name()
                + " cannot use "
                + server.problem().get()
                + (reply.getCreated() ? "; the store was not added" : ""));
      }
      if (server.state() == State.CHECKING) {
        warnings.add(
            server.name()
                + " has not checked the store yet; see: "
                + ShellCommand.of("skerry store show %s", spec.name()));
      }
    }
    return new Added(store, warnings);
  }

  private StoreSummary awaitChecks(String name) throws SkerryException {
    long start = System.nanoTime();
    while (true) {
      StoreSummary store = get(name);
      Duration timeout =
          switch (store.state()) {
            case CHECKING -> CHECK_TIMEOUT;
            case FAILING -> RECOVERY_TIMEOUT;
            case OK, READ_ONLY -> Duration.ZERO;
          };
      if (System.nanoTime() - start >= timeout.toNanos()) {
        return store;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return store;
      }
    }
  }

  @Override
  public List<StoreSummary> list() throws SkerryException {
    return calls
        .queryCluster(
            StoreServiceGrpc.getListStoresMethod(), ListStoresRequest.getDefaultInstance())
        .getStoresList()
        .stream()
        .map(StoreCalls::summary)
        .toList();
  }

  @Override
  public StoreSummary get(String name) throws SkerryException {
    return list().stream()
        .filter(it -> it.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            new SkerryException(
                ErrorCode.NOT_FOUND, "", "no such store: " + name + "; see: skerry store list"));
  }

  private static StoreSummary summary(StoreDescription description) {
    StoreDefinition store = description.getStore();
    List<StoreSummary.Server> servers =
        description.getServersList().stream().map(StoreCalls::server).toList();
    return new StoreSummary(
        store.getName(),
        store.getUrl(),
        nonEmpty(store.getEndpoint()),
        nonEmpty(store.getRegion()),
        nonEmpty(store.getSite()),
        servers.stream()
            .map(StoreSummary.Server::state)
            .max(Comparator.naturalOrder())
            .orElse(State.CHECKING),
        description.getNamespacesList(),
        description.getBackups(),
        description.getStoredBytes(),
        description.getSoleCopyBytes(),
        description.getBacklogBytes(),
        servers);
  }

  private static StoreSummary.Server server(ServerStoreReport server) {
    Optional<String> problem = nonEmpty(server.getReport().getProblem());
    State state;
    if (!server.hasReport()) {
      state = State.CHECKING;
    } else if (problem.isPresent()) {
      state = State.FAILING;
    } else {
      state = server.getReport().getReadOnly() ? State.READ_ONLY : State.OK;
    }
    return new StoreSummary.Server(server.getServer(), state, problem);
  }

  private static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }

  @Override
  public void remove(String name, boolean force) throws SkerryException {
    calls.administer(
        StoreServiceGrpc.getRemoveStoreMethod(),
        id -> RemoveStoreRequest.newBuilder().setId(id).setName(name).setForce(force).build());
  }
}
