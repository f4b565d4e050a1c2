package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Base class that gives each test its own directory in the shared cluster, a library client for
/// the user alice, and mounts of that directory.
@ExtendWith({SharedCluster.class, SharedMounts.class})
@Tag("e2e")
@Requires(Feature.FUSE)
abstract class MountFixture {
  static final StandardOpenOption READ = StandardOpenOption.READ;
  static final StandardOpenOption WRITE = StandardOpenOption.WRITE;
  static final StandardOpenOption CREATE = StandardOpenOption.CREATE;

  /// Defines `call`, which invokes a libc function and returns "ok" or the errno name, and `flink`,
  /// which gives an open file a name.
  private static final String PYTHON_PREAMBLE =
      """
      import ctypes, errno, mmap, os
      from ctypes import c_long as long
      libc = ctypes.CDLL(None, use_errno=True)
      def call(name, *arguments):
        failed = getattr(libc, name)(*arguments) < 0
        return errno.errorcode[ctypes.get_errno()] if failed else 'ok'
      def flink(file, name):
        return call('linkat', -100, f'/proc/self/fd/{file}'.encode(), -100, name.encode(), 0x400)
      """;

  @TempDir Path directory = Path.of("");

  Optional<LocalCluster> cluster = Optional.empty();
  Optional<Skerry> alice = Optional.empty();
  final List<MountProcess> mounts = new ArrayList<>();
  String remote = "";
  private Optional<SharedMounts.Registry> shared = Optional.empty();

  @BeforeEach
  void connect(LocalCluster sharedCluster, SharedMounts.Registry registry, TestInfo test)
      throws Exception {
    cluster = Optional.of(sharedCluster);
    shared = Optional.of(registry);
    alice = Optional.of(sharedCluster.connect("alice"));
    remote =
        "/demo/" + getClass().getSimpleName() + '-' + test.getTestMethod().orElseThrow().getName();
    files().createDirectory(remote, 0755);
  }

  @AfterEach
  void unmount() {
    mounts.forEach(MountProcess::close);
    alice.ifPresent(Skerry::close);
  }

  final FileSystem files() {
    return alice.orElseThrow().files();
  }

  /// Returns the test's directory within the named shared mount.
  final Path dir(String name) throws IOException {
    Path demo = shared.orElseThrow().dir(cluster.orElseThrow(), name);
    return demo.resolve(remote.substring("/demo/".length()));
  }

  /// Returns the log of the named shared mount, which must be running.
  final String log(String name) {
    return shared.orElseThrow().log(name);
  }

  /// Starts a private mount of the test's directory.
  final MountProcess mount(String name) throws IOException {
    MountProcess mount =
        MountProcess.start(
            cluster.orElseThrow(),
            "alice",
            remote,
            directory.resolve(name),
            directory.resolve("home"));
    mounts.add(mount);
    return mount;
  }

  /// Returns the O_DIRECT option. Reflection avoids a compiler warning that cannot be suppressed.
  static OpenOption direct() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  final byte[] readCommitted(String name) throws IOException {
    try (FileReader reader = files().open(remote + '/' + name)) {
      return reader.stream().readAllBytes();
    }
  }

  static byte[] read(FileChannel channel, long position, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining() && channel.read(buffer, position + buffer.position()) >= 0) {
      // Read until the buffer is full or the file ends.
    }
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  static String shell(Path dir, String script) throws Exception {
    return outputOf(dir, "sh", "-c", script);
  }

  static String python(Path dir, String script) throws Exception {
    return outputOf(dir, "python3", "-c", PYTHON_PREAMBLE + script);
  }

  /// Reads a file through a memory mapping, in another process. A page fault in this JVM could
  /// block a safepoint, and with it the in-process servers that must serve the page.
  static byte[] readMapped(Path file) throws Exception {
    String script =
        "print(mmap.mmap(os.open('%s', os.O_RDONLY), 0, prot=mmap.PROT_READ)[:].hex())"
            .formatted(file);
    return HexFormat.of().parseHex(python(Path.of("/"), script));
  }

  static String outputOf(Path dir, String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(60, TimeUnit.SECONDS), "timed out: " + List.of(command));
    return output.strip();
  }
}
