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
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.PrivateCluster;
import io.skerry.testkit.support.Contents;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: who has another's file open for writing outlasts a change of its mode until he closes it.
@ExtendWith(PrivateCluster.class)
class P5WriteRightTest {
  private static final String PATH = "/demo/write-right";
  private static final CreateOptions UPDATING = CreateOptions.defaults().updating();

  /// Less than the life of a handle, whose end would refuse, too.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void theRightEndsWithTheLastEditor(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob");
        Skerry admin = cluster.connect("admin")) {
      alice.files().createDirectory(PATH, 0755);
      String givenAway = writeWhatIsGivenAway(alice.files(), admin.files());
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
      awaitRefusal(bob.files(), once);
      awaitRefusal(alice.files(), givenAway);

      second.write(0, new byte[3], 0, 3);
      second.close();
      assertEquals(3, alice.files().stat(PATH + "/twice").size());
      awaitRefusal(bob.files(), twice);
    }
  }

  /// An owner whose file is given away while he writes goes on only if he may still write it.
  ///
  /// @return how he named one that he has closed since, and may write no more
  private static String writeWhatIsGivenAway(FileSystem owner, FileSystem admin) throws Exception {
    String shared = PATH + "/shared";
    String own = PATH + "/private";
    byte[] content = Contents.of(1, 100_000);
    FileEditor goesOn = owner.edit(shared, UPDATING);
    FileWriter refused = owner.create(own, CreateOptions.defaults());
    owner.setMode(shared, 0664);
    goesOn.write(0, content, 0, content.length);
    refused.write(content);
    String opened = goesOn.inodePath();

    admin.setOwner(shared, Optional.of("bob"), Optional.empty());
    admin.setOwner(own, Optional.of("bob"), Optional.empty());

    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertThrows(SkerryException.class, refused::close).errorCode());
    assertEquals(0, admin.stat(own).size());
    goesOn.close();
    assertArrayEquals(content, Contents.read(admin, shared));
    admin.setMode(shared, 0644);
    return opened;
  }

  private static FileEditor edit(Skerry owner, Skerry other, String path) throws Exception {
    owner.files().create(path, CreateOptions.defaults()).close();
    owner.files().setMode(path, 0666);
    return other.files().edit(path, UPDATING);
  }

  private static void awaitRefusal(FileSystem files, String opened) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertEquals(
                    ErrorCode.PERMISSION_DENIED,
                    assertThrows(SkerryException.class, () -> files.truncate(opened, 0))
                        .errorCode()));
  }
}
