package io.skerry.client.internal.admin;

import io.skerry.client.admin.ErasedKeys;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.client.admin.MasterKeyStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.EraseNamespaceKeysReply;
import io.skerry.proto.rpc.EraseNamespaceKeysRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListKeysReply;
import io.skerry.proto.rpc.ListKeysRequest;
import io.skerry.proto.rpc.MacSecretInfo;
import io.skerry.proto.rpc.MasterKeyInfo;
import io.skerry.proto.rpc.NamespaceKeyInfo;
import io.skerry.proto.rpc.RetireMacSecretRequest;
import io.skerry.proto.rpc.RotateMacSecretRequest;
import io.skerry.proto.rpc.RotateMasterKeyRequest;
import io.skerry.proto.rpc.RotateNamespaceKeyRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Implements [Keys] with requests to the leader of the root group.
final class KeyCalls implements Keys {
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
            .map(
                server ->
                    new MasterKeyStatus.Server(
                        server.getName(),
                        server.getUp(),
                        server.getKeysList(),
                        server.getVersion()))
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
        key.getErased());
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
  public MasterKeyStatus master() throws SkerryException {
    return status(listKeys().getMaster());
  }

  @Override
  public MasterKeyStatus rotateMaster() throws SkerryException {
    var reply =
        calls.administer(
            KeyServiceGrpc.getRotateMasterKeyMethod(),
            id -> RotateMasterKeyRequest.newBuilder().setId(id).build());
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
}
