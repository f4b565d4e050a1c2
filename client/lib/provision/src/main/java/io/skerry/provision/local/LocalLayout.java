package io.skerry.provision.local;

import io.skerry.client.Skerry;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.Identity;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.Yaml;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.ShellCommand;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.PidFile;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directory layout of a local cluster, and access to its `cluster.yaml`.
///
/// @param onChange called after this process has written or deleted that file
public record LocalLayout(Path dir, Runnable onChange) {
  /// The ports of nodes for which the user chose none.
  public static final PortRange PORTS = new PortRange(10_000, 10_000);

  /// The directory of the relay with which `skerry dev` injects network faults.
  public static final String RELAY = "relay";

  /// The only entries that are ever deleted, since `--dir` may contain unrelated files.
  static final List<String> MANAGED_ENTRIES =
      List.of(
          "nodes",
          LocalLayout.INITIALIZING,
          LocalLayout.GROWING,
          LocalLayout.DISPOSABLE,
          "keys",
          "identities",
          "hints",
          LocalGateway.DIRECTORY,
          LocalLayout.RELAY,
          "init.yaml",
          LocalClusterFile.FILE);

  /// Marker file: creation has started, but the cluster file has not been written yet.
  static final String CREATION_MARKER = "begun";

  /// Marker file: the first start of a standalone server has not completed.
  public static final String INITIALIZING = "initializing";

  /// Marker file: the conversion of a standalone server to a cluster has not completed.
  public static final String GROWING = "growing";

  /// Marker file: the cluster is for development or a rehearsal, so it may be wiped.
  static final String DISPOSABLE = "disposable";

  /// The version of the directory layout and the servers' data. The earliest builds wrote none.
  private static final String FORMAT = "v3";

  /// Generates the keys, certificates and configuration of the first metadata servers.
  public interface Initializer {
    /// Runs `init` on a specification file and returns the cluster's name.
    String initialize(Path spec) throws IOException;
  }

  /// The parsed cluster file.
  ///
  /// @param demo whether the cluster has the sample users alice and bob and the namespace /demo
  public record Description(String cluster, List<LocalNode> nodes, boolean demo) {
    public Description {
      nodes = List.copyOf(nodes);
    }

    /// Returns whether any node runs inside a standalone server.
    public boolean standalone() {
      return nodes.stream().anyMatch(LocalNode::embedded);
    }

    public Description withNodes(List<LocalNode> changed) {
      return new Description(cluster, changed, demo);
    }

    public Optional<LocalNode> node(String name) {
      return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }
  }

  public LocalLayout(Path dir) {
    this(dir, () -> {});
  }

  public Path file() {
    return dir.resolve(LocalClusterFile.FILE);
  }

  public Path nodes() {
    return dir.resolve("nodes");
  }

  public Path node(String name) {
    return nodes().resolve(name);
  }

  public Path log(String name) {
    return node(name).resolve("log").resolve("server.log");
  }

  public Path config(LocalNode node) {
    return node(node.name()).resolve("conf").resolve(node.role().label() + ".yaml");
  }

  /// Returns whether a node has recorded that it was removed from the cluster.
  public boolean isRemoved(String name) {
    return Files.exists(node(name).resolve("data/removed"))
        || Files.exists(node(name).resolve("removed"));
  }

  /// Records that the cluster has removed a node, so that it is not started again.
  public void markRemoved(String name) throws IOException {
    Files.writeString(node(name).resolve("removed"), "");
  }

  public PidFile pid(String name) {
    return PidFile.in(node(name));
  }

  public Path masterKey() {
    return dir.resolve("keys").resolve("master.key");
  }

  public Path identityDir(String name) {
    return dir.resolve("identities").resolve(name);
  }

  public boolean hasIdentity(String name) {
    return Files.exists(Identity.in(identityDir(name)).certificate());
  }

  public Optional<Description> read() {
    if (!Files.exists(file())) {
      return Optional.empty();
    }
    Yaml yaml = Yaml.read(file());
    return Optional.of(
        new Description(
            yaml.textOrFail("cluster"),
            yaml.sections("nodes").stream().map(LocalNode::of).toList(),
            yaml.textOrFail("identity").equals(Provisioner.OWNER)));
  }

  /// Checks that this version can start the cluster, if one exists. Modifies nothing.
  ///
  /// @throws ProvisionException if an incompatible version created the directory
  public void requireCompatible() {
    if (!Files.exists(file())) {
      return;
    }
    Yaml yaml = Yaml.read(file());
    if (!yaml.text("format").equals(Optional.of(FORMAT))) {
      yaml.textOrFail("cluster"); // Every version writes it, so without it the file is damaged.
      throw ProvisionException.refusal(
          RefusalCode.FORMAT_INCOMPATIBLE, FormatLevel.incompatibleData(dir.toString()));
    }
  }

  public Description readOrFail() {
    return read()
        .orElseThrow(() ->
            ProvisionException.of("no cluster in " + dir + "; create one with: skerry dev start"));
  }

  /// Connects as the administrator through the given metadata servers.
  public Skerry connectAsAdmin(List<String> servers, Duration callTimeout) {
    Description description = readOrFail();
    MutualTls tls = Identity.in(identityDir("admin")).load();
    return Skerry.connect(
        ClientConfig.of(description.cluster(), servers, tls)
            .withIdentityFiles(IdentityFiles.in(identityDir("admin")))
            .withCallTimeout(callTimeout));
  }

