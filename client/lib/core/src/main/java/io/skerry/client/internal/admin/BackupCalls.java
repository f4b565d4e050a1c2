package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.BackupSchedule;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.BackupVerification;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.FileReplacement;
import io.skerry.proto.rpc.BackupDamage;
import io.skerry.proto.rpc.BackupInfo;
import io.skerry.proto.rpc.BackupReply;
import io.skerry.proto.rpc.BackupServiceGrpc;
import io.skerry.proto.rpc.BeginBackupRequest;
import io.skerry.proto.rpc.BeginStoreBackupRequest;
import io.skerry.proto.rpc.CheckDataRequest;
import io.skerry.proto.rpc.CheckReply;
import io.skerry.proto.rpc.CheckRequest;
import io.skerry.proto.rpc.CompleteBackupRequest;
import io.skerry.proto.rpc.FinalizeRestoreRequest;
import io.skerry.proto.rpc.ListBackupsReply;
import io.skerry.proto.rpc.ListBackupsRequest;
import io.skerry.proto.rpc.ReadBackupReply;
import io.skerry.proto.rpc.ReadBackupRequest;
import io.skerry.proto.rpc.ReleaseBackupRequest;
import io.skerry.proto.rpc.RepairPacksRequest;
import io.skerry.proto.rpc.SetBackupScheduleRequest;
import io.skerry.proto.rpc.UnknownBackup;
import io.skerry.proto.rpc.VerifyBackupReply;
import io.skerry.proto.rpc.VerifyBackupRequest;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Implements backups and fsck. A backup is downloaded part by part to bound memory on both sides.
/// The server encrypts the parts, which are opaque to the client.
final class BackupCalls implements Backups {
  private static final Duration MAX_RETENTION = Duration.ofDays(3_650);

  /// Scan state is lost on failover, so the scan must restart.
  private static final int ATTEMPTS = 3;

  /// Maximum number of findings tracked to suppress duplicates after a restart.
  private static final int MAX_TRACKED_FINDINGS = 100_000;

  /// Maximum number of packs in a repair request.
  private static final int MAX_PACKS = 1_000;

  private final MetadataCalls calls;
  private final SecureRandom random = new SecureRandom();

  public BackupCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public BackupStatus begin(String store, Duration retention) throws SkerryException {
    var request =
        BeginStoreBackupRequest.newBuilder()
            .setStore(store)
            .setRetentionSeconds(seconds(retention));
    return status(
        calls
            .administer(BackupServiceGrpc.getBeginInStoreMethod(), id -> request.setId(id).build())
            .getBackup());
  }

  private static int seconds(Duration retention) {
    if (retention.isNegative() || retention.compareTo(MAX_RETENTION) > 0) {
      throw new IllegalArgumentException("retention must be between 0 and 3650 days: " + retention);
    }
    return Math.toIntExact(retention.toSeconds());
  }

  @Override
  public BackupStatus await(long id, Duration problemLimit, Consumer<BackupStatus> onProgress)
      throws SkerryException {
    long progressNanos = System.nanoTime();
    while (true) {
      BackupStatus status =
          list().stream()
              .filter(it -> it.id() == id)
              .findFirst()
              .orElseThrow(() ->
                  new SkerryException(ErrorCode.NOT_FOUND, "", "Backup " + id + " was released"));
      if (status.problem().isEmpty()) {
        progressNanos = System.nanoTime();
      } else if (Duration.ofNanos(System.nanoTime() - progressNanos).compareTo(problemLimit) >= 0) {
        return status;
      }
      if (status.complete()) {
        return status;
      }
      onProgress.accept(status);
      Polling.pause("the backup");
    }
  }

  @Override
  public BackupVerification verify(long id, boolean quick, Consumer<BackupVerification> onProgress)
      throws SkerryException {
    var request =
        VerifyBackupRequest.newBuilder()
            .setBackup(id)
            .setQuick(quick)
            .setCursorId(random.nextLong());
    List<BackupDamage> damage = new ArrayList<>();
    for (long partNumber = 0; ; partNumber++) {
      VerifyBackupReply reply =
          calls.queryCluster(
              BackupServiceGrpc.getVerifyMethod(), request.setPartNumber(partNumber).build());
      if (!reply.getFailure().isEmpty()) {
        throw new SkerryException(
            ErrorCode.UNAVAILABLE, "", "Cannot verify backup " + id + ": " + reply.getFailure());
      }
      damage.addAll(reply.getDamageList());
      BackupVerification result =
          new BackupVerification(
              id,
              reply.getPacks(),
              reply.getBytes(),
              damage.stream().map(BackupCalls::damage).toList());
      if (reply.getLast()) {
        requestRepairs(damage);
        return result;
      }
      onProgress.accept(result);
      Polling.pause("the verification");
    }
  }

