package io.skerry.csi;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.csi.v1.CapacityRange;
import io.skerry.csi.v1.ControllerExpandVolumeRequest;
import io.skerry.csi.v1.ControllerExpandVolumeResponse;
import io.skerry.csi.v1.ControllerGetCapabilitiesResponse;
import io.skerry.csi.v1.ControllerGrpc;
import io.skerry.csi.v1.ControllerPublishVolumeRequest;
import io.skerry.csi.v1.ControllerPublishVolumeResponse;
import io.skerry.csi.v1.ControllerServiceCapability.RPC;
import io.skerry.csi.v1.ControllerUnpublishVolumeRequest;
import io.skerry.csi.v1.CreateSnapshotRequest;
import io.skerry.csi.v1.CreateSnapshotResponse;
import io.skerry.csi.v1.CreateVolumeRequest;
import io.skerry.csi.v1.CreateVolumeResponse;
import io.skerry.csi.v1.DeleteSnapshotRequest;
import io.skerry.csi.v1.DeleteVolumeRequest;
import io.skerry.csi.v1.Snapshot;
import io.skerry.csi.v1.ValidateVolumeCapabilitiesRequest;
import io.skerry.csi.v1.ValidateVolumeCapabilitiesResponse;
import io.skerry.csi.v1.Volume;
import io.skerry.csi.v1.VolumeCapability;
import io.skerry.csi.v1.VolumeContentSource;
import io.skerry.proto.files.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The CSI Controller service. All its state is in the cluster. A call uses the credential among
/// its secrets, or else the controller's own. Thread-safe.
final class ControllerService extends ControllerGrpc.ControllerImplBase {
  private static final String SECRET_KEY = "credential";
  private static final long DEFAULT_BYTES = 1L << 30;
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

