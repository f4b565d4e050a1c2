package io.skerry.localcluster;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A handle on a cluster whose servers run on this machine.
public final class LocalCluster {
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(2);

  private final LocalLayout layout;

  public LocalCluster(LocalLayout layout) {

    this.layout = layout;
  }

  public LocalLayout layout() {
    return layout;
  }

  public boolean exists() {
    return Files.exists(layout.file());
  }

  /// Returns all servers in the order of the cluster file.
  public List<ServerProcess> processes() {
    return layout.readOrFail().nodes().stream()
        .map(node -> new ServerProcess(layout, node))
        .toList();
  }

  /// Returns the servers that have a role.
  public List<ServerProcess> processes(ServerRole role) {
    return processes().stream().filter(process -> process.node().role() == role).toList();
  }

  /// Connects as the administrator.
  public Skerry admin(Duration callTimeout) {
    List<String> local = metadataServers();
    // All local metadata servers may have been replaced by ones that were added with `join`.
    return admin(
        local.isEmpty() ? new LocalClusterFile(layout.dir()).profile().knownServers() : local,
        callTimeout);
  }

  /// Returns the addresses of the metadata servers that have not been removed.
  public List<String> metadataServers() {
    return processes(ServerRole.METADATA).stream()
        .map(ServerProcess::node)
        .filter(node -> !layout.isRemoved(node.name()))
        .map(LocalNode::address)
        .toList();
  }

  /// Connects as the administrator through the given metadata servers.
  Skerry admin(List<String> servers, Duration callTimeout) {
    return layout.connectAsAdmin(servers, callTimeout);
  }

  /// Resolves a selector: a node name, `leader` (of the root group), `leader:GROUP` or `all`.
  public List<ServerProcess> select(String selector) throws IOException {
    List<ServerProcess> all = processes();
    if (selector.equals("all")) {
      return all;
    }
    String name =
        selector.equals("leader") || selector.startsWith("leader:") ? leader(selector) : selector;
    for (ServerProcess process : all) {
      if (process.node().name().equals(name)) {
        return List.of(process);
      }
    }
    List<String> names = all.stream().map(process -> process.node().name()).toList();
    throw ProvisionException.of(
        "unknown node \"" + name + "\"; expected " + String.join(", ", names) + ", leader or all");
  }

  private String leader(String selector) throws IOException {
    int group;
    try {
      group =
          selector.equals("leader") ? 0 : Integer.parseInt(selector.substring("leader:".length()));
    } catch (NumberFormatException e) {
      throw ProvisionException.usage(
          selector + ": expected a metadata group number after \"leader:\"");
    }
    try (Skerry admin = admin(ADMIN_TIMEOUT)) {
      return admin.cluster().describe().groups().stream()
          .filter(candidate -> candidate.group() == group)
          .findFirst()
          .orElseThrow(() -> ProvisionException.of("there is no metadata group " + group))
          .leader()
          .orElseThrow(() -> ProvisionException.of("metadata group " + group + " has no leader"));
    }
  }

  /// Refuses a fault injection that needs one process per node.
  ///
  /// @param command how the user invokes the CLI, for the error message
  public void requireSeparateProcesses(String command) {
    if (layout.readOrFail().standalone()) {
      throw ProvisionException.of(
          "this needs a multi-process cluster; convert the standalone server with: "
              + command
              + " dev start --metadata 3 --storage 3");
    }
  }

  /// Queries the cluster's description. Returns empty on failure or timeout.
  public Optional<ClusterDescription> describe(Duration timeout) {
    try (Skerry admin = admin(timeout)) {
      return Optional.of(admin.cluster().describe());
    } catch (IOException | ProvisionException | ConfigurationException e) {
      return Optional.empty();
    }
  }

  /// Runs a step under the directory lock, so that two commands never start or stop servers
  /// concurrently.
  public void withLock(Step step) throws IOException {
    Files.createDirectories(layout.dir());
    withLock(layout.dir().resolve("lock"), step);
  }

  static void withLock(Path lock, Step step) throws IOException {
    try (FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      // Closing the channel releases the lock.
      new Deadline(LOCK_TIMEOUT, "another skerry dev command to finish")
          .await(() -> channel.tryLock() != null, () -> {});
      step.run();
    }
  }

  /// An action to run under a lock.
  public interface Step {
    void run() throws IOException;
  }
}
