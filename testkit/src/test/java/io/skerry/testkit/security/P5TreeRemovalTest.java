package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: deleting a tree in one operation requires the same permissions as deleting it entry by
/// entry.
@ExtendWith(SharedCluster.class)
class P5TreeRemovalTest {
  /// Produces more directories than a single command checks.
  private static final int DOUBLINGS = 11;

  @Test
  void largeTreeDeleteIsDeniedUntilPrivateDirectoryIsEmpty(LocalCluster cluster)
      throws IOException {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      admin
          .cluster()
          .createNamespace(TestNamespaces.plain("trees").withOwner("bob").withMode(0777));
      FileSystem files = bob.files();
      files.createDirectory("/trees/t", 0777);
      for (int i = 0; i < DOUBLINGS; i++) {
        files.cloneTree("/trees/t", "/trees/copy", /* exact= */ false);
        files.rename("/trees/copy", "/trees/t/" + i, /* replace= */ false);
      }
      files.setMode("/trees/t/0", 0777);
      alice.files().createDirectory("/trees/t/0/private", 0700);
      alice.files().createDirectory("/trees/t/0/private/d", 0700);

      SkerryException refused =
          assertThrows(SkerryException.class, () -> files.deleteTree("/trees/t"));

      assertEquals(
          "/trees/t: Permission denied: subdirectory 0/private cannot be emptied; nothing was"
              + " removed",
          refused.getMessage());
      alice.files().removeDirectory("/trees/t/0/private/d");
      files.deleteTree("/trees/t");
      assertEquals(
          ErrorCode.NOT_FOUND,
          assertThrows(SkerryException.class, () -> files.stat("/trees/t")).errorCode());
    }
  }
}
