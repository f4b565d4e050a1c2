package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.command.tiering.RecallChunks;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.query.LocateData;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.DataCursor;
import io.skerry.proto.rpc.LocateDataReply;
import io.skerry.proto.rpc.LocateDataRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.Name;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.store.StoreStatus;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Implements `LocateData` and `RecallData`.
final class DataLocationCalls {
  private final HandlerDependencies shared;
  private final FileCalls files;

  DataLocationCalls(HandlerDependencies shared, FileCalls files) {
    this.shared = shared;
    this.files = files;
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(NamespaceServiceGrpc.getLocateDataMethod(), this::locate)
        .unary(NamespaceServiceGrpc.getRecallDataMethod(), this::recall);
  }

  private LocateDataReply locate(LocateDataRequest request) {
    BlockingPolicy.requireBlockingThread();
    return reply(page(files.resolve(request.getTree()), request, request.getReadableOnly()));
  }

  private LocateDataReply recall(LocateDataRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileCalls.ResolvedFile resolved = files.resolve(request.getTree());
    LocateData.Page page = page(resolved, request, /* readableOnly= */ true);
    if (!page.storedChunks().isEmpty()) {
      Mutations mutations = shared.mutations();
      mutations.submitWithoutSession(
          resolved.location().replica(),
          Caller.SERVICE,
          new RecallChunks(mutations.nowMillis(), page.storedChunks()));
    }
    return reply(page);
  }

  private LocateData.Page page(
      FileCalls.ResolvedFile resolved, LocateDataRequest request, boolean readableOnly) {
    var cursor =
        new LocateData.Cursor(
            request.getCursor().getNamesList().stream().map(RequestMapper::name).toList(),
            RequestMapper.size(request.getCursor().getOffset()));
    var query =
        new LocateData(
            resolved.caller(), resolved.target(), cursor, readableOnly, RecallChunks.MAX_CHUNKS);
    return shared.calls().scan(resolved.location().replica(), query::execute);
  }

  private LocateDataReply reply(LocateData.Page page) {
    Map<String, Long> stores = new TreeMap<>();
    for (ExternalStore store : shared.resolver().snapshot().stores()) {
      Optional.ofNullable(page.bytesByStore().get(store.id()))
          .ifPresent(bytes -> stores.put(store.name(), bytes));
    }
    LocateDataReply.Builder reply =
        LocateDataReply.newBuilder()
            .setLocation(
                HealthMessages.encode(
                    new DataLocation(page.localBytes(), page.externalBytes(), stores)))
            .setDamagedBytes(page.damagedBytes())
            .setInaccessible(page.inaccessible())
            .setStoreFailure(storeFailure(page).orElse(""));
    page.next()
        .ifPresent(next ->
            reply.setCursor(
                DataCursor.newBuilder()
                    .addAllNames(next.names().stream().map(Name::value).toList())
                    .setOffset(next.offset())));
    return reply.build();
  }

  private Optional<String> storeFailure(LocateData.Page page) {
    return shared.stores().status().stream()
        .filter(it -> !it.problem().isEmpty())
        .filter(it -> page.externalBytes() > 0 && page.bytesByStore().containsKey(it.store()))
        .map(StoreStatus::problem)
        .findFirst();
  }
}
