package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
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
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Implements backups and fsck. A backup is downloaded part by part to bound memory on both sides.
/// The server encrypts the parts, which are opaque to the client.
final class BackupCalls implements Backups {
  private static final Duration MAX_KEEP = Duration.ofDays(3_650);

  /// Scan state is lost on failover, so the scan must restart.
  private static final int ATTEMPTS = 3;

  /// Maximum number of findings tracked to suppress duplicates after a restart.
  private static final int MAX_TOLD = 100_000;

  private final MetadataCalls calls;
  private final SecureRandom random = new SecureRandom();

  public BackupCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public BackupStatus create(Path file, Duration keep) throws IOException {
    if (keep.isNegative() || keep.compareTo(MAX_KEEP) > 0) {
      throw new IllegalArgumentException("retention must be between 0 and 3650 days: " + keep);
    }
    long id =
        calls
            .administer(
                BackupServiceGrpc.getBeginMethod(),
                request -> BeginBackupRequest.newBuilder().setId(request).build())
            .getBackup()
            .getId();
    // A random suffix separates concurrent backups to the same path.
    String part = '.' + Long.toHexString(random.nextLong()) + ".part";
    Path fresh = file.resolveSibling(file.getFileName() + part);
    boolean complete = false;
    try {
      attempt(id, fresh, ATTEMPTS);
      BackupReply reply =
          calls.administer(
              BackupServiceGrpc.getCompleteMethod(),
              request ->
                  CompleteBackupRequest.newBuilder()
                      .setId(request)
                      .setBackup(id)
                      .setKeepSeconds(Math.toIntExact(keep.toSeconds()))
                      .build());
      // Replace the previous backup only after the new one's data is retained.
      moveTo(file, fresh);
      complete = true;
      return status(reply.getBackup());
    } finally {
      if (!complete) {
        Files.deleteIfExists(fresh);
        letGo(id);
      }
    }
  }

  /// Releases a failed backup. If that fails too, its retention expires automatically.
  private void letGo(long id) {
    try {
      release(id);
    } catch (SkerryException e) {
      // the caller reports the original failure
    }
  }

  static BackupStatus status(BackupInfo info) {
    return new BackupStatus(
        info.getId(),
        Instant.ofEpochMilli(info.getAtMillis()),
        Instant.ofEpochMilli(info.getExpiresAtMillis()),
        info.getBy(),
        info.getComplete());
  }

  private static void moveTo(Path file, Path fresh) throws IOException {
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel dir = FileChannel.open(file.toAbsolutePath().getParent())) {
      dir.force(true);
    }
  }

  private void attempt(long id, Path fresh, int attempts) throws IOException {
    Files.deleteIfExists(fresh);
    Set<StandardOpenOption> options =
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (FileChannel out =
        FileChannel.open(
            fresh,
            options,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      copy(id, out);
      out.force(true);
      return;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PLACE_LOST || attempts == 1) {
        throw e;
      }
    }
    attempt(id, fresh, attempts - 1);
  }

  private void copy(long id, FileChannel out) throws IOException {
    long reading = random.nextLong();
    boolean last = false;
    for (long number = 0; !last; number++) {
      ReadBackupReply reply =
          calls.queryCluster(
              BackupServiceGrpc.getReadMethod(),
              ReadBackupRequest.newBuilder()
                  .setBackup(id)
                  .setReading(reading)
                  .setNumber(number)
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
    return listed().getBackupsList().stream().map(BackupCalls::status).toList();
  }

  private ListBackupsReply listed() throws SkerryException {
    return calls.queryCluster(
        BackupServiceGrpc.getListMethod(), ListBackupsRequest.getDefaultInstance());
  }

  @Override
  public long heldBytes() throws SkerryException {
    return listed().getHeldBytes();
  }

  @Override
  public void release(long id) throws SkerryException {
    ReleaseBackupReply unused =
        calls.administer(
            BackupServiceGrpc.getReleaseMethod(),
            request -> ReleaseBackupRequest.newBuilder().setId(request).setBackup(id).build());
  }

  @Override
  public void acceptRestored() throws SkerryException {
    AcceptRestoredReply unused =
        calls.administer(
            BackupServiceGrpc.getAcceptMethod(),
            request -> AcceptRestoredRequest.newBuilder().setId(request).build());
  }

  /// Runs a metadata check, which advances one page per request.
  ///
  /// @return the number of rows scanned
  long check(Consumer<FsckFinding> found) throws SkerryException {
    return findings(BackupServiceGrpc.getCheckMethod(), part -> part, found);
  }

  /// Like [#check], but reports files with unavailable data.
  long checkContents(List<String> without, Consumer<FsckFinding> found) throws SkerryException {
    return findings(
        BackupServiceGrpc.getCheckContentsMethod(),
        part -> CheckContentsRequest.newBuilder().setPart(part).addAllWithout(without).build(),
        found);
  }

  private <Q> long findings(
      MethodDescriptor<Q, CheckReply> method,
      Function<CheckRequest, Q> question,
      Consumer<FsckFinding> found)
      throws SkerryException {
    Set<FsckFinding> told = new HashSet<>();
    for (int attempt = 1; ; attempt++) {
      Set<FsckFinding> before = new HashSet<>(told);
      Consumer<FsckFinding> news =
          finding -> {
            if (told.size() < MAX_TOLD) {
              told.add(finding);
            }
            if (!before.contains(finding)) {
              found.accept(finding);
            }
          };
      try {
        return examine(method, question, news);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.PLACE_LOST || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private <Q> long examine(
      MethodDescriptor<Q, CheckReply> method,
      Function<CheckRequest, Q> question,
      Consumer<FsckFinding> found)
      throws SkerryException {
    long reading = random.nextLong();
    for (long number = 0; ; number++) {
      CheckRequest part = CheckRequest.newBuilder().setReading(reading).setNumber(number).build();
      CheckReply reply = calls.queryCluster(method, question.apply(part));
      reply.getFindingsList().stream()
          .map(finding -> new FsckFinding(finding.getSubject(), finding.getWhat()))
          .forEach(found);
      if (reply.getLast()) {
        return reply.getRows();
      }
    }
  }
}
