package io.skerry.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import java.net.HttpURLConnection;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The check `applications` covers the published jars, S3 clients and a killed JVM.
@Tag("e2e")
@ExtendWith(SkerryExtension.class)
final class SkerryExtensionTest {
  private static final List<FileSystem> INJECTED = new ArrayList<>();

  @Test
  void parametersShareOneServer(SkerryServer server, Skerry client, FileSystem files, S3Endpoint s3)
      throws Exception {
    INJECTED.add(files);
    Path file = Files.writeString(files.getPath(s3.directory(), "a.txt"), "text");
    assertEquals(4, client.files().stat(file.toString()).size());
    assertEquals("text", Files.readString(Path.of(file.toUri())));
    assertEquals(file.getParent(), Files.readSymbolicLink(files.getPath("/s3", s3.bucket())));
    var anonymous =
        (HttpURLConnection) s3.uri().resolve("/" + s3.bucket()).toURL().openConnection();
    assertEquals(HttpURLConnection.HTTP_FORBIDDEN, anonymous.getResponseCode());
    server.close();
    assertEquals(SkerryServer.USER, client.cluster().whoAmI().name());
  }

  @Test
  void furtherUsersAreOrdinary(SkerryServer server) throws Exception {
    try (FileSystem carol = server.newFileSystem("carol")) {
      Path own = Files.writeString(carol.getPath("/demo/carol.txt"), "text");
      assertEquals("carol", Files.getOwner(own).getName());
      Path foreign = carol.getPath(server.newDirectory(), "a.txt");
      assertThrows(AccessDeniedException.class, () -> Files.writeString(foreign, "text"));
    }
    assertThrows(IllegalArgumentException.class, () -> server.identity("../keys"));
  }

  @AfterAll
  static void parametersAreClosedAfterTheirTest() {
    INJECTED.forEach(files -> assertFalse(files.isOpen()));
  }
}
