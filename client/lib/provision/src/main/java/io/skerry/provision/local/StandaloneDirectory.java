package io.skerry.provision.local;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout.Description;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The directory of a standalone server, locked by this process. It has the layout of a local
/// cluster, so `SKERRY_DIR` and the `dev` commands work on it and each node can later run as a
/// separate process. An interrupted first start resumes at the next start. Not thread-safe.
public final class StandaloneDirectory implements AutoCloseable {
  /// The namespace that a new server gets unless it is a demo.
  public static final String NAMESPACE = "data";

  private static final int DEFAULT_PORT = 9400;
  private static final int MAX_PORT = 65_535 - 22;
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(90);

  /// Settings that are fixed at the first start. An empty value selects the stored or default one.
  ///
  /// @param host the name or IP address that others connect to
  /// @param port the first port; 0 selects free ports
  /// @param demo whether to create the sample users and /demo instead of /data
  public record Options(
      Optional<String> host, Optional<Integer> port, Optional<String> site, boolean demo) {
    public Options {
      host =
          host.map(HostPort::stripBrackets)
              .map(it -> List.of("localhost", "::1").contains(it) ? LocalNode.HOST : it);
      if (port.filter(it -> it < 0 || it > MAX_PORT).isPresent()) {
        throw ProvisionException.usage("--port must be 1 to " + MAX_PORT + ", or 0 for free ports");
      }
      if (!site.orElse("a").matches("[a-z0-9][a-z0-9-]{0,62}")) {
        throw ProvisionException.usage(
            "--site must be 1 to 63 lower-case letters, digits and inner hyphens");
      }
    }

    /// Returns whether the server takes any free ports on loopback, as for a trial or a rehearsal.
    boolean isTemporary() {
      return port.equals(Optional.of(0)) && host.filter(it -> !it.equals(LocalNode.HOST)).isEmpty();
    }
  }

  /// Starts a storage node or worker whose configuration exists.
  public interface NodeStarter {
    void start(LocalNode node) throws IOException;
  }

  private final LocalLayout layout;
  private final StandaloneFiles files;
  private final FileChannel lock;

