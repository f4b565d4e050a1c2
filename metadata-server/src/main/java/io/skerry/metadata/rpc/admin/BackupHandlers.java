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
import io.skerry.proto.rpc.AcceptRestoredReply;
import io.skerry.proto.rpc.AcceptRestoredRequest;
import io.skerry.proto.rpc.BackupInfo;
import io.skerry.proto.rpc.BackupReply;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.BeginBackupRequest;
import io.skerry.proto.rpc.CheckContentsRequest;
import io.skerry.proto.rpc.CheckReply;
import io.skerry.proto.rpc.CheckRequest;
import io.skerry.proto.rpc.CompleteBackupRequest;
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
  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final ServerCursors<ReadBackupReply> readings = new ServerCursors<>();
  private final ServerCursors<CheckReply> checks = new ServerCursors<>();

  public BackupHandlers(
      RequestResolver access, GroupCalls calls, Mutations mutations, KeyRing keys) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.keys = keys;
  }

  @Override
  public void begin(BeginBackupRequest request, StreamObserver<BackupReply> observer) {
    long until = mutations.nowMillis() + BackupRetention.INCOMPLETE.toMillis();
    Responses.send(
        observer,
        "BeginBackup",
        () ->
            backup(
                change(
                    "BeginBackup",
                    request.getId(),
                    caller -> new BeginBackup(mutations.nowMillis(), caller, until))));
  }

  @Override
  public void complete(CompleteBackupRequest request, StreamObserver<BackupReply> observer) {
    Duration asked = Duration.ofSeconds(Integer.toUnsignedLong(request.getKeepSeconds()));
    Duration keep = asked.isZero() ? BackupRetention.COMPLETE : asked;
    Responses.send(
        observer,
        "CompleteBackup",
        () -> {
          if (keep.compareTo(BackupRetention.MAX) > 0) {
            throw RequestMapper.invalid(
                "a backup can be retained for at most " + BackupRetention.MAX.toDays() + " days");
          }
          long until = mutations.nowMillis() + keep.toMillis();
          return backup(
              change(
                  "CompleteBackup " + request.getBackup(),
                  request.getId(),
                  caller -> new CompleteBackup(caller, request.getBackup(), until)));
        });
  }

  @Override
  public void release(ReleaseBackupRequest request, StreamObserver<ReleaseBackupReply> observer) {
    Responses.send(
        observer,
        "ReleaseBackup",
        () -> {
          var _ =
              change(
                  "ReleaseBackup " + request.getBackup(),
                  request.getId(),
                  caller -> new ReleaseBackup(caller, request.getBackup()));
          return ReleaseBackupReply.getDefaultInstance();
        });
  }

  @Override
  public void accept(AcceptRestoredRequest request, StreamObserver<AcceptRestoredReply> observer) {
    Responses.send(
        observer,
        "AcceptRestored",
        () -> {
          var _ = change("AcceptRestored", request.getId(), FinalizeRestore::new);
          return AcceptRestoredReply.getDefaultInstance();
        });
  }

  /// Submits and audits an administrative command. Returns the first ID of its outcome, or 0 if
  /// there is none.
  private long change(String what, RequestId id, Function<Caller, Command> command) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    GroupCalls.Applied applied =
        Audit.change(what, () -> mutations.submit(root, caller, id, command.apply(caller)));
    return applied.outcome().ids().isEmpty() ? 0 : applied.id();
  }

  private BackupReply backup(long id) {
    Backup row =
        calls
            .readApplied(access.root(), view -> view.get(Backup.key(id)))
            .orElseThrow(() -> new RpcException(ErrorCode.STALE, "the backup was released concurrently"));
    return BackupReply.newBuilder().setBackup(message(row)).build();
  }

  @Override
  public void list(ListBackupsRequest request, StreamObserver<ListBackupsReply> observer) {
    Responses.send(
        observer,
        "ListBackups",
        () -> {
          GroupReplica root = access.root();
          var _ = access.admin();
          ListBackupsReply.Builder reply = ListBackupsReply.newBuilder();
          calls
              .read(root, view -> view.scan(Backup.all(), Integer.MAX_VALUE))
              .forEach(row -> reply.addBackups(message(row)));
          return reply.setHeldBytes(BackupReport.heldBytes(access.groups().data())).build();
        });
  }

  static BackupInfo message(Backup row) {
    return BackupInfo.newBuilder()
        .setId(row.id())
        .setAtMillis(row.atMillis())
        .setExpiresAtMillis(row.expiresAtMillis())
        .setBy(row.by())
        .setComplete(row.complete())
        .build();
  }

  @Override
  public void read(ReadBackupRequest request, StreamObserver<ReadBackupReply> observer) {
    Responses.send(observer, "ReadBackup", () -> read(request));
  }

  private ReadBackupReply read(ReadBackupRequest request) {
    BlockingPolicy.here();
    GroupReplica root = access.root();
    var _ = access.admin();
    ClusterIdentity cluster =
        access
            .rows()
            .cluster()
            .orElseThrow(() -> new RpcException(ErrorCode.RETRY, "the cluster is still bootstrapping"));
    Backup backup =
        access
            .find(
                rows ->
                    rows.backups().stream()
                        .filter(row -> row.id() == request.getBackup())
                        .findFirst())
            .orElseThrow(
                () -> new RpcException(ErrorCode.NOT_FOUND, "no such backup: " + request.getBackup()));
    if (backup.complete()) {
      // Chunks written after the backup was completed are not retained for it.
      throw RequestMapper.invalid("backup " + backup.id() + " is already complete; create a new backup");
    }
    return calls.work(
        root,
        () ->
            readings.part(
                request.getReading(),
                request.getNumber(),
                () -> BackupSource.begin(access.groups(), keys, cluster, backup)));
  }

  @Override
  public void check(CheckRequest request, StreamObserver<CheckReply> observer) {
    Responses.send(
        observer, "Check", () -> examined(request, () -> FsckSource.whole(access.groups())));
  }

  @Override
  public void checkContents(CheckContentsRequest request, StreamObserver<CheckReply> observer) {
    Responses.send(
        observer,
        "CheckContents",
        () -> examined(request.getPart(), () -> contents(request.getWithoutList())));
  }

  private CheckReply examined(CheckRequest part, Supplier<ServerCursors.Source<CheckReply>> begin) {
    BlockingPolicy.here();
    GroupReplica root = access.root();
    var _ = access.admin();
    return calls.work(root, () -> checks.part(part.getReading(), part.getNumber(), begin));
  }

  private FsckSource contents(List<String> without) {
    Set<Integer> absent = new HashSet<>();
    for (String name : without) {
      List<Integer> meant =
          access.rows().nodes().stream()
              .filter(node -> node.role() == Role.STORAGE)
              .filter(
                  node -> name.equals(node.name()) || name.equals("site/" + node.place().site()))
              .map(Node::id)
              .toList();
      if (meant.isEmpty()) {
        throw RequestMapper.invalid(
            RequestMapper.shown(name)
                + " is neither a storage node nor a site/SITE with storage nodes; see: skerry node list");
      }
      absent.addAll(meant);
    }
    return FsckSource.contents(access.groups(), absent);
  }

  /// Closes all open cursors.
  @Override
  public void close() {
    readings.close();
    checks.close();
  }
}
