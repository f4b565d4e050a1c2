package io.skerry.client.internal.admin;

import io.grpc.Deadline;
import io.skerry.client.admin.CaStatus;
import io.skerry.client.admin.ErasedKeys;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.client.admin.MasterKeyStatus;
import io.skerry.client.admin.OldKeyReport;
import io.skerry.client.admin.ReencryptionStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.rpc.CaInfo;
import io.skerry.proto.rpc.DescribeCaRequest;
import io.skerry.proto.rpc.EraseNamespaceKeysReply;
import io.skerry.proto.rpc.EraseNamespaceKeysRequest;
import io.skerry.proto.rpc.GetReencryptionRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListKeysReply;
import io.skerry.proto.rpc.ListKeysRequest;
import io.skerry.proto.rpc.ListOldKeyUsageReply;
import io.skerry.proto.rpc.ListOldKeyUsageRequest;
import io.skerry.proto.rpc.MacSecretInfo;
import io.skerry.proto.rpc.MasterKeyInfo;
import io.skerry.proto.rpc.NamespaceKeyInfo;
import io.skerry.proto.rpc.ReencryptionInfo;
import io.skerry.proto.rpc.RetireCaRequest;
import io.skerry.proto.rpc.RetireMacSecretRequest;
import io.skerry.proto.rpc.RotateCaRequest;
import io.skerry.proto.rpc.RotateMacSecretRequest;
import io.skerry.proto.rpc.RotateMasterKeyRequest;
import io.skerry.proto.rpc.RotateNamespaceKeyRequest;
import io.skerry.proto.rpc.StartReencryptionRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Implements [Keys] with requests to the leader of the root group.
final class KeyCalls implements Keys {
  private static final long CA_WAIT_SECONDS = 20;
  private static final long CA_POLL_MILLIS = 200;

  private final MetadataCalls calls;

  public KeyCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KeyStatus> list() throws SkerryException {
    return listKeys().getNamespacesList().stream().map(KeyCalls::status).toList();
  }

  private ListKeysReply listKeys() throws SkerryException {
    return calls.queryCluster(
        KeyServiceGrpc.getListKeysMethod(), ListKeysRequest.getDefaultInstance());
  }