  private static BackupVerification.Damage damage(BackupDamage damage) {
    return new BackupVerification.Damage(nonEmpty(damage.getNamespace()), damage.getDescription());
  }

  private void requestRepairs(List<BackupDamage> damage) throws SkerryException {
    Map<String, List<BackupDamage>> byNamespace =
        damage.stream()
            .filter(BackupDamage::hasPack)
            .collect(Collectors.groupingBy(BackupDamage::getNamespace));
    for (Map.Entry<String, List<BackupDamage>> namespace : byNamespace.entrySet()) {
      List<BackupDamage> packs = namespace.getValue();
      for (int from = 0; from < packs.size(); from += MAX_PACKS) {
        var request = RepairPacksRequest.newBuilder().setNamespace(namespace.getKey());
        packs.stream().skip(from).limit(MAX_PACKS).forEach(it -> request.addPacks(it.getPack()));
        try {
          calls.administerIdempotent(
              namespace.getKey(), BackupServiceGrpc.getRepairPacksMethod(), request.build());
        } catch (SkerryException e) {
          if (e.errorCode() != ErrorCode.NOT_FOUND) { // the namespace may have been deleted
            throw e;
          }
        }
      }
    }
  }

  @Override
  public BackupStatus create(Path file, Duration retention) throws IOException {
    int retentionSeconds = seconds(retention);
    long backup =
        calls
            .administer(
                BackupServiceGrpc.getBeginMethod(),
                id -> BeginBackupRequest.newBuilder().setId(id).build())
            .getBackup()
            .getId();
    boolean complete = false;
    try (FileReplacement next = FileReplacement.begin(file, FileProtection.PRIVATE)) {
      downloadWithRetry(backup, next.channel(), ATTEMPTS);
      var request =
          CompleteBackupRequest.newBuilder()
              .setBackup(backup)
              .setRetentionSeconds(retentionSeconds);
      BackupReply reply =
          calls.administer(BackupServiceGrpc.getCompleteMethod(), id -> request.setId(id).build());
      // Replace the previous backup only after the new one's data is retained.
      next.commit();
      complete = true;
      return status(reply.getBackup());
    } finally {
      if (!complete) {
        releaseQuietly(backup);
      }
    }
  }

  /// Releases a failed backup. If that fails too, its retention expires automatically.
  private void releaseQuietly(long backup) {
    try {
      release(backup);
    } catch (SkerryException e) {
      // the caller reports the original failure
    }
  }

  static BackupStatus status(BackupInfo info) {
    return new BackupStatus(
        info.getId(),
        Instant.ofEpochMilli(info.getCreatedAtMillis()),
        Optional.of(info.getExpiresAtMillis()).filter(it -> it != 0).map(Instant::ofEpochMilli),
        info.getCreatedBy(),
        info.getComplete(),
        info.getDamaged(),
        info.getScheduled(),
        nonEmpty(info.getLocation()),
        nonEmpty(info.getStore()),
        info.getRemainingBytes(),
        nonEmpty(info.getProblem()));
  }

