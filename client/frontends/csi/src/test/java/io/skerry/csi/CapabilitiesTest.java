package io.skerry.csi;

import static io.skerry.csi.TestCalls.SHARED;
import static io.skerry.csi.TestCalls.assertFails;
import static io.skerry.csi.TestCalls.capability;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.skerry.csi.v1.VolumeCapability;
import io.skerry.csi.v1.VolumeCapability.AccessMode.Mode;
import io.skerry.fuse.MountOptions;
import io.skerry.fuse.linux.MountFlag;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CapabilitiesTest {
  @ParameterizedTest
  @CsvSource({
    "SINGLE_NODE_WRITER, true, false",
    "SINGLE_NODE_READER_ONLY, true, true",
    "MULTI_NODE_READER_ONLY, false, true",
    "MULTI_NODE_MULTI_WRITER, false, false"
  })
  void interpretsAccessModes(Mode mode, boolean exclusive, boolean readOnly) {
    assertEquals(Optional.empty(), Capabilities.objection(capability(mode)));
    assertEquals(exclusive, Capabilities.isExclusive(capability(mode)));
    assertEquals(readOnly, Capabilities.isReadOnly(capability(mode)));
    assertTrue(Capabilities.isReadOnly(capability(mode, "noatime,ro")));
  }

  @Test
  void explainsUnsupportedCapabilities() {
    var ext4 = SHARED.toBuilder();
    ext4.getMountBuilder().setFsType("ext4");
    Map.of(
            "Filesystem", SHARED.toBuilder().clearMount().build(),
            "access mode", capability(Mode.UNKNOWN),
            "remove fsType", ext4.build(),
            "option suid", capability(Mode.SINGLE_NODE_WRITER, "ro", "soft,suid"))
        .forEach((reason, it) ->
            assertFails(Code.INVALID_ARGUMENT, reason, () -> Capabilities.require(it)));
  }

  /// The kubelet sends only the first access mode of a volume that may have others.
  @Test
  void mountIsHardAndWritableWhateverTheAccessMode() {
    MountOptions options =
        Capabilities.mountOptions("/a", capability(Mode.MULTI_NODE_READER_ONLY), false);
    assertTrue(options.hard());
    assertEquals(Set.of(MountFlag.ALLOW_OTHER), options.flags());
  }

  @Test
  void optionsAndAttachmentRestrictTheMount() {
    VolumeCapability given =
        capability(Mode.SINGLE_NODE_WRITER, "soft,noexec", "ro", "default_permissions");
    MountOptions options = Capabilities.mountOptions("/a", given, false);
    assertFalse(options.hard());
    assertEquals(
        Set.of(
            MountFlag.ALLOW_OTHER,
            MountFlag.NO_EXEC,
            MountFlag.READ_ONLY,
            MountFlag.DEFAULT_PERMISSIONS),
        options.flags());
    VolumeCapability writable = capability(Mode.SINGLE_NODE_WRITER, "rw");
    assertTrue(
        Capabilities.mountOptions("/a", writable, true).flags().contains(MountFlag.READ_ONLY));
  }
}
