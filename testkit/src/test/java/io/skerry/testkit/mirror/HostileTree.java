package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.FileAttributes.SetMode;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.OpenOutcome;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// The entries that an ordinary user can create and that are the most likely to stop a mirror.
final class HostileTree {
  static final String LONGEST_NAME = "é".repeat(127) + 'x';

  private static final List<String> ODD_NAMES =
      List.of(".snapshots", ".skerry-sync", "@1", "a\nb\\*", "a.conflict-a-00000000");

  /// Exceeds the length of a user's request.
  private static final List<String> LEVELS = Collections.nCopies(17, "d".repeat(250));

  private HostileTree() {}

  static void create(FileSystem files, String root) throws IOException {
    String at = root;
    files.createDirectory(root, 0700);
    for (String level : LEVELS) {
      at = InodePath.of(root, files.createDirectory(at + '/' + level, 0700).inode());
    }
    Contents.write(files, at + '/' + LONGEST_NAME, "deep".getBytes(UTF_8));
    files.createLink(root + "/link", at + '/' + LONGEST_NAME);
    files.createSymbolicLink(at + "/loop", "loop");
    for (String name : ODD_NAMES) {
      files.createDirectory(root + '/' + name, 0700);
      Contents.write(files, root + '/' + name + "/f", new byte[1]);
      files.setMode(root + '/' + name, 0);
    }
    Contents.write(files, root + "/sparse", new byte[0]);
    files.extend(root + "/sparse", 1L << 40);
    files.attributes().set(root + "/sparse", "user.b", new byte[65_400], SetMode.ANY);
    files.createSpecial(root + "/pipe", FileType.FIFO, 0, 0);
  }

  /// Returns a short path of the deepest directory.
  static String deepest(FileSystem files, String root) throws IOException {
    String at = root;
    for (String level : LEVELS) {
      at = InodePath.of(root, files.stat(at + '/' + level).inode());
    }
    return at + '/';
  }

  /// Checks everything but the special file, which a failback does not copy.
  static void assertIntact(FileSystem admin, String root) throws IOException {
    String deep = deepest(admin, root);
    assertEquals("deep", new String(Contents.read(admin, deep + LONGEST_NAME), UTF_8));
    assertEquals(admin.stat(root + "/link").inode(), admin.stat(deep + LONGEST_NAME).inode());
    assertEquals("loop", admin.stat(deep + "loop").linkTarget().orElseThrow());
    for (String name : ODD_NAMES) {
      assertEquals(0, admin.stat(root + '/' + name).mode());
      assertEquals(1, admin.stat(root + '/' + name + "/f").size());
    }
    assertEquals(65_400, admin.attributes().get(root + "/sparse", "user.b").length);
    assertEquals(1L << 40, admin.stat(root + "/sparse").size());
  }

  /// Wraps a client so that files of seven bytes cannot be decrypted.
  static Skerry withInvalidContent(Skerry client) {
    return withInvalidContent(Skerry.class, client);
  }

  private static <T> T withInvalidContent(Class<T> type, Object real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, args) -> {
              if (real instanceof FileReader reader && reader.size() == 7) {
                if (method.getName().equals("read")) {
                  throw SkerryException.of(ErrorCode.CHECKSUM_MISMATCH, "");
                } else if (method.getName().equals("stream")) {
                  return new InvalidStream();
                }
              }
              try {
                Object result = method.invoke(real, args);
                if (result instanceof List<?> outcomes && method.getName().equals("openAll")) {
                  return outcomes.stream().map(HostileTree::withInvalidReader).toList();
                }
                return result instanceof FileSystem || result instanceof FileReader
                    ? withInvalidContent(method.getReturnType(), result)
                    : result;
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            }));
  }

  private static Object withInvalidReader(Object outcome) {
    return outcome instanceof OpenOutcome.Opened(FileReader reader)
        ? new OpenOutcome.Opened(withInvalidContent(FileReader.class, reader))
        : outcome;
  }

  private static final class InvalidStream extends InputStream {
    @Override
    public int read() throws IOException {
      return read(new byte[1], 0, 1);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      throw SkerryException.of(ErrorCode.CHECKSUM_MISMATCH, "");
    }
  }
}