  private static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }

  private void downloadWithRetry(long backup, FileChannel out, int attempts) throws IOException {
    try {
      out.truncate(0);
      download(backup, out);
      out.force(true);
      return;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CURSOR_EXPIRED || attempts == 1) {
        throw e;
      }
    }
    downloadWithRetry(backup, out, attempts - 1);
  }

  private void download(long backup, FileChannel out) throws IOException {
    long scanId = random.nextLong();
    boolean last = false;
    for (long partNumber = 0; !last; partNumber++) {
      ReadBackupReply reply =
          calls.queryCluster(
              BackupServiceGrpc.getReadMethod(),
              ReadBackupRequest.newBuilder()
                  .setBackup(backup)
                  .setCursorId(scanId)
                  .setPartNumber(partNumber)
                  .build());
      ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).putInt(0, reply.getPart().size());
      write(out, length);
      write(out, reply.getPart().asReadOnlyByteBuffer());
      last = reply.getLast();
    }
  }

  private static void write(FileChannel out, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      out.write(bytes);
    }
  }

  @Override
  public List<BackupStatus> list() throws SkerryException {
    return listBackups().getBackupsList().stream().map(BackupCalls::status).toList();
  }

  private ListBackupsReply listBackups() throws SkerryException {
    return calls.queryCluster(
        BackupServiceGrpc.getListMethod(), ListBackupsRequest.getDefaultInstance());
  }

  @Override
  public long retainedBytes() throws SkerryException {
    return listBackups().getRetainedBytes();
  }

  @Override
  public void release(long backup) throws SkerryException {
    release(backup, /* confirmed= */ false);
  }

  @Override
  public void release(long backup, boolean confirmed) throws SkerryException {
    calls.administer(
        BackupServiceGrpc.getReleaseMethod(),
        id ->
            ReleaseBackupRequest.newBuilder()
                .setId(id)
                .setBackup(backup)
                .setConfirmed(confirmed)
                .build());
  }

  @Override
  public BackupSchedule schedule() throws SkerryException {
    var schedule = listBackups().getSchedule();
    return new BackupSchedule(
        Duration.ofSeconds(schedule.getIntervalSeconds()),
        schedule.getKeep(),
        nonEmpty(schedule.getStore()));
  }

  @Override
  public void setSchedule(BackupSchedule schedule) throws SkerryException {
    setSchedule(schedule, SetBackupScheduleRequest.newBuilder());
  }

  @Override
  public void setMetadataSchedule(Duration every, int keep) throws SkerryException {
    setSchedule(
        new BackupSchedule(every, keep),
        SetBackupScheduleRequest.newBuilder().setMetadataOnly(true));
  }

  private void setSchedule(BackupSchedule schedule, SetBackupScheduleRequest.Builder request)
      throws SkerryException {
    request
        .getScheduleBuilder()
        .setIntervalSeconds(schedule.every().toSeconds())
        .setKeep(schedule.keep())
        .setStore(schedule.store().orElse(""));
    calls.administer(BackupServiceGrpc.getSetScheduleMethod(), id -> request.setId(id).build());
  }

  @Override
  public Map<String, List<Long>> backupsDeletedByFinalizing() throws SkerryException {
    var request = FinalizeRestoreRequest.newBuilder().setDryRun(true).build();
    return calls
        .queryCluster(BackupServiceGrpc.getFinalizeRestoreMethod(), request)
        .getUnknownBackupsList()
        .stream()
        .collect(
            Collectors.groupingBy(
                UnknownBackup::getStore,
                TreeMap::new,
                Collectors.mapping(UnknownBackup::getId, Collectors.toList())));
  }

  @Override
  public void finalizeRestore() throws SkerryException {
    calls.administer(
        BackupServiceGrpc.getFinalizeRestoreMethod(),
        id -> FinalizeRestoreRequest.newBuilder().setId(id).build());
  }

  /// Runs a metadata check, which advances one page per request.
  ///
  /// @return the number of rows scanned
  long check(Consumer<FsckFinding> onFinding) throws SkerryException {
    return scanWithRetry(BackupServiceGrpc.getCheckMethod(), part -> part, onFinding);
  }

  /// Like [#check], but reports files with unavailable data.
  long checkData(List<String> assumedDown, Consumer<FsckFinding> onFinding) throws SkerryException {
    return scanWithRetry(
        BackupServiceGrpc.getCheckDataMethod(),
        part ->
            CheckDataRequest.newBuilder().setPart(part).addAllExcludedNodes(assumedDown).build(),
        onFinding);
  }

  private <Q> long scanWithRetry(
      MethodDescriptor<Q, CheckReply> method,
      Function<CheckRequest, Q> toRequest,
      Consumer<FsckFinding> onFinding)
      throws SkerryException {
    Set<FsckFinding> reported = new HashSet<>();
    for (int attempt = 1; ; attempt++) {
      Set<FsckFinding> reportedEarlier = new HashSet<>(reported);
      Consumer<FsckFinding> deduplicator =
          finding -> {
            if (reported.size() < MAX_TRACKED_FINDINGS) {
              reported.add(finding);
            }
            if (!reportedEarlier.contains(finding)) {
              onFinding.accept(finding);
            }
          };
      try {
        return scan(method, toRequest, deduplicator);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.CURSOR_EXPIRED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private <Q> long scan(
      MethodDescriptor<Q, CheckReply> method,
      Function<CheckRequest, Q> toRequest,
      Consumer<FsckFinding> onFinding)
      throws SkerryException {
    long scanId = random.nextLong();
    for (long partNumber = 0; ; partNumber++) {
      CheckRequest part =
          CheckRequest.newBuilder().setCursorId(scanId).setPartNumber(partNumber).build();
      CheckReply reply = calls.queryCluster(method, toRequest.apply(part));
      reply.getFindingsList().stream()
          .map(finding -> new FsckFinding(finding.getSubject(), finding.getDescription()))
          .forEach(onFinding);
      if (reply.getLast()) {
        return reply.getRows();
      }
    }
  }
}
