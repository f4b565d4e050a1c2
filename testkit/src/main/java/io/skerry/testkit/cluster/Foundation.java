package io.skerry.testkit.cluster;

import io.skerry.client.JoinedIdentity;
import io.skerry.metadata.server.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lays the ground of a test cluster: authority, keys and the folders of the metadata servers, by
/// the same `init` that a real installation runs.
final class Foundation implements AutoCloseable {
  static final String METADATA_MAIN = Main.class.getName();
  static final String STORAGE_MAIN = "io.skerry.storage.server.Main";
  static final String WORKER_MAIN = "io.skerry.worker.Main";

  private final ClusterSpec spec;
  private final Path directory;
  private final FreePorts ports;
  private final List<String> servers = new ArrayList<>();
  private final List<ClusterNode> processes = new ArrayList<>();

  Foundation(ClusterSpec spec, Path directory) {
    this.spec = spec;
    this.directory = directory;
    this.ports = new FreePorts(3 * (spec.metadata() + 3) + 2 * (spec.storage() + 4));
  }

  /// Runs `init` and answers the metadata servers, not started.
  List<ClusterNode> lay() {
    StringBuilder yaml = new StringBuilder();
    yaml.append("dataGroups: 1\n");
    yaml.append("masterKey: ").append(masterKey()).append('\n');
    yaml.append("metadata:\n");
    for (int i = 0; i < spec.metadata(); i++) {
      String name = "m" + (i + 1);
      int port = ports.next();
      Path folder = directory.resolve("nodes").resolve(name);
      servers.add("127.0.0.1:" + port);
      yaml.append("  - {node: ").append(name).append(", site: ").append(spec.siteOf(i));
      yaml.append(", rack: r1, host: 127.0.0.1, port: ").append(port);
      yaml.append(", joinPort: ").append(ports.next());
      yaml.append(", statusPort: ").append(ports.next());
      yaml.append(", directory: ").append(folder).append("}\n");
      processes.add(new ClusterNode(name, METADATA_MAIN, folder, "conf/metadata.yaml", spec));
    }
    yaml.append("admin: {name: admin, directory: ");
    yaml.append(identity("admin")).append("}\n");
    Path file = directory.resolve("init.yaml");
    try {
      Files.createDirectories(directory.resolve("keys"));
      Files.writeString(file, yaml);
      Main.makeCluster(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    adjustAll();
    return List.copyOf(processes);
  }

  /// Makes the folders of the metadata servers again, from a backup.
  void restore(Path backup) {
    Path file = directory.resolve("restore.yaml");
    try {
      String yaml = Files.readString(directory.resolve("init.yaml"));
      Files.writeString(
          file,
          "backup: "
              + backup
              + '\n'
              + yaml.replace(identity("admin").toString(), identity("restorer").toString()));
      Main.makeCluster(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    adjustAll();
  }

  /// Removes a tree.
  void destroy(Path tree) {
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void adjustAll() {
    processes.forEach(process -> adjust(process.directory().resolve("conf/metadata.yaml")));
  }

  private void adjust(Path config) {
    try {
      String text = Files.readString(config);
      for (Map.Entry<String, Long> setting : spec.settings().entrySet()) {
        String line = "(?m)^" + setting.getKey() + ": .*$";
        if (!Pattern.compile(line).matcher(text).find()) {
          throw new IllegalArgumentException("no setting " + setting.getKey());
        }
        text = text.replaceAll(line, setting.getKey() + ": " + setting.getValue());
      }
      Files.writeString(config, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Addresses of the metadata servers, host:port.
  List<String> servers() {
    return List.copyOf(servers);
  }

  int port() {
    return ports.next();
  }

  @Override
  public void close() {
    ports.close();
  }

  Path masterKey() {
    return directory.resolve("keys/master.key");
  }

  Path identity(String name) {
    return directory.resolve("identities").resolve(name);
  }

  Path node(String name) {
    return directory.resolve("nodes").resolve(name);
  }

  /// What a server's configuration says.
  String setting(String server, String configuration, String key) {
    Path file = node(server).resolve("conf").resolve(configuration);
    try {
      return Files.readAllLines(file).stream()
          .filter(line -> line.startsWith(key + ':'))
          .map(line -> line.substring(key.length() + 1).replace("\"", "").strip())
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Keeps a user's identity.
  void write(JoinedIdentity joined) {
    Path folder = identity(joined.name());
    try {
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("certificate.pem"), joined.certificateChain());
      Files.writeString(folder.resolve("key.pem"), joined.privateKey());
      Files.writeString(folder.resolve("authority.pem"), joined.authority());
      Files.writeString(folder.resolve("cluster"), joined.cluster());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
