package io.skerry.testkit.csi;

import static io.skerry.testkit.csi.TestDriver.SIZE;
import static io.skerry.testkit.csi.TestDriver.assertFails;
import static io.skerry.testkit.csi.TestDriver.attachment;
import static io.skerry.testkit.csi.TestDriver.capability;
import static io.skerry.testkit.csi.TestDriver.data;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import io.grpc.Status.Code;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.csi.CsiServer;
import io.skerry.csi.v1.NodeGetVolumeStatsRequest;
import io.skerry.csi.v1.NodeGrpc;
import io.skerry.csi.v1.NodePublishVolumeRequest;
import io.skerry.csi.v1.NodeUnpublishVolumeRequest;
import io.skerry.csi.v1.NodeUnstageVolumeRequest;
import io.skerry.csi.v1.VolumeCapability.AccessMode.Mode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The node plugin and the mounter, with real mounts. `testkit/checks/csi` kills their processes.
@Tag("e2e")
@Requires({Requires.Feature.ROOT, Requires.Feature.FUSE, Requires.Feature.ATTRIBUTE_TOOLS})
@ExtendWith(SharedCluster.class)
class CsiMountTest {
  private static final String MEMBER = "setpriv --reuid 70001 --regid 70001 --groups 70002 ";
  private static final String OUTSIDER = "setpriv --reuid 70003 --regid 70003 --clear-groups ";

  @TempDir Path directory;

  /// Runs a command in a pod's directory, and returns its output.
  private String shell(String pod, String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", "cd \"$0\" && " + script, directory.resolve(pod).toString())
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
  }

  private NodeUnpublishVolumeRequest unpublishing(String id, String pod) {
    return NodeUnpublishVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setTargetPath(directory.resolve(pod).toString())
        .build();
  }

  @Test
  void podsShareAVolumeAcrossARestartOfThePlugin(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-mount"), directory)) {
      driver.connect(
          "mounter", CsiServer.mounter(driver.settings("mounter"), "n", directory.resolve("n")));
      CsiServer plugin = CsiServer.node(driver.settings("first"), directory.resolve("mounter"));
      var node = NodeGrpc.newBlockingStub(driver.connect("first", plugin));
      String id = driver.create("a");
      Contents.write(driver.files, data(id) + "/old", new byte[0]);
      String nodeId = node.nodeGetInfo(Empty.getDefaultInstance()).getNodeId();
      String staging = Files.createDirectory(directory.resolve("staging")).toString();
      var request =
          NodePublishVolumeRequest.newBuilder()
              .setVolumeId(id)
              .putAllPublishContext(driver.attach(attachment(id, nodeId)))
              .setStagingTargetPath(staging)
              // What the kubelet sends for the access modes [ReadOnlyMany, ReadWriteMany].
              .setVolumeCapability(capability(Mode.MULTI_NODE_READER_ONLY));
      request.getVolumeCapabilityBuilder().getMountBuilder().setVolumeMountGroup("70002");
      try {
        node.nodePublishVolume(request.setTargetPath(directory + "/writer").build());
        node.nodePublishVolume(request.build());
        assertFails(
            Code.ALREADY_EXISTS, () -> node.nodePublishVolume(request.setReadonly(true).build()));
        node.nodePublishVolume(request.setTargetPath(directory + "/reader").build());
        plugin.close();
        usePods();
      } finally {
        CsiServer second = CsiServer.node(driver.settings("second"), directory.resolve("mounter"));
        release(NodeGrpc.newBlockingStub(driver.connect("second", second)), id, staging);
      }
      assertEquals("new\n", new String(Contents.read(driver.files, data(id) + "/old"), UTF_8));
    }
  }

  private void usePods() throws Exception {
    assertEquals("", shell("writer", MEMBER + "sh -c 'echo new >old; umask 077; echo mine >own'"));
    assertEquals("70001:70002 600\nmine", shell("reader", "stat -c '%u:%g %a' own; cat own"));
    assertEquals("", shell("writer", "mkdir -m 700 root; chown 70003 root; chmod g-s root"));
    assertTrue(shell("writer", OUTSIDER + "cat own").contains("Permission denied"));
    assertTrue(shell("writer", MEMBER + "ls root").contains("Permission denied"));
    assertTrue(shell("reader", "touch new").contains("Read-only file system"));
  }

  private void release(NodeGrpc.NodeBlockingStub node, String id, String staging)
      throws IOException {
    var stats =
        node.nodeGetVolumeStats(
            NodeGetVolumeStatsRequest.newBuilder()
                .setVolumeId(id)
                .setVolumePath(directory + "/reader")
                .build());
    for (int repeat = 0; repeat < 2; repeat++) {
      node.nodeUnpublishVolume(unpublishing(id, "writer"));
      node.nodeUnpublishVolume(unpublishing(id, "reader"));
      node.nodeUnstageVolume(
          NodeUnstageVolumeRequest.newBuilder()
              .setVolumeId(id)
              .setStagingTargetPath(staging)
              .build());
    }
    assertFalse(Files.readString(Path.of("/proc/self/mounts")).contains(directory + "/"));
    assertFalse(Files.exists(directory.resolve("writer")));
    assertFalse(stats.getVolumeCondition().getAbnormal(), stats::toString);
    assertEquals(
        List.of(SIZE, 9L), List.of(stats.getUsage(0).getTotal(), stats.getUsage(0).getUsed()));
  }
}
