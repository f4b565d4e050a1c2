package io.skerry.testkit.distribution;

import io.skerry.testkit.cluster.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Follows docs/operations/install.md in network namespaces.
@Tag("e2e")
@Isolated("ip netns exec copies the mount table, so other tests could not release their mounts")
class InstallationTest {
  @Test
  void theInstallationGuideWorksOnThreeHosts(@TempDir Path directory) throws Exception {
    Prerequisites.root();
    Prerequisites.programs("ip");
    Transcript.run(
        directory,
        List.of("'" + Transcript.REPOSITORY + "/testkit/checks/hosts' --timeout-factor 2"));
  }
}
