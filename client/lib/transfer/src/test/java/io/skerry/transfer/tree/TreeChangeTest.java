package io.skerry.transfer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.FakeNamespace;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class TreeChangeTest {
  private final FakeNamespace namespace = new FakeNamespace();
  private final FileSystem files = namespace.files();
  private final List<IOException> failures = new CopyOnWriteArrayList<>();

  TreeChangeTest() {
    List.of("/n/top/a/file", "/n/top/b/file", "/n/other").forEach(it -> namespace.write(it, ""));
  }

  private void chmod(boolean recursive) throws IOException {
    new TreeChange(files, (path, entry) -> files.setMode(path, 0700), failures::add)
        .run(files.stat("/n/top"), recursive);
  }

  private void fail(String path, ErrorCode code) {
    namespace.beforeChange(
        path,
        () -> {
          throw SkerryException.of(code, path);
        });
  }

  private boolean isChanged(String path) throws IOException {
    return files.stat(path).mode() == 0700;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changesOnlyWhatWasSelected(boolean recursive) throws IOException {
    chmod(recursive);

    assertTrue(isChanged("/n/top"));
    assertEquals(recursive, isChanged("/n/top/a/file"));
    assertFalse(isChanged("/n/other"));
  }

  @Test
  void anEntryThatIsSwappedInIsNotChanged() throws IOException {
    namespace.beforeChange(
        "/n/top/a",
        () -> {
          namespace.deleteTree("/n/top/a");
          namespace.write("/n/top/a/planted", "");
        });

    chmod(true);

    assertEquals(1, failures.size());
    assertFalse(isChanged("/n/top/a") || isChanged("/n/top/a/planted"));
    assertTrue(isChanged("/n/top/b/file"));
  }

  @Test
  void descendsIntoADirectoryOfAnotherUser() throws IOException {
    fail("/n/top/a", ErrorCode.NOT_PERMITTED);

    chmod(true);

    assertEquals(1, failures.size());
    assertTrue(isChanged("/n/top/a/file"));
  }

  @Test
  void anOutageEndsTheTraversal() throws IOException {
    fail("/n/top/a", ErrorCode.UNAVAILABLE);

    assertEquals(
        ErrorCode.UNAVAILABLE, assertThrows(SkerryException.class, () -> chmod(true)).errorCode());

    assertEquals(List.of(), failures);
    assertFalse(isChanged("/n/top/b/file"));
  }
}
