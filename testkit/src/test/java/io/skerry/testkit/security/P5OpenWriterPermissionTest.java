package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// P5: a user who has another user's file open for writing keeps write access after a mode change,
/// until the file is closed.
@Tag("e2e")
@FaultCluster
class P5OpenWriterPermissionTest {
  private static final String PATH = "/demo/write-right";
  private static final CreateOptions UPDATING = CreateOptions.defaults().updating();

  /// Shorter than the handle TTL, because an expired handle would also be rejected.
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void writeAccessEndsWhenLastEditorCloses(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob");
        Skerry admin = cluster.connect("admin")) {
      alice.files().createDirectory(PATH, 0755);
      String chowned = writeDuringChown(alice.files(), admin.files());
      FileEditor first = edit(alice, bob, PATH + "/twice");
      FileEditor second = bob.files().edit(PATH + "/twice", UPDATING);
      FileEditor only = edit(alice, bob, PATH + "/once");
      alice.files().setMode(PATH + "/twice", 0644);
      alice.files().setMode(PATH + "/once", 0644);
      String twice = second.inodePath();
      String once = only.inodePath();
      bob.files().truncate(once, 0);

      first.close();
      only.abort();
      awaitDenied(bob.files(), once);
      awaitDenied(alice.files(), chowned);

      second.write(0, new byte[3], 0, 3);
      second.close();
      assertEquals(3, alice.files().stat(PATH + "/twice").size());
      awaitDenied(bob.files(), twice);
    }
  }

  /// Verifies that after a change of owner, the previous owner can finish writing only if the mode
  /// allows it.
  ///
  /// @return the inode path of a file that the previous owner has closed and may no longer write
  private static String writeDuringChown(FileSystem owner, FileSystem admin) throws Exception {
    String shared = PATH + "/shared";
    String privatePath = PATH + "/private";
    byte[] content = Contents.of(1, 100_000);
    FileEditor allowed = owner.edit(shared, UPDATING);
    FileWriter refused = owner.create(privatePath, CreateOptions.defaults());
    owner.setMode(shared, 0664);
    allowed.write(0, content, 0, content.length);
    refused.write(content);
    String inodePath = allowed.inodePath();

    admin.setOwner(shared, Optional.of("bob"), Optional.empty());
    admin.setOwner(privatePath, Optional.of("bob"), Optional.empty());

    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertThrows(SkerryException.class, refused::close).errorCode());
    assertEquals(0, admin.stat(privatePath).size());
    allowed.close();
    assertArrayEquals(content, Contents.read(admin, shared));
    admin.setMode(shared, 0644);
    return inodePath;
  }

  private static FileEditor edit(Skerry owner, Skerry other, String path) throws Exception {
    owner.files().create(path, CreateOptions.defaults()).close();
    owner.files().setMode(path, 0666);
    return other.files().edit(path, UPDATING);
  }

  private static void awaitDenied(FileSystem files, String inodePath) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertEquals(
                ErrorCode.PERMISSION_DENIED,
                assertThrows(SkerryException.class, () -> files.truncate(inodePath, 0))
                    .errorCode()));
  }
}
