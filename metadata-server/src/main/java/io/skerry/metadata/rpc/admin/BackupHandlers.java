package io.skerry.metadata.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.backup.BackupRetention;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.backup.BeginBackup;
import io.skerry.metadata.command.backup.CompleteBackup;
import io.skerry.metadata.command.backup.FinalizeRestore;
import io.skerry.metadata.command.backup.ReleaseBackup;
import io.skerry.metadata.health.BackupReport;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.BackupInfo;
import io.skerry.proto.rpc.BackupReply;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.BeginBackupRequest;
import io.skerry.proto.rpc.CheckDataRequest;
import io.skerry.proto.rpc.CheckReply;
import io.skerry.proto.rpc.CheckRequest;
import io.skerry.proto.rpc.CompleteBackupRequest;
import io.skerry.proto.rpc.FinalizeRestoreReply;
import io.skerry.proto.rpc.FinalizeRestoreRequest;
import io.skerry.proto.rpc.ListBackupsReply;
import io.skerry.proto.rpc.ListBackupsRequest;
import io.skerry.proto.rpc.ReadBackupReply;
import io.skerry.proto.rpc.ReadBackupRequest;
import io.skerry.proto.rpc.ReleaseBackupReply;
import io.skerry.proto.rpc.ReleaseBackupRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// gRPC handlers for metadata backups and fsck. All calls require the admin role.
public final class BackupHandlers extends BackupServiceGrpc.BackupServiceImplBase
    implements AutoCloseable {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final ServerCursors<ReadBackupReply> backupCursors = new ServerCursors<>();
  private final ServerCursors<CheckReply> fsckCursors = new ServerCursors<>();

  public BackupHandlers(
      RequestResolver resolver, GroupCalls calls, Mutations mutations, KeyRing keys) {
    this.resolver = resolver;
    this.calls = calls;
    this.mutations = mutations;
    this.keys = keys;
  }

  @Override
  public void begin(BeginBackupRequest request, StreamObserver<BackupReply> observer) {
    long expiresAtMillis = mutations.nowMillis() + BackupRetention.INCOMPLETE.toMillis();
    Responses.send(
        observer,
        "BeginBackup",
        () ->
            backup(
                submitAudited(
                    "BeginBackup",
                    request.getId(),
                    caller -> new BeginBackup(mutations.nowMillis(), caller, expiresAtMillis))));
  }

  @Override
  public void complete(CompleteBackupRequest request, StreamObserver<BackupReply> observer) {
    Duration requested = Duration.ofSeconds(Integer.toUnsignedLong(request.getRetentionSeconds()));
    Duration retention = requested.isZero() ? BackupRetention.COMPLETE : requested;
    Responses.send(
        observer,
        "CompleteBackup",
        () -> {
          if (retention.compareTo(BackupRetention.MAX) > 0) {
            throw RequestMapper.invalid(
                "a backup can be retained for at most " + BackupRetention.MAX.toDays() + " days");
          }
          long expiresAtMillis = mutations.nowMillis() + retention.toMillis();
          return backup(
              submitAudited(
                  "CompleteBackup " + request.getBackup(),
                  request.getId(),
                  caller -> new CompleteBackup(caller, request.getBackup(), expiresAtMillis)));
        });
  }

  @Override
  public void release(ReleaseBackupRequest request, StreamObserver<ReleaseBackupReply> observer) {
    Responses.send(
        observer,
        "ReleaseBackup",
        () -> {
          var _ =
              submitAudited(
                  "ReleaseBackup " + request.getBackup(),
                  request.getId(),
                  caller -> new ReleaseBackup(caller, request.getBackup()));
          return ReleaseBackupReply.getDefaultInstance();
        });
  }

  @Override
  public void finalizeRestore(
      FinalizeRestoreRequest request, StreamObserver<FinalizeRestoreReply> observer) {
    Responses.send(
        observer,
        "FinalizeRestore",
        () -> {
          var _ = submitAudited("FinalizeRestore", request.getId(), FinalizeRestore::new);
          return FinalizeRestoreReply.getDefaultInstance();
        });
  }

  /// Submits and audits an administrative command. Returns the first ID of its outcome, or 0 if
  /// there is none.
  private long submitAudited(String action, RequestId id, Function<Caller, Command> command) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.requireAdmin();
    GroupCalls.Applied applied =
        Audit.recordChange(action, () -> mutations.submit(root, caller, id, command.apply(caller)));
    return applied.outcome().ids().isEmpty() ? 0 : applied.id();
  }

  private BackupReply backup(long id) {
    Backup row =
        calls
            .readApplied(resolver.root(), view -> view.get(Backup.key(id)))
            .orElseThrow(
                () -> new RpcException(ErrorCode.STALE, "the backup was released concurrently"));
    return BackupReply.newBuilder().setBackup(toProto(row)).build();
  }

  @Override
  public void list(ListBackupsRequest request, StreamObserver<ListBackupsReply> observer) {
    Responses.send(
        observer,
        "ListBackups",
        () -> {
          GroupReplica root = resolver.root();
          var _ = resolver.requireAdmin();
          ListBackupsReply.Builder reply = ListBackupsReply.newBuilder();
          calls
              .read(root, view -> view.scan(Backup.all(), Integer.MAX_VALUE))
              .forEach(row -> reply.addBackups(toProto(row)));
          return reply
              .setRetainedBytes(BackupReport.retainedBytes(resolver.groups().data()))
              .build();
        });
  }

  static BackupInfo toProto(Backup row) {
    return BackupInfo.newBuilder()
        .setId(row.id())
        .setCreatedAtMillis(row.createdAtMillis())
        .setExpiresAtMillis(row.expiresAtMillis())
        .setCreatedBy(row.createdBy())
        .setComplete(row.complete())
        .build();
  }

  @Override
  public void read(ReadBackupRequest request, StreamObserver<ReadBackupReply> observer) {
    Responses.send(observer, "ReadBackup", () -> read(request));
  }

  private ReadBackupReply read(ReadBackupRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = resolver.requireAdmin();
    ClusterIdentity cluster =
        resolver
            .snapshot()
            .cluster()
            .orElseThrow(
                () -> new RpcException(ErrorCode.RETRY, "the cluster is still bootstrapping"));
    Backup backup =
        resolver
            .find(
                rows ->
                    rows.backups().stream()
                        .filter(row -> row.id() == request.getBackup())
                        .findFirst())
            .orElseThrow(
                () ->
                    new RpcException(
                        ErrorCode.NOT_FOUND, "no such backup: " + request.getBackup()));
    if (backup.complete()) {
      // Chunks written after the backup was completed are not retained for it.
      throw RequestMapper.invalid(
          "backup " + backup.id() + " is already complete; create a new backup");
    }
    return calls.runOnScanPool(
        root,
        () ->
            backupCursors.page(
                request.getCursorId(),
                request.getPartNumber(),
                () -> BackupSource.begin(resolver.groups(), keys, cluster, backup)));
  }

  @Override
  public void check(CheckRequest request, StreamObserver<CheckReply> observer) {
    Responses.send(
        observer,
        "Check",
        () -> readFsckPage(request, () -> FsckSource.forMetadata(resolver.groups())));
  }

  @Override
  public void checkData(CheckDataRequest request, StreamObserver<CheckReply> observer) {
    Responses.send(
        observer,
        "CheckData",
        () -> readFsckPage(request.getPart(), () -> openDataCheck(request.getExcludedNodesList())));
  }

  private CheckReply readFsckPage(
      CheckRequest part, Supplier<ServerCursors.Source<CheckReply>> openSource) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = resolver.requireAdmin();
    return calls.runOnScanPool(
        root, () -> fsckCursors.page(part.getCursorId(), part.getPartNumber(), openSource));
  }

  private FsckSource openDataCheck(List<String> excludedNames) {
    Set<Integer> excludedNodes = new HashSet<>();
    for (String name : excludedNames) {
      List<Integer> matching =
          resolver.snapshot().nodes().stream()
              .filter(node -> node.role() == Role.STORAGE)
              .filter(
                  node -> name.equals(node.name()) || name.equals("site/" + node.location().site()))
              .map(Node::id)
              .toList();
      if (matching.isEmpty()) {
        throw RequestMapper.invalid(
            RequestMapper.sanitize(name)
                + " is neither a storage node nor a site/SITE with storage nodes; see: skerry node"
                + " list");
      }
      excludedNodes.addAll(matching);
    }
    return FsckSource.forData(resolver.groups(), excludedNodes);
  }

  /// Closes all open cursors.
  @Override
  public void close() {
    backupCursors.close();
    fsckCursors.close();
  }
}