  /// Clears the directory for a new cluster and marks creation as started.
  public void beginCreation() throws IOException {
    delete();
    Files.createFile(dir.resolve(CREATION_MARKER));
  }

  /// Returns whether the directory has a cluster, possibly an incomplete one.
  public boolean isInUse() {
    return Files.exists(dir.resolve(CREATION_MARKER)) || Files.exists(file());
  }

  /// Records whether `skerry dev wipe` may delete the cluster.
  public void setDisposable(boolean disposable) throws IOException {
    Path marker = dir.resolve(DISPOSABLE);
    if (disposable) {
      DurableFiles.replace(
          marker, "skerry dev wipe may delete this cluster.\n", FileProtection.READABLE);
    } else if (Files.deleteIfExists(marker)) {
      DurableFiles.sync(dir);
    }
  }

  /// Checks that the directory holds no cluster that may be in production. One whose creation was
  /// interrupted has no data.
  ///
  /// @throws ProvisionException otherwise
  public void requireDisposable() {
    if (Files.exists(file()) && !Files.exists(dir.resolve(DISPOSABLE))) {
      throw ProvisionException.of(
          ("%s was not created by this version's skerry dev start, quickstart or a rehearsal, so it"
                  + " may be in production and was left unchanged; to destroy its files and master"
                  + " key, stop it with %s and delete the directory")
              .formatted(dir, ShellCommand.of("skerry dev stop --dir %s", dir)));
    }
  }

  /// Deletes the cluster. Its servers must be stopped.
  ///
  /// @throws ProvisionException if another tool, such as `skerry init`, created entries with the
  ///   same names
  public void delete() throws IOException {
    if (!isInUse()) {
      // A client that outlives its cluster may leave leader hints behind, which are harmless.
      for (String name : MANAGED_ENTRIES) {
        Path path = dir.resolve(name);
        if (!name.equals("hints") && Files.exists(path)) {
          throw ProvisionException.of(
              path + " was not created by skerry dev and was left unchanged; choose another --dir");
        }
      }
      return;
    }
    for (String name : MANAGED_ENTRIES) {
      delete(dir.resolve(name));
    }
    DurableFiles.deleteTemporaries(file());
    Files.deleteIfExists(dir.resolve(CREATION_MARKER));
    onChange.run();
  }

  /// Deletes a file or a whole tree.
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    try (Stream<Path> tree = Files.walk(path)) {
      for (Path entry : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(entry);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Writes the input of the metadata server's `init` and returns its path.
  ///
  /// @param adminDir name of the identity directory that receives the administrator's certificate
  public Path writeInitSpec(List<LocalNode> nodes, String adminDir) throws IOException {
    NodeFiles.createPrivateDir(dir.resolve("keys"));
    NodeFiles.createPrivateDir(dir.resolve("identities"));
    List<Object> servers = new ArrayList<>();
    for (LocalNode node : nodes) {
      if (node.role() == ServerRole.METADATA) {
        servers.add(
            Map.of(
                "node", node.name(),
                "site", node.site(),
                "rack", node.rack(),
                "host", node.host(),
                "port", node.port(),
                "joinPort", node.joinPort(),
                "statusPort", node.statusPort(),
                "directory", node(node.name()).toString()));
      }
    }
    Object admin = Map.of("name", "admin", "directory", identityDir(adminDir).toString());
    Map<String, Object> spec =
        Map.of("masterKey", masterKey().toString(), "metadata", servers, "admin", admin);
    return Files.writeString(dir.resolve("init.yaml"), Yaml.text(spec));
  }

  /// Atomically writes the cluster file.
  public void write(Description description) throws IOException {
    Map<String, Object> identities = new LinkedHashMap<>();
    for (String name : List.of("admin", "alice", "bob")) {
      if (hasIdentity(name)) {
        String prefix = "identities/" + name + '/';
        identities.put(
            name,
            Map.of(
                "certificate", prefix + "certificate.pem",
                "key", prefix + "key.pem",
                "ca", prefix + "authority.pem"));
      }
    }
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("format", FORMAT);
    values.put("cluster", description.cluster());
    values.put(
        "servers",
        description.nodes().stream()
            .filter(node -> node.joinPort() != 0 && !isRemoved(node.name()))
            .map(LocalNode::address)
            .toList());
    values.put("ca", "identities/admin/authority.pem");
    values.put("identity", description.demo() ? Provisioner.OWNER : "admin");
    values.put("identities", identities);
    values.put("nodes", description.nodes().stream().map(LocalNode::yaml).toList());
    String header =
        "# Local cluster configuration, generated by `skerry dev`. Ports persist across"
            + " restarts.\n";
    DurableFiles.replace(file(), header + Yaml.text(values), FileProtection.READABLE);
    onChange.run();
    Files.deleteIfExists(dir.resolve(CREATION_MARKER));
  }

  /// Changes a setting in a node's configuration file, effective at its next start.
  ///
  /// @param key in dotted form, such as `scrub.interval`
  /// @param value YAML text
  /// @throws ProvisionException if the file has no such setting
  public void configure(LocalNode node, String key, String value) throws IOException {
    Matcher line =
        Pattern.compile("(?m)^#?" + Pattern.quote(key) + ":.*$")
            .matcher(Files.readString(config(node)));
    if (!line.find()) {
      throw ProvisionException.of(config(node) + " has no setting " + key);
    }
    DurableFiles.replace(
        config(node),
        line.replaceFirst(Matcher.quoteReplacement(key + ": " + value)),
        FileProtection.READABLE);
  }
}
