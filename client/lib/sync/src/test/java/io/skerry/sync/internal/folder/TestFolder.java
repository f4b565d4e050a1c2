package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.DiskCall;
import io.skerry.disk.Stat;
import io.skerry.sync.SyncListener;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// A folder with its endpoint, and the actions of its user.
public final class TestFolder implements AutoCloseable {
  /// The `@ResourceLock` of every test that uses a folder or starts a process. While a process
  /// starts, it holds copies of all our descriptors, so a file that another test has closed would
  /// still have a writer.
  public static final String LOCK = "io.skerry.sync.internal.folder.TestFolder";

  static final Attributes ATTRIBUTES = new Attributes(0640, 1_600_000_000 * Stat.SECOND, "");

  final Path root;
  final Path state;
  FolderEndpoint endpoint;

  private final DiskBackend backend;

  TestFolder(Path root) throws IOException {
    this(root, DiskBackend.LINUX);
  }

  TestFolder(Path root, DiskBackend backend) throws IOException {
    this(root, root.resolveSibling(root.getFileName() + "-state"), backend);
  }

  TestFolder(Path root, Path state, DiskBackend backend) throws IOException {
    this.state = state;
    this.backend = backend;
    this.root = Files.createDirectories(root);
    endpoint =
        FolderEndpoint.open(
            root, backend, id -> Files.createDirectories(state), "laptop", notice -> {});
  }

  SyncPair pairWith(TestFolder remote, SyncState state) {
    return new SyncPair(
        endpoint,
        remote.endpoint,
        state,
        SyncOptions.defaults("laptop")
            .withConcurrent(false)
            .withDisk(
                root.toAbsolutePath(),
                new ProcessEnvironment(Map.of(), root, root.resolveSibling("home"))),
        SyncListener.NONE);
  }

  void reopen() throws IOException {
    endpoint.close();
    endpoint =
        FolderEndpoint.open(
            root, backend, id -> Files.createDirectories(state), "laptop", notice -> {});
  }

  static Operation.Write content(String text) {
    return new Operation.Write(text.getBytes(UTF_8), ATTRIBUTES);
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  public static String shell(Path directory, String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }

  /// Runs a script in the root, with the state directory in `$state`.
  String shell(String script) throws Exception {
    return shell(root, "state='" + state + "'; " + script);
  }

  Entry write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
    return observe(path);
  }

  String read(String path) throws IOException {
    return Files.readString(root.resolve(path));
  }

  /// Returns an entry with its digest.
  Entry observe(String path) throws IOException {
    Entry entry = endpoint.stat(path);
    if (!entry.isFile()) {
      return entry;
    }
    try (Source source = endpoint.open(path, entry)) {
      return entry.withDigest(
          Chunker.split(source.read(0, entry.size()).readAllBytes()).fingerprint());
    }
  }

  Entry apply(String path, Operation.Action action) throws IOException {
    return apply(path, observe(path), action);
  }

  Entry apply(String path, Entry expected, Operation.Action action) throws IOException {
    Outcome outcome = endpoint.apply(List.of(new Operation(path, expected, action))).get(0);
    if (outcome instanceof Outcome.Failed failed) {
      throw failed.cause();
    }
    return ((Outcome.Applied) outcome).entry();
  }

  /// Returns the contents of the conflict copies of a file in the root.
  List<String> conflictCopies(String original) throws IOException {
    List<String> contents = new ArrayList<>();
    for (String name : endpoint.list("").keySet()) {
      if (ConflictName.original(name).equals(Optional.of(original))) {
        contents.add(read(name));
      }
    }
    return contents;
  }

  /// Runs an action with permission checks, even if the tests run as root.
  void unprivileged(DiskCall.Action action) throws Exception {
    if (backend.userId(root) != 0) {
      action.run();
      return;
    }
    shell("chown -R 65534 . \"$state\"; chmod a+x ..");
    setFileSystemUser(65534);
    try {
      action.run();
    } finally {
      setFileSystemUser(0);
    }
  }

  /// Affects only this thread.
  @SuppressWarnings("restricted")
  private static void setFileSystemUser(int uid) {
    Linker linker = Linker.nativeLinker();
    MethodHandle setfsuid =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setfsuid"),
            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));
    try {
      setfsuid.invokeExact(uid);
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
