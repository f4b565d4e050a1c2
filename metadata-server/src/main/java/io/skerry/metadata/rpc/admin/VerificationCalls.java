package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.backup.BackupVerifier;
import io.skerry.metadata.command.backup.RecordBackupCheck;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.RepairPacksReply;
import io.skerry.proto.rpc.RepairPacksRequest;
import io.skerry.proto.rpc.VerifyBackupReply;
import io.skerry.proto.rpc.VerifyBackupRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.store.StoreException;
import java.util.List;
import java.util.Optional;

/// Verifies backups in external stores and requests repairs. All calls require the admin role.
final class VerificationCalls implements AutoCloseable {
  private static final int MAX_PACKS = 1_000;

  private final HandlerDependencies shared;
  private final RequestResolver resolver;
  private final ServerCursors<VerifyBackupReply> cursors = new ServerCursors<>();

  VerificationCalls(HandlerDependencies shared) {
    this.shared = shared;
    this.resolver = shared.resolver();
  }

  void bindTo(ServiceBuilder service) {
    service
        .unary(BackupServiceGrpc.getVerifyMethod(), "VerifyBackup", this::verify)
        .unary(BackupServiceGrpc.getRepairPacksMethod(), this::repair);
  }

  private VerifyBackupReply verify(VerifyBackupRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = resolver.authorization().requireAdmin();
    long id = request.getBackup();
    // On every request: the objects of a backup that was released meanwhile would look damaged.
    Backup backup =
        shared
            .calls()
            .read(root, view -> view.get(Backup.key(id)))
            .orElseThrow(() ->
                RpcException.notFound("Backup " + id + " is not retained; see skerry backup list"));
    if (backup.store() == 0) {
      throw RpcException.invalid(
          "Backup " + id + " contains no file data; only backups in a store can be verified");
    }
    if (!backup.complete()) {
      throw RpcException.invalid("Backup " + id + " is still in progress; see skerry backup list");
    }
    VerifyBackupReply page =
        cursors.page(
            request.getCursorId(),
            request.getPartNumber(),
            () -> start(backup, request.getQuick()));
    // Data that was lost before the backup is not the backup's fault.
    boolean damaged =
        page.getDamageList().stream().anyMatch(it -> it.hasPack() || it.getNamespace().isEmpty());
    boolean intact =
        page.getLast()
            && page.getDamageCount() == 0
            && page.getFailure().isEmpty()
            && !request.getQuick();
    if (damaged || intact) {
      var _ =
          shared
              .mutations()
              .submitWithoutSession(root, Caller.SERVICE, new RecordBackupCheck(id, damaged));
    }
    return page;
  }

  private VerificationSource start(Backup backup, boolean quick) {
    try {
      return new VerificationSource(
          new BackupVerifier(
              shared.stores().forReading(backup.store()),
              shared.keys().masterKeys(),
              backup,
              quick));
    } catch (StoreException e) {
      throw RpcException.invalid(e.getMessage());
    }
  }

  private RepairPacksReply repair(RepairPacksRequest request) {
    BlockingPolicy.requireBlockingThread();
    Caller caller = resolver.authorization().requireAdmin();
    if (request.getPacksCount() > MAX_PACKS) {
      throw RpcException.invalid("a request can name at most " + MAX_PACKS + " packs");
    }
    GroupReplica replica = resolver.locate(request.getNamespace()).replica();
    List<ChunkId> packs =
        request.getPacksList().stream().map(it -> new ChunkId(it.getHigh(), it.getLow())).toList();
    var command = new SuspectPacks(shared.mutations().nowMillis(), packs);
    var _ = shared.calls().submit(replica, new Submission(caller, Optional.empty(), command));
    return RepairPacksReply.getDefaultInstance();
  }

  @Override
  public void close() {
    cursors.close();
  }
}
