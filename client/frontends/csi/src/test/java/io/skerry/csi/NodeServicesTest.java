package io.skerry.csi;

import static io.skerry.csi.TestCalls.SHARED;
import static io.skerry.csi.TestCalls.assertFails;
import static io.skerry.csi.TestCalls.assertInvalid;
import static io.skerry.csi.TestCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status.Code;
import io.skerry.csi.v1.NodeGetVolumeStatsRequest;
import io.skerry.csi.v1.NodeStageVolumeRequest;
import io.skerry.csi.v1.NodeUnpublishVolumeRequest;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What the node plugin and the mounter do without a cluster or a mount.
@EnabledOnOs(OS.LINUX)
final class NodeServicesTest {
  private static final String ID = "k8s/volumes/a";

  private final Path directory;
  private final MounterService mounter;
  private final NodeService node;

  NodeServicesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    mounter = new MounterService("n", directory.resolve("state"), _ -> {});
    node = new NodeService(directory.resolve("mounter"), _ -> {});
  }

  @AfterEach
  void close() {
    node.close();
    mounter.close();
  }

  @Test
  void validatesStaging() {
    var request = NodeStageVolumeRequest.newBuilder().setVolumeId(ID);
    assertInvalid("Filesystem", node::nodeStageVolume, request.build());
    assertInvalid("staging path", mounter::nodeStageVolume, request.build());
    request.setStagingTargetPath(directory + "/staging").setVolumeCapability(SHARED);
    assertInvalid("publish context", mounter::nodeStageVolume, request.build());
    request.putPublishContext("address", "malformed");
    assertInvalid("address of the cluster", mounter::nodeStageVolume, request.build());
  }

  @Test
  void unmountedVolumeHasNoStatistics() {
    var request =
        NodeGetVolumeStatsRequest.newBuilder().setVolumeId(ID).setVolumePath(directory + "/pod");
    assertFails(
        Code.NOT_FOUND, "not mounted", () -> call(mounter::nodeGetVolumeStats, request.build()));
  }

  @Test
  void unpublishingIsIdempotentAndRemovesOnlyAnEmptyDirectory() throws IOException {
    Path pod = Files.createDirectory(directory.resolve("pod"));
    Path file = Files.createFile(pod.resolve("file"));
    var request =
        NodeUnpublishVolumeRequest.newBuilder()
            .setVolumeId(ID)
            .setTargetPath(pod.toString())
            .build();
    assertFails(Code.INTERNAL, "pod", () -> call(node::nodeUnpublishVolume, request));

    Files.delete(file);
    call(node::nodeUnpublishVolume, request);
    call(node::nodeUnpublishVolume, request);
    assertFalse(Files.exists(pod));
  }

  @Test
  void serverReplacesOnlyAnAbandonedSocket() throws IOException {
    Path socket = Files.createFile(directory.resolve("socket"));
    assertThrows(IOException.class, () -> UnixSockets.serve(socket));
    Files.delete(socket);
    try (var other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(socket));
      assertThrows(IOException.class, () -> UnixSockets.serve(socket));
    }
    var server = UnixSockets.serve(socket);
    try {
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    } finally {
      server.shutdownNow();
    }
  }
}
