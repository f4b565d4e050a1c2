package io.skerry.provision.join;

import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.Yaml;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.provision.KeyImport;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.launch.BackupDescription;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.provision.launch.StoreBackupSource;
import io.skerry.provision.launch.StoreRestoreListener;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Writes the directories of a cluster's first metadata servers, from scratch or from a backup, and
/// adds the identity `admin` to the user's configuration file. The methods throw
/// `ProvisionException` if an input is unusable or the metadata server's `init` fails.
///
/// @param dir receives a directory for each server, `keys` and `admin`
public record NewCluster(MetadataTool tool, Path dir, List<Server> servers) {
  private static final int CREATE_TIMEOUT_SECONDS = 60;
  private static final int RESTORE_TIMEOUT_SECONDS = 24 * 3_600;

  /// A metadata server.
  ///
  /// @param address has the gRPC port; the next two ports are the join and status ports
  /// @param tieBreaker whether it votes but never stays leader
  public record Server(String name, HostPort address, String site, boolean tieBreaker) {}

  public NewCluster {
    servers = List.copyOf(servers);
  }

  /// Returns the path of the master key file. It may not exist yet.
  public Path masterKey() {
    return dir.resolve("keys").resolve("master.key");
  }

  /// Returns the path of a server's configuration file.
  public Path config(Server server) {
    return dir.resolve(server.name()).resolve("conf/metadata.yaml");
  }

  /// Creates an empty cluster.
  ///
  /// @param name the cluster name; random if empty
  /// @param dataGroups the number of metadata groups that store namespaces
  /// @param existingKey a master key file to use instead of a generated one
  public RegisteredIdentity create(
      Optional<String> name, int dataGroups, Optional<Path> existingKey) throws IOException {
    if (existingKey.isPresent()) {
      try (KeyImport keys = beginKeyImport()) {
        keys.addMasterKey(existingKey.get());
        keys.keep();
      }
    }
    Map<String, Object> values = new HashMap<>(Map.of("dataGroups", dataGroups));
    name.ifPresent(chosen -> values.put("cluster", chosen));
    return register(initialize(values, CREATE_TIMEOUT_SECONDS));
  }

  /// Creates the servers of a cluster from its backup.
  ///
  /// @param backup a file or a pipe
  /// @param key a master key file with the key that was active when the backup was created
  public RegisteredIdentity restore(Path backup, Path key) throws IOException {
    KeyImport.requireReadable(backup);
    if (Files.isRegularFile(backup)) {
      return restoreFile(backup.toRealPath(), key);
    }
    // The backup is read by a child process, which does not inherit pipes.
    Path copy = Files.createTempFile("skerry-backup", null);
    copy.toFile().deleteOnExit();
    try (OutputStream out = Files.newOutputStream(copy)) {
      Files.copy(backup, out);
    }
    return restoreFile(copy, key);
  }

  private RegisteredIdentity restoreFile(Path backup, Path key) throws IOException {
    try (KeyImport keys = beginKeyImport()) {
      keys.addMasterKey(key);
      String cluster = initialize(Map.of("backup", backup.toString()), RESTORE_TIMEOUT_SECONDS);
      keys.keep();
      return register(cluster);
    }
  }

  /// Creates the servers of a cluster from its backup in an external store. The user's
  /// configuration file is not changed, because the original cluster may still be in use.
  ///
  /// @return the value of `SKERRY_DIR` that selects the new servers and their administrator
  public Path restore(StoreBackupSource requested, StoreRestoreListener listener)
      throws IOException {
    try (KeyImport keys = beginKeyImport()) {
      StoreBackupSource source = requested.importInto(keys);
      BackupDescription backup = tool.describe(source);
      listener.started(backup);
      tool.restore(
          writeSpec(Map.of()), source.pinnedTo(backup), /* standalone= */ false, listener::warning);
      keys.keep();
      distributeCredentials(keys.storeCredentials());
      return writeAdminProfile(backup.cluster());
    }
  }

  /// Each server of a cluster has its own credentials file.
  private void distributeCredentials(Path file) throws IOException {
    if (Files.exists(file)) {
      for (Server server : servers) {
        Path copy = config(server).resolveSibling(SharedKeys.STORE_CREDENTIALS_FILE);
        DurableFiles.replace(copy, Files.readString(file), FileProtection.PRIVATE);
      }
    }
  }

  private Path writeAdminProfile(String cluster) throws IOException {
    Object files =
        Map.of("certificate", "certificate.pem", "key", "key.pem", "ca", "authority.pem");
    Map<String, Object> profile =
        Map.of(
            "cluster",
            cluster,
            "servers",
            addresses(),
            "identity",
            "admin",
            "identities",
            Map.of("admin", files));
    Path admin = dir.resolve("admin");
    DurableFiles.replace(
        admin.resolve(LocalClusterFile.FILE), Yaml.text(profile), FileProtection.READABLE);
    return admin;
  }

  private KeyImport beginKeyImport() throws IOException {
    createDirectories();
    return new KeyImport(masterKey());
  }

  private void createDirectories() throws IOException {
    NodeFiles.createPrivateDir(dir);
    NodeFiles.createPrivateDir(dir.resolve("keys"));
  }

  /// Completes the spec file, runs `init` on it and returns the cluster name.
  private String initialize(Map<String, Object> values, int timeoutSeconds) throws IOException {
    return tool.initialize(writeSpec(values), timeoutSeconds);
  }

  private Path writeSpec(Map<String, Object> values) throws IOException {
    Map<String, Object> spec = new TreeMap<>(values);
    spec.put("masterKey", masterKey().toString());
    spec.put("metadata", IntStream.range(0, servers.size()).mapToObj(this::serverSpec).toList());
    spec.put("admin", Map.of("name", "admin", "directory", dir.resolve("admin").toString()));
    createDirectories();
    return Files.writeString(dir.resolve("init.yaml"), Yaml.text(spec));
  }

  private Map<String, Object> serverSpec(int index) {
    Server server = servers.get(index);
    HostPort address = server.address();
    return Map.of(
        "node",
        server.name(),
        "site",
        server.site(),
        "rack",
        "r" + (index + 1),
        "host",
        address.host(),
        "port",
        address.port(),
        "joinPort",
        address.port() + 1,
        "statusPort",
        address.port() + 2,
        "tieBreaker",
        server.tieBreaker(),
        "directory",
        dir.resolve(server.name()).toString());
  }

  private List<String> addresses() {
    return servers.stream().map(it -> it.address().toString()).toList();
  }

  private RegisteredIdentity register(String cluster) throws IOException {
    return IdentityRegistration.register(
        tool.jvm().environment(),
        new IdentityRegistration.Entry(cluster, addresses(), "admin", dir.resolve("admin")));
  }
}
