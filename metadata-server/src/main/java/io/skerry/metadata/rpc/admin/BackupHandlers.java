package io.skerry.metadata.rpc.admin;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.backup.BackupRetention;
import io.skerry.metadata.backup.StoreBackupRunner;
import io.skerry.metadata.backup.StoredBackups;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.backup.BeginBackup;
import io.skerry.metadata.command.backup.BeginStoreBackup;
import io.skerry.metadata.command.backup.CompleteBackup;
import io.skerry.metadata.command.backup.FinalizeRestore;
import io.skerry.metadata.command.backup.ReleaseBackup;
import io.skerry.metadata.command.backup.SetBackupSchedule;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.BackupReport;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.BackupInfo;
import io.skerry.proto.rpc.BackupReply;
import io.skerry.proto.rpc.BackupScheduleInfo;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.BeginBackupRequest;
import io.skerry.proto.rpc.BeginStoreBackupRequest;
import io.skerry.proto.rpc.CheckDataRequest;
import io.skerry.proto.rpc.CheckReply;
import io.skerry.proto.rpc.CheckRequest;
import io.skerry.proto.rpc.CompleteBackupRequest;
import io.skerry.proto.rpc.FinalizeRestoreReply;
import io.skerry.proto.rpc.FinalizeRestoreRequest;
import io.skerry.proto.rpc.ListBackupsReply;
import io.skerry.proto.rpc.ReadBackupReply;
import io.skerry.proto.rpc.ReadBackupRequest;
import io.skerry.proto.rpc.ReleaseBackupReply;
import io.skerry.proto.rpc.ReleaseBackupRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SetBackupScheduleReply;
import io.skerry.proto.rpc.SetBackupScheduleRequest;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.store.StoreException;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// gRPC handlers for backups and fsck. Operators may only list.
public final class BackupHandlers implements BindableService, AutoCloseable {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final StoreRegistry stores;
  private final StoreBackupRunner storeBackups;
  private final VerificationCalls verification;
  private final ServerCursors<ReadBackupReply> backupCursors = new ServerCursors<>();
  private final ServerCursors<CheckReply> fsckCursors = new ServerCursors<>();

