package io.skerry.client.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests path parsing and validation.
final class RemotePathTest {
  @ParameterizedTest
  @CsvSource({
    "/demo/a/b, /demo/a/b",
    "//demo///a/, /demo/a",
    "/demo/./a, /demo/a",
    "/demo/, /demo",
    "/, /"
  })
  void normalizesValidPaths(String text, String normalized) throws SkerryException {
    assertEquals(normalized, RemotePath.parse(text).toString());
  }

  @ParameterizedTest
  @CsvSource({"demo/a", "/demo/../a", "/..", "''"})
  void rejectsInvalidPath(String text) {
    SkerryException e = assertThrows(SkerryException.class, () -> RemotePath.parse(text));
    assertEquals(ErrorCode.INVALID_ARGUMENT, e.errorCode());
  }

  @Test
  void pinsRoundTripAndCannotBeForged() throws SkerryException {
    RemotePath pinned = RemotePath.parse("/demo/a").expecting(7);
    assertEquals(pinned, RemotePath.parse(pinned.text()));

    RemotePath within = RemotePath.parse("/demo/a,1").expectingDirectory(7);
    assertEquals(within, RemotePath.parse(within.text()));

    rejectsInvalidPath(pinned.text() + "/b");
    rejectsInvalidPath("/demo/a\0=1=7");
  }

  @Test
  void aNameOf256BytesIsTooLong() {
    SkerryException e =
        assertThrows(SkerryException.class, () -> RemotePath.parse("/demo/" + "ä".repeat(128)));
    assertEquals(ErrorCode.NAME_TOO_LONG, e.errorCode());
  }

  @Test
  void invalidUnicodeIsRejectedWithPrintableMessage() {
    SkerryException e =
        assertThrows(SkerryException.class, () -> RemotePath.parse("/demo/\ud800x"));
    assertEquals(ErrorCode.INVALID_ARGUMENT, e.errorCode());
    assertTrue(String.valueOf(e.getMessage()).startsWith("/demo/?x: "));
  }

  @Test
  void parentChainEndsAtClusterRoot() throws SkerryException {
    RemotePath path = RemotePath.parse("/demo/a/b");
    assertEquals(new RemotePath("demo", List.of("a")), path.parent());
    assertTrue(path.parent().parent().isNamespaceRoot());
    assertTrue(path.parent().parent().parent().isClusterRoot());
    assertEquals("b", path.name());
  }
}
