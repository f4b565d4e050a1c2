package io.skerry.metadata.rpc.admin;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.keys.StartReencryption;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.OldKeyUsage;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.GetReencryptionReply;
import io.skerry.proto.rpc.GetReencryptionRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListOldKeyUsageReply;
import io.skerry.proto.rpc.ListOldKeyUsageRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.ReencryptionInfo;
import io.skerry.proto.rpc.StartReencryptionRequest;
import io.skerry.proto.types.Job;
import java.util.Optional;
import java.util.function.Function;

/// Starts re-encryptions and reports on them. All calls require the admin role.
final class ReencryptionCalls {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;

  ReencryptionCalls(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(KeyServiceGrpc.getStartReencryptionMethod(), this::start)
        .unary(KeyServiceGrpc.getGetReencryptionMethod(), this::get)
        .unary(KeyServiceGrpc.getListOldKeyUsageMethod(), this::listUsage);
  }

  private MutationReply start(StartReencryptionRequest request) {
    return Audit.recordChange(
        "StartReencryption " + request.getNamespace(),
        () -> {
          Caller caller = resolver.authorization().requireAdmin();
          RequestResolver.Location location = resolver.locate(request.getNamespace());
          ClientCommand command =
              new StartReencryption(
                  mutations.nowMillis(),
                  caller,
                  location.namespace().id(),
                  request.getKeyVersion());
          return mutations.submit(location.replica(), caller, request.getId(), command).toReply();
        });
  }

  /// Reads the local replica, so that keys can be listed while a data group has no leader.
  Optional<ReencryptionInfo> summary(Namespace namespace) {
    return resolver
        .groups()
        .group(namespace.group())
        .flatMap(replica ->
            replica.readApplied(view -> usage(view, namespace).map(it -> info(it).build())));
  }

  private GetReencryptionReply get(GetReencryptionRequest request) {
    GetReencryptionReply.Builder reply = GetReencryptionReply.newBuilder();
    read(request.getNamespace(), this::details).ifPresent(reply::setReencryption);
    return reply.build();
  }

  private ListOldKeyUsageReply listUsage(ListOldKeyUsageRequest request) {
    Optional<HistoryIndex> after =
        Optional.of(request.getAfter())
            .filter(_ -> request.hasAfter())
            .map(it ->
                new HistoryIndex(
                    new RowKey<>(Table.EXTENT, it.getExtent().toByteArray()), it.getGeneration()));
    return read(request.getNamespace(), usage -> page(usage, after))
        .orElse(ListOldKeyUsageReply.getDefaultInstance());
  }

  private <R> Optional<R> read(String namespace, Function<OldKeyUsage, R> query) {
    var _ = resolver.authorization().requireAdmin();
    RequestResolver.Location location = resolver.locate(namespace);
    return calls.scan(location.replica(), view -> usage(view, location.namespace()).map(query));
  }

  private static Optional<OldKeyUsage> usage(StateReader state, Namespace namespace) {
    return state.get(Reencryption.key(namespace.id())).map(row -> new OldKeyUsage(state, row));
  }

  private ReencryptionInfo.Builder info(OldKeyUsage usage) {
    Reencryption row = usage.progress();
    boolean paused = !row.isComplete() && resolver.isPaused(Job.REENCRYPTION);
    return ReencryptionInfo.newBuilder()
        .setStartedMillis(row.startedMillis())
        .setScanning(row.isScanning())
        .setPendingFiles(row.pendingFiles())
        .setRewrittenBytes(row.rewrittenBytes())
        .setTotalBytes(row.totalBytes())
        .setWaitingFor(
            paused
                ? "the end of a pause: skerry job resume reencryption"
                : usage.obstacle().orElse(""));
  }

  private ReencryptionInfo details(OldKeyUsage usage) {
    ReencryptionInfo.Builder info = info(usage);
    usage
        .blockedFiles()
        .forEach(it -> info.addBlockedFilesBuilder().setPath(it.path()).setReason(it.reason()));
    return info.build();
  }

  private static ListOldKeyUsageReply page(OldKeyUsage usage, Optional<HistoryIndex> after) {
    OldKeyUsage.HistoryPage page = usage.history(after);
    var reply =
        ListOldKeyUsageReply.newBuilder()
            .addAllSnapshots(page.snapshots())
            .addAllVersionPaths(page.versions())
            .addAllBackups(usage.backups(page));
    page.last()
        .ifPresentOrElse(
            last ->
                reply
                    .getNextBuilder()
                    .setExtent(ByteString.copyFrom(last.original().bytes()))
                    .setGeneration(last.generation()),
            () -> reply.setReservedKeys(usage.reservedKeys()));
    return reply.build();
  }
}