  private final Path credentialFile;
  private final KnownAddresses addresses;
  private final Consumer<String> log;
  private final Calls calls;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("csi-refresh").daemon().factory());

  /// Used only by the timer.
  private boolean cleaned;

  ControllerService(Path credentialFile, Path state, Consumer<String> log) throws IOException {
    this.credentialFile = credentialFile;
    this.addresses = new KnownAddresses(state);
    this.log = log;
    this.calls = new Calls(log);
    var _ = SavedText.read(credentialFile);
    var _ =
        timer.scheduleWithFixedDelay(
            this::refresh, 0, REFRESH_INTERVAL.toSeconds(), TimeUnit.SECONDS);
  }

  /// Follows a CA rotation while no calls arrive, cleans up after the previous controller, and
  /// expires deleted volumes.
  private void refresh() {
    try (Provisioner cluster = connect(Map.of())) {
      if (!cleaned && cluster.canCreateVolumes()) {
        cluster.store().removeAttempts();
      }
      cleaned = true;
      if (cluster.canCreateVolumes()) {
        cluster.store().deleted().expire(Instant.now());
      }
    } catch (IOException | RuntimeException e) {
      log.accept("cannot use the cluster: " + e.getMessage());
    }
  }

  private Provisioner connect(Map<String, String> secrets) throws IOException {
    DriverCredential credential =
        DriverCredential.parse(
            secrets.isEmpty()
                ? SavedText.read(credentialFile)
                : Calls.required(
                    secrets.getOrDefault(SECRET_KEY, ""), "the Secret's key credential"));
    String pinned = KnownAddresses.parse(credential.address()).caFingerprint();
    WorkloadLogin login = addresses.login(credential.address(), credential.token());
    if (!KnownAddresses.parse(login.address()).caFingerprint().equals(pinned)) {
      log.accept(
          "warning: the credential names a CA that has been rotated; if it is in a Secret, replace"
              + " it before this pod is replaced: skerry csi authorize");
    }
    return new Provisioner(login);
  }

  @Override
  public void controllerGetCapabilities(
      Empty request, StreamObserver<ControllerGetCapabilitiesResponse> out) {
    var all = ControllerGetCapabilitiesResponse.newBuilder();
    for (RPC.Type type :
        EnumSet.complementOf(EnumSet.of(RPC.Type.UNKNOWN, RPC.Type.UNRECOGNIZED))) {
      all.addCapabilitiesBuilder().getRpcBuilder().setType(type);
    }
    Calls.reply(out, all.build());
  }

  @Override
  public void createVolume(CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> out) {
    calls.change("CreateVolume", request.getName(), out, () -> create(request));
  }

  private CreateVolumeResponse create(CreateVolumeRequest request) throws IOException {
    requireAny(request.getVolumeCapabilitiesList()).forEach(Capabilities::require);
    requireNoParameters(request.getParametersMap());
    requireNoParameters(request.getAttributesMap());
    CapacityRange range = valid(request.getCapacityRange());
    Optional<VolumeId> source = source(request.getVolumeContentSource());
    try (Provisioner cluster = connect(request.getSecretsMap())) {
      VolumeStore store = cluster.store();
      VolumeId id = VolumeId.named(cluster.namespace(), VolumeId.VOLUMES, request.getName());
      VolumeStore.Stored volume = store.find(id).orElse(null);
      if (volume == null) {
        long needed = source.isPresent() ? store.require(source.get()).capacityBytes() : 0;
        volume = store.create(id, capacity(range, needed), source);
      }
      if (!fits(range, volume.capacityBytes())
          || !volume.source().equals(source.map(VolumeId::text).orElse(""))) {
        throw Calls.error(Status.ALREADY_EXISTS, id.text() + " has another size or source");
      }
      var created = Volume.newBuilder().setVolumeId(id.text());
      source.ifPresent(_ -> created.setContentSource(request.getVolumeContentSource()));
      return CreateVolumeResponse.newBuilder()
          .setVolume(created.setCapacityBytes(volume.capacityBytes()))
          .build();
    }
  }

  private static Optional<VolumeId> source(VolumeContentSource source) {
    return switch (source.getTypeCase()) {
      case SNAPSHOT ->
          Optional.of(VolumeId.require(source.getSnapshot().getSnapshotId(), VolumeId.SNAPSHOTS));
      case VOLUME ->
          Optional.of(VolumeId.require(source.getVolume().getVolumeId(), VolumeId.VOLUMES));
      case TYPE_NOT_SET -> Optional.empty();
    };
  }

  private static List<VolumeCapability> requireAny(List<VolumeCapability> capabilities) {
    if (capabilities.isEmpty()) {
      throw Calls.error(Status.INVALID_ARGUMENT, "the volume capabilities are missing");
    }
    return capabilities;
  }

  private static void requireNoParameters(Map<String, String> parameters) {
    for (String key : parameters.keySet()) {
      if (!key.startsWith("csi.storage.k8s.io/")) {
        throw Calls.error(
            Status.INVALID_ARGUMENT,
            "unknown parameter " + key + "; volumes have the settings of their namespace");
      }
    }
  }

  private static CapacityRange valid(CapacityRange range) {
    if (range.getRequiredBytes() < 0 || !fits(range, range.getRequiredBytes())) {
      throw Calls.error(Status.INVALID_ARGUMENT, "the capacity range is empty or negative");
    }
    return range;
  }

  private static boolean fits(CapacityRange range, long bytes) {
    return bytes >= range.getRequiredBytes()
        && (range.getLimitBytes() == 0 || bytes <= range.getLimitBytes());
  }

  /// @param needed the least capacity that holds the contents; 0 if there are none
  static long capacity(CapacityRange range, long needed) {
    long bytes = Math.max(range.getRequiredBytes(), needed);
    if (bytes == 0) {
      return fits(range, DEFAULT_BYTES) ? DEFAULT_BYTES : range.getLimitBytes();
    }
    if (!fits(range, bytes)) {
      throw Calls.error(Status.OUT_OF_RANGE, "the volume needs at least " + bytes + " bytes");
    }
    return bytes;
  }

  @Override
  public void deleteVolume(DeleteVolumeRequest request, StreamObserver<Empty> out) {
    String id = request.getVolumeId();
    calls.change(
        "DeleteVolume", id, out, () -> delete(id, VolumeId.VOLUMES, request.getSecretsMap()));
  }

  @Override
  public void deleteSnapshot(DeleteSnapshotRequest request, StreamObserver<Empty> out) {
    String id = request.getSnapshotId();
    calls.change(
        "DeleteSnapshot", id, out, () -> delete(id, VolumeId.SNAPSHOTS, request.getSecretsMap()));
  }

  private Empty delete(String text, String kind, Map<String, String> secrets) throws IOException {
    VolumeId.requireNotStatic(text);
    Optional<VolumeId> id = VolumeId.parse(text, kind);
    if (id.isPresent()) {
      try (Provisioner cluster = connect(secrets)) {
        cluster.store().delete(id.get());
        // Bindings remain if a VolumeAttachment was removed by force.
        cluster.detach(text, "");
        // The timer has no credential for the namespaces of other storage classes.
        cluster.store().deleted().expire(Instant.now());
      }
    }
    return Empty.getDefaultInstance();
  }

  @Override
  public void controllerPublishVolume(
      ControllerPublishVolumeRequest request, StreamObserver<ControllerPublishVolumeResponse> out) {
    calls.change(
        "ControllerPublishVolume",
        request.getVolumeId(),
        out,
        () -> {
          String node = Calls.required(request.getNodeId(), "the node ID");
          VolumeCapability capability = request.getVolumeCapability();
          Capabilities.require(capability);
          try (Provisioner cluster = connect(request.getSecretsMap())) {
            Attachment attachment =
                cluster.attach(
                    request.getVolumeId(),
                    node,
                    request.getReadonly() || Capabilities.isReadOnly(capability),
                    Capabilities.isExclusive(capability));
            return ControllerPublishVolumeResponse.newBuilder()
                .putAllPublishContext(attachment.context())
                .build();
          }
        });
  }

  @Override
  public void controllerUnpublishVolume(
      ControllerUnpublishVolumeRequest request, StreamObserver<Empty> out) {
    calls.change(
        "ControllerUnpublishVolume",
        request.getVolumeId(),
        out,
        () -> {
          try (Provisioner cluster = connect(request.getSecretsMap())) {
            cluster.detach(request.getVolumeId(), request.getNodeId());
          }
          return Empty.getDefaultInstance();
        });
  }

  @Override
  public void validateVolumeCapabilities(
      ValidateVolumeCapabilitiesRequest request,
      StreamObserver<ValidateVolumeCapabilitiesResponse> out) {
    calls.run(
        "ValidateVolumeCapabilities " + request.getVolumeId(),
        out,
        () -> {
          List<VolumeCapability> wanted = requireAny(request.getVolumeCapabilitiesList());
          try (Provisioner cluster = connect(request.getSecretsMap())) {
            cluster.resolve(request.getVolumeId(), /* readOnly= */ true);
          }
          var response = ValidateVolumeCapabilitiesResponse.newBuilder();
          wanted.stream()
              .flatMap(it -> Capabilities.objection(it).stream())
              .findFirst()
              .ifPresentOrElse(
                  response::setMessage,
                  () -> response.getConfirmedBuilder().addAllVolumeCapabilities(wanted));
          return response.build();
        });
  }

  @Override
  public void controllerExpandVolume(
      ControllerExpandVolumeRequest request, StreamObserver<ControllerExpandVolumeResponse> out) {
    calls.change(
        "ControllerExpandVolume",
        request.getVolumeId(),
        out,
        () -> {
          if (!request.hasCapacityRange()) {
            throw Calls.error(Status.INVALID_ARGUMENT, "the capacity range is missing");
          }
          CapacityRange range = valid(request.getCapacityRange());
          VolumeId id = VolumeId.require(request.getVolumeId(), VolumeId.VOLUMES);
          try (Provisioner cluster = connect(request.getSecretsMap())) {
            long bytes = capacity(range, cluster.store().require(id).capacityBytes());
            cluster.store().resize(id, bytes);
            return ControllerExpandVolumeResponse.newBuilder().setCapacityBytes(bytes).build();
          }
        });
  }

  @Override
  public void createSnapshot(
      CreateSnapshotRequest request, StreamObserver<CreateSnapshotResponse> out) {
    calls.change("CreateSnapshot", request.getName(), out, () -> snapshot(request));
  }

  private CreateSnapshotResponse snapshot(CreateSnapshotRequest request) throws IOException {
    VolumeId source = VolumeId.require(request.getSourceVolumeId(), VolumeId.VOLUMES);
    requireNoParameters(request.getParametersMap());
    try (Provisioner cluster = connect(request.getSecretsMap())) {
      VolumeStore store = cluster.store();
      VolumeId id = VolumeId.named(cluster.namespace(), VolumeId.SNAPSHOTS, request.getName());
      VolumeStore.Stored stored = store.find(id).orElse(null);
      if (stored == null) {
        stored = store.create(id, store.require(source).capacityBytes(), Optional.of(source));
      }
      if (!stored.source().equals(source.text())) {
        throw Calls.error(Status.ALREADY_EXISTS, id.text() + " is a snapshot of another volume");
      }
      Instant created = stored.created();
      return CreateSnapshotResponse.newBuilder()
          .setSnapshot(
              Snapshot.newBuilder()
                  .setSnapshotId(id.text())
                  .setSourceVolumeId(source.text())
                  .setSizeBytes(stored.capacityBytes())
                  .setCreationTime(
                      Timestamp.newBuilder()
                          .setSeconds(created.getEpochSecond())
                          .setNanos(created.getNano()))
                  .setReadyToUse(true))
          .build();
    }
  }

  void close() {
    timer.shutdownNow();
  }
}