  private static MasterKeyStatus status(MasterKeyInfo key) {
    long since = key.getSinceMillis();
    return new MasterKeyStatus(
        key.getName(),
        key.getVersion(),
        since == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(since)),
        key.getServersList().stream()
            .map(server ->
                new MasterKeyStatus.Server(
                    server.getName(), server.getUp(), server.getKeysList(), server.getVersion()))
            .toList());
  }

  private static MacSecretStatus status(MacSecretInfo mac) {
    return new MacSecretStatus(
        mac.getVersion(),
        mac.getRotating(),
        Optional.of(mac.getRetiresAtMillis()).filter(at -> at != 0).map(Instant::ofEpochMilli),
        mac.getOldTokens());
  }

  private static KeyStatus status(NamespaceKeyInfo key) {
    return new KeyStatus(
        key.getNamespace(),
        key.getVersion(),
        key.getRetiredVersions(),
        key.getRewrappedPercent(),
        key.getErased(),
        key.hasReencryption() ? Optional.of(status(key.getReencryption())) : Optional.empty());
  }

  private static ReencryptionStatus status(ReencryptionInfo info) {
    return new ReencryptionStatus(
        Instant.ofEpochMilli(info.getStartedMillis()),
        info.getScanning(),
        info.getPendingFiles(),
        info.getRewrittenBytes(),
        info.getTotalBytes(),
        Optional.of(info.getWaitingFor()).filter(it -> !it.isEmpty()),
        info.getBlockedFilesList().stream()
            .map(it -> new ReencryptionStatus.BlockedFile(it.getPath(), it.getReason()))
            .toList());
  }

  @Override
  public KeyStatus rotate(String namespace) throws SkerryException {
    var request = RotateNamespaceKeyRequest.newBuilder().setNamespace(namespace);
    var reply =
        calls.administer(
            KeyServiceGrpc.getRotateNamespaceKeyMethod(), id -> request.setId(id).build());
    return status(reply.getKey());
  }

  @Override
  public CaStatus ca() throws SkerryException {
    return caStatus(describeCa());
  }

  @Override
  public CaStatus rotateCa(Duration overlap) throws SkerryException {
    var request = RotateCaRequest.newBuilder().setOverlapSeconds(overlap.toSeconds());
    awaitServers(
        calls.administer(KeyServiceGrpc.getRotateCaMethod(), id -> request.setId(id).build()));
    return ca();
  }

  @Override
  public CaStatus retireCa(boolean force) throws SkerryException {
    awaitServers(describeCa());
    var request = RetireCaRequest.newBuilder().setForce(force);
    return caStatus(
        awaitServers(
            calls.administer(KeyServiceGrpc.getRetireCaMethod(), id -> request.setId(id).build())));
  }

  private CaInfo describeCa() throws SkerryException {
    return calls.queryCluster(
        KeyServiceGrpc.getDescribeCaMethod(), DescribeCaRequest.getDefaultInstance());
  }

  /// Waits until the running servers, and then this client, have the cluster's current CAs.
  private CaInfo awaitServers(CaInfo initial) {
    Deadline deadline = Deadline.after(CA_WAIT_SECONDS, TimeUnit.SECONDS);
    CaInfo ca = initial;
    try {
      while (ca.getDistributing() && !deadline.isExpired()) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CA_POLL_MILLIS));
        ca = describeCa();
      }
    } catch (SkerryException e) {
      return ca; // the change is committed, even if it has locked out the caller
    }
    calls.refreshCredentials();
    return ca;
  }

  private static CaStatus caStatus(CaInfo ca) {
    return new CaStatus(
        ca.getVersion(),
        ca.getFingerprint(),
        Optional.of(ca.getRetiresAtMillis()).filter(at -> at != 0).map(Instant::ofEpochMilli),
        ca.getPendingServersList(),
        ca.getPendingUsersList(),
        ca.getIssuedList().stream()
            .map(it ->
                new CaStatus.Issued(
                    it.getPrincipal(), it.getCertificates(), it.getTokens(), it.getSourcesList()))
            .toList());
  }

  @Override
  public void reencrypt(String namespace) throws SkerryException {
    if (list().stream().anyMatch(key -> key.namespace().equals(namespace) && key.erased())) {
      // A rotation would make the namespace writable again.
      throw SkerryException.of(ErrorCode.KEY_DESTROYED, "/" + namespace);
    }
    var request =
        StartReencryptionRequest.newBuilder()
            .setNamespace(namespace)
            .setKeyVersion(rotate(namespace).version());
    calls.administer(
        namespace, KeyServiceGrpc.getStartReencryptionMethod(), id -> request.setId(id).build());
  }

  @Override
  public Optional<ReencryptionStatus> reencryption(String namespace) throws SkerryException {
    var request = GetReencryptionRequest.newBuilder().setNamespace(namespace).build();
    var reply = calls.queryGroup(namespace, KeyServiceGrpc.getGetReencryptionMethod(), request);
    return reply.hasReencryption()
        ? Optional.of(status(reply.getReencryption()))
        : Optional.empty();
  }

  @Override
  public OldKeyReport oldKeys(String namespace) throws SkerryException {
    Set<String> snapshots = new TreeSet<>();
    Set<String> versions = new TreeSet<>();
    Set<Long> backups = new TreeSet<>();
    var request = ListOldKeyUsageRequest.newBuilder().setNamespace(namespace);
    ListOldKeyUsageReply page;
    do {
      page =
          calls.queryGroup(namespace, KeyServiceGrpc.getListOldKeyUsageMethod(), request.build());
      snapshots.addAll(page.getSnapshotsList());
      versions.addAll(page.getVersionPathsList());
      backups.addAll(page.getBackupsList());
      request.setAfter(page.getNext());
    } while (page.hasNext());
    return new OldKeyReport(
        List.copyOf(snapshots),
        List.copyOf(versions),
        List.copyOf(backups),
        page.getReservedKeys());
  }

  @Override
  public MasterKeyStatus master() throws SkerryException {
    return status(listKeys().getMaster());
  }

  @Override
  public MasterKeyStatus rotateMaster(Path savedCopy) throws IOException {
    var request = RotateMasterKeyRequest.newBuilder();
    try {
      KeyStoreText.parse(SavedText.read(savedCopy))
          .entries()
          .forEach(entry -> request.addSavedKeys(entry.name()));
    } catch (IllegalArgumentException e) {
      throw new IOException(savedCopy + ": " + e.getMessage(), e);
    }
    if (Files.isRegularFile(savedCopy)) {
      request.setSavedPath(savedCopy.toRealPath().toString());
    }
    return rotateMaster(request);
  }

  @Override
  public MasterKeyStatus rotateMaster() throws SkerryException {
    return rotateMaster(RotateMasterKeyRequest.newBuilder());
  }

  private MasterKeyStatus rotateMaster(RotateMasterKeyRequest.Builder request)
      throws SkerryException {
    var reply =
        calls.administer(
            KeyServiceGrpc.getRotateMasterKeyMethod(), id -> request.setId(id).build());
    return status(reply.getKey());
  }

  @Override
  public MacSecretStatus mac() throws SkerryException {
    return status(listKeys().getMac());
  }

  @Override
  public MacSecretStatus rotateMac(Duration overlap) throws SkerryException {
    var request = RotateMacSecretRequest.newBuilder().setOverlapSeconds(overlap.toSeconds());
    return status(
        calls.administer(
            KeyServiceGrpc.getRotateMacSecretMethod(), id -> request.setId(id).build()));
  }

  @Override
  public MacSecretStatus retireMac(boolean force) throws SkerryException {
    var request = RetireMacSecretRequest.newBuilder().setForce(force);
    return status(
        calls.administer(
            KeyServiceGrpc.getRetireMacSecretMethod(), id -> request.setId(id).build()));
  }

  @Override
  public ErasedKeys erase(String namespace, String confirmation) throws SkerryException {
    var request =
        EraseNamespaceKeysRequest.newBuilder()
            .setNamespace(namespace)
            .setConfirmation(confirmation);
    EraseNamespaceKeysReply reply =
        calls.administer(
            KeyServiceGrpc.getEraseNamespaceKeysMethod(), id -> request.setId(id).build());
    return new ErasedKeys(
        reply.getBackupsList().stream().map(BackupCalls::status).toList(),
        List.copyOf(reply.getServersList()));
  }

  @Override
  public MacSecretStatus awaitMacRetirement(
      MacSecretStatus started, Consumer<MacSecretStatus> onProgress) throws SkerryException {
    MacSecretStatus status = started;
    while (status.rotating() && status.version() == started.version()) {
      onProgress.accept(status);
      Polling.pause("the retirement");
      status = mac();
    }
    return status;
  }

  @Override
  public Optional<ReencryptionStatus> awaitReencryption(
      String namespace, Duration stallLimit, Consumer<ReencryptionStatus> onProgress)
      throws SkerryException {
    Optional<ReencryptionStatus> status = reencryption(namespace);
    long progressNanos = System.nanoTime();
    while (status.isPresent()
        && !status.get().isComplete()
        && Duration.ofNanos(System.nanoTime() - progressNanos).compareTo(stallLimit) < 0) {
      ReencryptionStatus previous = status.get();
      onProgress.accept(previous);
      Polling.pause("the re-encryption");
      status = reencryption(namespace);
      if (status.isPresent() && hasProgressed(previous, status.get())) {
        progressNanos = System.nanoTime();
      }
    }
    return status;
  }

  /// Bytes beyond the initial total do not count if only blocked files remain, because their
  /// writers can add data indefinitely.
  private static boolean hasProgressed(ReencryptionStatus before, ReencryptionStatus now) {
    boolean bounded =
        now.rewrittenBytes() <= now.totalBytes() || now.blockedFiles().size() < now.pendingFiles();
    return (now.scanning() && now.waitingFor().isEmpty())
        || now.pendingFiles() < before.pendingFiles()
        || (bounded && now.rewrittenBytes() > before.rewrittenBytes());
  }
}