  public BackupHandlers(HandlerDependencies shared, StoreBackupRunner storeBackups) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.stores = shared.stores();
    this.storeBackups = storeBackups;
    this.verification = new VerificationCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(BackupServiceGrpc.getServiceDescriptor())
        .unary(BackupServiceGrpc.getBeginMethod(), "BeginBackup", this::begin)
        .unary(BackupServiceGrpc.getCompleteMethod(), "CompleteBackup", this::complete)
        .unary(BackupServiceGrpc.getBeginInStoreMethod(), "BeginStoreBackup", this::beginInStore)
        .include(verification::bindTo)
        .unary(BackupServiceGrpc.getReleaseMethod(), "ReleaseBackup", this::release)
        .unary(BackupServiceGrpc.getSetScheduleMethod(), "SetBackupSchedule", this::setSchedule)
        .unary(BackupServiceGrpc.getFinalizeRestoreMethod(), this::finalizeRestore)
        .unary(BackupServiceGrpc.getListMethod(), "ListBackups", _ -> list())
        .unary(BackupServiceGrpc.getReadMethod(), "ReadBackup", this::read)
        .unary(BackupServiceGrpc.getCheckMethod(), this::check)
        .unary(BackupServiceGrpc.getCheckDataMethod(), this::checkData)
        .build();
  }

  private BackupReply begin(BeginBackupRequest request) {
    long expiresAtMillis = mutations.nowMillis() + BackupRetention.INCOMPLETE.toMillis();
    return backup(
        submitAudited(
            "BeginBackup",
            request.getId(),
            caller -> new BeginBackup(mutations.nowMillis(), caller, expiresAtMillis)));
  }

  private BackupReply beginInStore(BeginStoreBackupRequest request) {
    BlockingPolicy.requireBlockingThread();
    int store = storeId(request.getStore());
    int seconds = request.getRetentionSeconds();
    long expiresAtMillis = seconds == 0 ? Backup.NEVER : expiry(seconds);
    return backup(
        submitAudited(
            "BeginStoreBackup " + request.getStore(),
            request.getId(),
            caller -> new BeginStoreBackup(mutations.nowMillis(), caller, store, expiresAtMillis)));
  }

  private int storeId(String name) {
    var _ = resolver.authorization().requireAdmin();
    return resolver
        .find(rows -> rows.stores().stream().filter(it -> it.name().equals(name)).findFirst())
        .orElseThrow(() ->
            RpcException.notFound(
                "No store is named %s; see skerry store list and skerry store add"
                    .formatted(RequestMapper.sanitize(name))))
        .id();
  }

  private long expiry(int retentionSeconds) {
    Duration retention = RequestMapper.seconds(retentionSeconds, BackupRetention.COMPLETE);
    if (retention.compareTo(BackupRetention.MAX) > 0) {
      throw RpcException.invalid(
          "a backup can be retained for at most " + BackupRetention.MAX.toDays() + " days");
    }
    return mutations.nowMillis() + retention.toMillis();
  }

  private BackupReply complete(CompleteBackupRequest request) {
    long expiresAtMillis = expiry(request.getRetentionSeconds());
    return backup(
        submitAudited(
            "CompleteBackup " + request.getBackup(),
            request.getId(),
            caller -> new CompleteBackup(caller, request.getBackup(), expiresAtMillis)));
  }

  private ReleaseBackupReply release(ReleaseBackupRequest request) {
    var _ =
        submitAudited(
            "ReleaseBackup " + request.getBackup() + (request.getConfirmed() ? " confirmed" : ""),
            request.getId(),
            caller -> new ReleaseBackup(caller, request.getBackup(), request.getConfirmed()));
    return ReleaseBackupReply.getDefaultInstance();
  }

  private SetBackupScheduleReply setSchedule(SetBackupScheduleRequest request) {
    BlockingPolicy.requireBlockingThread();
    String name = request.getSchedule().getStore();
    int store = name.isEmpty() ? 0 : storeId(name);
    long seconds = request.getSchedule().getIntervalSeconds();
    int keep = request.getSchedule().getKeep();
    if (store == 0 && seconds != 0 && !request.getMetadataOnly()) {
      throw RpcException.invalid(
          "without a store, backups would contain no file data; name one, or ask for metadata"
              + " only");
    }
    var _ =
        submitAudited(
            "SetBackupSchedule every="
                + seconds
                + "s keep="
                + keep
                + (store == 0 ? "" : " store=" + name),
            request.getId(),
            caller -> new SetBackupSchedule(caller, seconds, keep, store));
    return SetBackupScheduleReply.getDefaultInstance();
  }

  private FinalizeRestoreReply finalizeRestore(FinalizeRestoreRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    var _ = calls.read(root, view -> view.index());
    if (request.getDryRun()) {
      return previewFinalization(resolver.snapshot());
    }
    return Audit.recordChange(
        "FinalizeRestore",
        () -> {
          // Markers first: if a store fails, nothing is deleted and the request can be repeated.
          if (resolver.snapshot().isRestorePending()) {
            // All or none, so that a failure does not lock the original out of some stores.
            List<ExternalStore> all = resolver.snapshot().stores();
            all.forEach(store -> takeOver(store, stores::testWriting));
            all.forEach(store -> takeOver(store, stores::takeOwnership));
          }
          mutations.submit(root, caller, request.getId(), new FinalizeRestore(caller));
          return FinalizeRestoreReply.getDefaultInstance();
        });
  }

  private FinalizeRestoreReply previewFinalization(RootGroupSnapshot rows) {
    FinalizeRestoreReply.Builder reply = FinalizeRestoreReply.newBuilder();
    for (ExternalStore store : rows.isRestorePending() ? rows.stores() : List.<ExternalStore>of()) {

      takeOver(store, stores::testWriting);
      takeOver(
          store,
          id ->
              new StoredBackups(stores.forReading(id))
                  .listExcept(rows.backups(), id)
                  .forEach(key ->
                      reply.addUnknownBackupsBuilder().setStore(store.name()).setId(key.id())));
    }
    return reply.build();
  }

  private interface TakeoverStep {
    void run(int store) throws StoreException;
  }

  private static void takeOver(ExternalStore store, TakeoverStep step) {
    try {
      step.run(store.id());
    } catch (StoreException e) {
      throw RpcException.invalid(
          "the restore was not finalized: cannot take over "
              + e.getMessage()
              + (e.kind() == StoreException.Kind.DENIED
                  ? ""
                  : "; if it is lost, run: "
                      + ShellCommand.of("skerry store remove --force %s", store.name())));
    }
  }

  /// Submits and audits an administrative command. Returns the first ID of its outcome, or 0 if
  /// there is none.
  private long submitAudited(String action, RequestId id, Function<Caller, ClientCommand> command) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    GroupCalls.Applied applied =
        Audit.recordChange(action, () -> mutations.submit(root, caller, id, command.apply(caller)));
    return applied.outcome().ids().isEmpty() ? 0 : applied.id();
  }

  private BackupReply backup(long id) {
    Backup row =
        calls
            .readApplied(resolver.root(), view -> view.get(Backup.key(id)))
            .orElseThrow(() -> RpcException.stale("the backup was released concurrently"));
    return BackupReply.newBuilder().setBackup(withProgress(row)).build();
  }

  private ListBackupsReply list() {
    GroupReplica root = resolver.root();
    var _ = resolver.authorization().requireAdminOrOperator();
    ListBackupsReply.Builder reply = ListBackupsReply.newBuilder();
    calls
        .read(root, view -> view.scan(Backup.all(), Integer.MAX_VALUE))
        .forEach(row -> reply.addBackups(withProgress(row)));
    BackupScheduleInfo schedule =
        calls.readApplied(
            root,
            view ->
                BackupScheduleInfo.newBuilder()
                    .setIntervalSeconds(view.counter(Counter.Kind.BACKUP_INTERVAL, 0))
                    .setKeep((int) view.counter(Counter.Kind.BACKUP_KEEP, 0))
                    .setStore(
                        storeName(
                            resolver.snapshot(), (int) view.counter(Counter.Kind.BACKUP_STORE, 0)))
                    .build());
    return reply
        .setSchedule(schedule)
        .setRetainedBytes(BackupReport.retainedBytes(resolver.groups().data()))
        .build();
  }

  private BackupInfo withProgress(Backup row) {
    BackupInfo.Builder info = toProto(row, resolver.snapshot()).toBuilder();
    if (row.isUnfinishedInStore()) {
      info.setRemainingBytes(StoreBackupRunner.backlog(resolver.groups(), row.store()).bytes());
      storeBackups.problem(row).ifPresent(info::setProblem);
    }
    return info.build();
  }

  private static String storeName(RootGroupSnapshot root, int id) {
    return root.store(id).map(ExternalStore::name).orElse("");
  }

  static BackupInfo toProto(Backup row, RootGroupSnapshot root) {
    boolean expires = row.expiresAtMillis() != Backup.NEVER && !row.isScheduled();
    return BackupInfo.newBuilder()
        .setId(row.id())
        .setCreatedAtMillis(row.createdAtMillis())
        .setExpiresAtMillis(expires ? row.expiresAtMillis() : 0)
        .setCreatedBy(row.createdBy())
        .setComplete(row.complete())
        .setDamaged(row.phase() == Backup.Phase.DAMAGED)
        .setLocation(row.store() == 0 ? row.location() : "")
        .setStore(storeName(root, row.store()))
        .setScheduled(row.isStartedBySchedule())
        .build();
  }

  private ReadBackupReply read(ReadBackupRequest request) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = resolver.authorization().requireAdmin();
    ClusterIdentity cluster =
        resolver.snapshot().cluster().orElseThrow(RpcException::bootstrapping);
    Backup backup =
        resolver
            .find(rows ->
                rows.backups().stream()
                    .filter(row -> row.id() == request.getBackup() && row.store() == 0)
                    .findFirst())
            .orElseThrow(() -> RpcException.notFound("no such backup: " + request.getBackup()));
    if (backup.complete()) {
      // Chunks written after the backup was completed are not retained for it.
      throw RpcException.invalid(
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

  private CheckReply check(CheckRequest request) {
    return readFsckPage(request, () -> FsckSource.forMetadata(resolver.groups()));
  }

  private CheckReply checkData(CheckDataRequest request) {
    return readFsckPage(request.getPart(), () -> openDataCheck(request.getExcludedNodesList()));
  }

  private CheckReply readFsckPage(
      CheckRequest part, Supplier<ServerCursors.Source<CheckReply>> openSource) {
    BlockingPolicy.requireBlockingThread();
    GroupReplica root = resolver.root();
    var _ = resolver.authorization().requireAdmin();
    return calls.runOnScanPool(
        root, () -> fsckCursors.page(part.getCursorId(), part.getPartNumber(), openSource));
  }

  private FsckSource openDataCheck(List<String> excludedNames) {
    Set<Integer> excludedNodes = new HashSet<>();
    for (String name : excludedNames) {
      List<Integer> matching =
          resolver.snapshot().topology().nodes().stream()
              .filter(node -> node.role() == Role.STORAGE)
              .filter(
                  node -> name.equals(node.name()) || name.equals("site/" + node.location().site()))
              .map(Node::id)
              .toList();
      if (matching.isEmpty()) {
        throw RpcException.invalid(
            RequestMapper.sanitize(name)
                + " is neither a storage node nor a site/SITE with storage nodes; see: skerry node"
                + " list");
      }
      excludedNodes.addAll(matching);
    }
    return FsckSource.forData(resolver, stores, excludedNodes);
  }

  /// Closes all open cursors.
  @Override
  public void close() {
    backupCursors.close();
    fsckCursors.close();
    verification.close();
  }
}