  private StandaloneDirectory(LocalLayout layout) throws IOException {
    this.layout = layout;
    this.files = new StandaloneFiles(layout.dir());
    this.lock =
        FileChannel.open(
            layout.dir().resolve(StandaloneFiles.LOCK),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
  }

  /// Locks a directory and initializes it if it is missing or empty.
  ///
  /// @throws ProvisionException if the directory is in use, holds something else, or contradicts
  ///   the options; its contents are unchanged
  public static StandaloneDirectory open(
      LocalLayout layout, Options options, LocalLayout.Initializer initializer) throws IOException {
    requireUsable(layout);
    if (!Files.exists(layout.dir())) {
      NodeFiles.createPrivateDir(layout.dir());
    }
    StandaloneDirectory directory = new StandaloneDirectory(layout);
    try {
      directory.acquire();
      if (!Files.exists(layout.file())) {
        directory.initialize(options, initializer);
      }
      directory.requireUnchanged(options);
      return directory;
    } catch (IOException | RuntimeException e) {
      directory.lock.close();
      throw e;
    }
  }

  /// Checks that the directory is missing, empty or that of a standalone server.
  public static void requireUsable(LocalLayout layout) throws IOException {
    layout.requireCompatible();
    Path dir = layout.dir();
    if (Files.exists(layout.file())) {
      if (!layout.readOrFail().standalone()) {
        throw ProvisionException.refusal(
            RefusalCode.DIRECTORY_FOREIGN,
            dir + " contains a multi-process cluster; start it with: skerry dev start");
      }
    } else if (StandaloneRestore.isMarked(layout)) {
      throw ProvisionException.refusal(
          RefusalCode.DIRECTORY_FOREIGN,
          "the restore into " + dir + " has not finished; run skerry backup restore again");
    } else if (Files.exists(dir)) {
      Set<String> allowed = new HashSet<>(StandaloneFiles.FILES);
      allowed.addAll(List.of("lock", "hints", "lost+found", LocalLayout.CREATION_MARKER));
      if (Files.exists(dir.resolve(LocalLayout.CREATION_MARKER))) {
        allowed.addAll(LocalLayout.MANAGED_ENTRIES);
      }
      if (!list(dir).stream().allMatch(it -> allowed.contains(String.valueOf(it.getFileName())))) {
        throw ProvisionException.refusal(
            RefusalCode.DIRECTORY_FOREIGN,
            dir + " is not empty and has no " + LocalClusterFile.FILE + "; use an empty directory");
      }
    }
  }

  private void acquire() throws IOException {
    if (lock.tryLock() == null) {
      throw ProvisionException.refusal(
          RefusalCode.DIRECTORY_IN_USE, layout.dir() + " is in use by another standalone server");
    }
    files.pid().write(ProcessHandle.current().pid());
  }

  private void initialize(Options options, LocalLayout.Initializer initializer) throws IOException {
    List<LocalNode> nodes =
        StandaloneNodes.plan(
            StandaloneNodes.NAMES,
            options.host().orElse(LocalNode.HOST),
            StandaloneNodes.ports(options.port().orElse(DEFAULT_PORT)),
            options.site().orElse("a"));
    layout.beginCreation();
    Files.createFile(marker());
    String name = initializer.initialize(layout.writeInitSpec(nodes, "admin"));
    syncConfiguration(layout.dir());
    layout.setDisposable(options.demo() && options.isTemporary());
    layout.write(new Description(name, nodes, options.demo()));
  }

  private void requireUnchanged(Options options) {
    LocalNode stored = node(ServerRole.METADATA);
    requireUnchanged("--host", options.host(), stored.host());
    requireUnchanged("--port", options.port().filter(port -> port != 0), stored.port());
    requireUnchanged("--site", options.site(), stored.site());
  }

  private <T> void requireUnchanged(String option, Optional<T> requested, T stored) {
    if (requested.isPresent() && !requested.get().equals(stored)) {
      throw ProvisionException.refusal(
          RefusalCode.CONFIGURATION_INVALID,
          ("%s was initialized with %s %s, which cannot be changed in place; see"
                  + " docs/operations/standalone.md")
              .formatted(layout.dir(), option, stored));
    }
  }

  public LocalLayout layout() {
    return layout;
  }

  /// Returns the embedded node that has this role.
  public LocalNode node(ServerRole role) {
    return layout.readOrFail().nodes().stream()
        .filter(node -> node.embedded() && node.role() == role)
        .findFirst()
        .orElseThrow();
  }

  /// Starts the storage node and the worker. On the first start they join the cluster and, unless
  /// it was restored, the first namespace is created. The metadata server must be running.
  public void startNodes(NodeStarter starter) throws IOException {
    if (Files.exists(marker())) {
      provision(starter);
    } else {
      starter.start(node(ServerRole.STORAGE));
      starter.start(node(ServerRole.WORKER));
    }
  }

  /// Tells other processes that the server is ready.
  public void markReady() throws IOException {
    files.ready().write(ProcessHandle.current().pid());
  }

  private void provision(NodeStarter starter) throws IOException {
    Description description = layout.readOrFail();
    try (Skerry admin =
        layout.connectAsAdmin(List.of(node(ServerRole.METADATA).address()), STEP_TIMEOUT)) {
      Provisioner members = new Provisioner(layout, admin);
      new Deadline(STEP_TIMEOUT, "leader election").await(members::leadersElected, () -> {});
      for (LocalNode node : List.of(node(ServerRole.STORAGE), node(ServerRole.WORKER))) {
        if (!Files.exists(layout.config(node))) {
          members.join(node);
        }
        starter.start(node);
      }
      if (description.demo()) {
        members.createDemo(NamespaceSettings.EMPTY);
      } else if (!StandaloneRestore.isMarked(layout)) {
        members.ensureNamespace(NamespaceSpec.of(NAMESPACE));
      }
      layout.write(description);
      syncConfiguration(layout.dir());
      LocalNode storage = node(ServerRole.STORAGE);
      if (members.hasNamespaceAt(storage.site())) {
        new Deadline(STEP_TIMEOUT, "the creation of placement groups")
            .await(() -> members.arePlaced(List.of(storage)), () -> {});
      }
    }
    Files.delete(marker());
  }

  /// Makes keys and configuration durable before any data depends on them. Lock files are skipped:
  /// closing a second descriptor would release a POSIX lock.
  static void syncConfiguration(Path directory) throws IOException {
    for (Path entry : list(directory)) {
      String name = String.valueOf(entry.getFileName());
      if (name.endsWith("lock") || name.equals("data") || name.equals("lost+found")) {
        continue;
      }
      try {
        if (Files.isDirectory(entry)) {
          syncConfiguration(entry);
        } else {
          DurableFiles.sync(entry);
        }
      } catch (NoSuchFileException e) {
        // A running server has removed a temporary file.
      }
    }
    DurableFiles.sync(directory);
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private Path marker() {
    return layout.dir().resolve(LocalLayout.INITIALIZING);
  }

  /// Releases the lock. The pid file stays, so that `dev stop` waits until the process has exited.
  @Override
  public void close() throws IOException {
    try (lock) {
      files.ready().delete();
    }
  }
}
