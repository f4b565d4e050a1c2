package io.skerry.testkit.release;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.config.ClientConfig;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.WorkerConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.raft.NodeTuning;
import io.skerry.metadata.server.Main;
import io.skerry.metadata.server.MetadataServer;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.storage.server.StorageServer;
import io.skerry.testkit.cluster.FreePorts;
import io.skerry.transport.security.JoinToken;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/// Unpacks a [Sample] and runs its servers in this process.
///
/// Only the paths and ports in configuration files change. A metadata server keeps advertising its
/// old address, which is part of its Raft log, and where nothing listens.
final class RunningSample implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final String CONFIGURATION = ".*\\.yaml|disks|link\\.properties";
  private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:[0-9]+");

  private final Sample sample;
  private final FreePorts ports = new FreePorts(24);
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<Path, Runnable> stops = new LinkedHashMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  RunningSample(Path archive, Sample sample) throws IOException {
    this.sample = sample;
    try (var zip = FileSystems.newFileSystem(archive)) {
      for (Path source : Sample.entries(zip.getPath("/"))) {
        Path target = sample.root().resolve(source.toString().substring(1));
        if (Files.isDirectory(source)) {
          PrivateFiles.createDirectories(target);
          continue;
        }
        Files.copy(source, target);
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-------"));
        if (String.valueOf(target.getFileName()).matches(CONFIGURATION)) {
          relocate(target);
        }
      }
    }
  }

  private void relocate(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String line : Files.readAllLines(file)) {
      boolean fixed = file.endsWith("metadata.yaml") && !line.matches("\\w*[lL]isten:.*");
      String moved = fixed ? line : ADDRESS.matcher(line).replaceAll(it -> address(it.group()));
      text.append(moved.replace(Sample.ORIGIN, sample.root().toString())).append('\n');
    }
    Files.writeString(file, text);
  }

  private String address(String old) {
    return addresses.computeIfAbsent(old, _ -> "127.0.0.1:" + ports.next());
  }

  /// Starts the metadata server and the storage nodes, and parses the configuration of workers.
  void start(String cluster) throws StartRefusedException {
    LocalLayout layout = sample.cluster(cluster);
    layout.requireCompatible();
    for (LocalNode node : layout.readOrFail().nodes()) {
      Path config = layout.config(node);
      switch (node.role()) {
        case METADATA -> startMetadata(config);
        case STORAGE -> stops.put(config, StorageServer.start(config)::abort);
        default -> WorkerConfig.read(config);
      }
    }
  }

  private void startMetadata(Path config) throws StartRefusedException {
    NodeTuning.prepareProcess();
    var server =
        MetadataServer.start(MetadataConfig.read(config), InstantSource.system(), failures::add);
    stops.put(config, server::abort);
  }

  /// Replaces the metadata server of cluster `a` with one that is restored from the backup.
  void restoreBackup() throws IOException, StartRefusedException {
    LocalLayout layout = sample.cluster("a");
    LocalNode node = metadataServer(layout);
    Objects.requireNonNull(stops.remove(layout.config(node))).run();
    LocalLayout.delete(layout.node(node.name()));
    Path spec = layout.writeInitSpec(List.of(node), "restorer");
    Files.writeString(spec, "backup: " + sample.backup() + '\n', StandardOpenOption.APPEND);
    Main.createCluster(spec);
    layout.configure(node, "nodeLease", "3s"); // delays the nodes' change of address
    relocate(layout.config(node));
    startMetadata(layout.config(node));
  }

  private static LocalNode metadataServer(LocalLayout layout) {
    return layout.readOrFail().nodes().getFirst();
  }

  Skerry connect(String cluster, String user) throws IOException {
    LocalLayout layout = sample.cluster(cluster);
    String server = address(metadataServer(layout).address());
    return Skerry.connect(ClientConfig.ofIdentity(layout.identityDir(user), List.of(server)));
  }

  /// Joins cluster `a` as a gateway, whose identity would not last as long as the sample.
  Skerry connectGateway(Skerry admin) throws IOException {
    JoinToken issued =
        JoinToken.parse(admin.cluster().createJoinToken(Role.GATEWAY, "gateway", "", "", TIMEOUT));
    List<String> servers = issued.servers().stream().map(this::address).toList();
    var token = new JoinToken(issued.cluster(), issued.caFingerprint(), servers, issued.secret());
    NodeFiles.writeIdentity(
        sample.cluster("a").identityDir("gateway"),
        JoinClient.join(token.text(), List.of(), TIMEOUT));
    return connect("a", "gateway");
  }

  /// Waits until every storage node has registered with its new address.
  void awaitStorageNodes(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            admin.cluster().describe().nodes().stream()
                .filter(it -> it.role() == Role.STORAGE)
                .allMatch(it -> it.isUp() && addresses.containsValue(it.address())));
  }

  @Override
  public void close() {
    List<Throwable> beforeStop = List.copyOf(failures);
    stops.values().parallelStream().forEach(Runnable::run);
    ports.close();
    assertEquals(List.of(), beforeStop);
  }
}
