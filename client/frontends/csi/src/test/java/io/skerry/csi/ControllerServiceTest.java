package io.skerry.csi;

import static io.skerry.csi.TestCalls.SHARED;
import static io.skerry.csi.TestCalls.assertFails;
import static io.skerry.csi.TestCalls.assertInvalid;
import static io.skerry.csi.TestCalls.call;
import static io.skerry.csi.TestCalls.capability;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Empty;
import io.grpc.Status.Code;
import io.skerry.csi.v1.CapacityRange;
import io.skerry.csi.v1.ControllerExpandVolumeRequest;
import io.skerry.csi.v1.ControllerPublishVolumeRequest;
import io.skerry.csi.v1.CreateSnapshotRequest;
import io.skerry.csi.v1.CreateVolumeRequest;
import io.skerry.csi.v1.DeleteSnapshotRequest;
import io.skerry.csi.v1.DeleteVolumeRequest;
import io.skerry.csi.v1.VolumeCapability.AccessMode.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the controller decides before it connects. Its credential is malformed, so it never does.
final class ControllerServiceTest {
  private static final String ID = "k8s/volumes/a";

  private final ControllerService service;

  ControllerServiceTest(@TempDir Path directory) throws IOException {
    Path credential = Files.writeString(directory.resolve("credential"), "malformed");
    service = new ControllerService(credential, directory.resolve("state"), _ -> {});
  }

  @AfterEach
  void close() {
    service.close();
  }

  private static CapacityRange range(long required, long limit) {
    return CapacityRange.newBuilder().setRequiredBytes(required).setLimitBytes(limit).build();
  }

  private static CreateVolumeRequest.Builder volume() {
    return CreateVolumeRequest.newBuilder().setName("a").addVolumeCapabilities(SHARED);
  }

  private void assertRefused(String reason, CreateVolumeRequest.Builder request) {
    assertInvalid(reason, service::createVolume, request.build());
  }

  @Test
  void validatesNewVolumes() {
    assertRefused("name is missing", volume().clearName());
    assertRefused("capabilities are missing", volume().clearVolumeCapabilities());
    assertRefused("access mode", volume().addVolumeCapabilities(capability(Mode.UNKNOWN)));
    assertRefused("unknown parameter x", volume().putParameters("x", ""));
    assertRefused("unknown parameter y", volume().putAttributes("y", ""));
    assertRefused("capacity range", volume().setCapacityRange(range(-1, 0)));
    assertRefused("capacity range", volume().setCapacityRange(range(2, 1)));
    var clone = volume();
    clone.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId("/team");
    assertRefused("static volume", clone);
  }

  @Test
  void secretOfARequestReplacesTheControllersCredential() {
    assertRefused(
        "skerry csi authorize", volume().putParameters("csi.storage.k8s.io/pvc/name", "a"));
    assertRefused("key credential is missing", volume().putSecrets("other", "a b"));
    assertRefused("address of the cluster", volume().putSecrets("credential", "a b"));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 1073741824",
    "0, 10, 0, 10",
    "5, 10, 0, 5",
    "5, 10, 10, 10",
    "5, 0, 70, 70",
    "5, 0, 3, 5"
  })
  void capacityIsTheLeastThatHoldsTheContents(long required, long limit, long needed, long bytes) {
    assertEquals(bytes, ControllerService.capacity(range(required, limit), needed));
  }

  @Test
  void contentsAboveTheLimitAreOutOfRange() {
    assertFails(Code.OUT_OF_RANGE, "11 bytes", () -> ControllerService.capacity(range(5, 10), 11));
  }

  @Test
  void deletionIgnoresForeignIdsAndRefusesStaticVolumes() {
    var volume = DeleteVolumeRequest.newBuilder();
    Empty done = Empty.getDefaultInstance();
    assertEquals(done, call(service::deleteVolume, volume.setVolumeId("k8s/snapshots/a").build()));
    assertEquals(
        done,
        call(
            service::deleteSnapshot, DeleteSnapshotRequest.newBuilder().setSnapshotId(ID).build()));
    assertInvalid("static volume", service::deleteVolume, volume.setVolumeId('/' + ID).build());
  }

  @Test
  void validatesExpansionsSnapshotsAndAttachments() {
    var expand = ControllerExpandVolumeRequest.newBuilder().setVolumeId("/team");
    assertInvalid("range is missing", service::controllerExpandVolume, expand.build());
    expand.setCapacityRange(range(1, 0));
    assertInvalid("static volume", service::controllerExpandVolume, expand.build());

    var snapshot = CreateSnapshotRequest.newBuilder().setName("s");
    assertInvalid("ID is missing", service::createSnapshot, snapshot.build());
    snapshot.setSourceVolumeId(ID).putParameters("x", "");
    assertInvalid("unknown parameter", service::createSnapshot, snapshot.build());

    var attach = ControllerPublishVolumeRequest.newBuilder().setVolumeId(ID);
    assertInvalid("node ID", service::controllerPublishVolume, attach.build());
    assertInvalid("Filesystem", service::controllerPublishVolume, attach.setNodeId("n").build());
  }
}
