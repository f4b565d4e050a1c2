package io.skerry.provision.join;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.ConfigKey;
import io.skerry.daemon.config.ConfigTemplate;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.proto.types.Role;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The directory of a server that uses `skerry enroll`. The server belongs to a cluster from the
/// moment that `conf` exists, which is prepared elsewhere and renamed into place.
record ServerVolume(Path dir, Role role) {
  /// Keys with defaults that, like all required keys, are fixed at enrollment.
  private static final Set<String> FIXED_KEYS =
      Set.of(
          "site",
          "bootstrap",
          "dataGroups",
          "dataDir",
          "enrollmentSecrets",
          "tls.certificate",
          "tls.key",
          "tls.ca");

  /// @throws ProvisionException if there is data without an identity
  boolean isEnrolled() {
    if (Files.exists(dir.resolve("conf"))) {
      return true;
    }
    if (Files.exists(dir.resolve("data"))) {
      throw ProvisionException.of(
          dir + " contains data but no conf directory; restore it, or use an empty volume");
    }
    return false;
  }

  PendingKey pendingKey() {
    return new PendingKey(dir.resolve("enrolling/key.pem"));
  }

  /// Returns an empty private directory in which to prepare `conf`.
  Path stage() throws IOException {
    Path staged = dir.resolve("enrolling/server");
    deleteTree(staged);
    NodeFiles.createPrivateDir(staged);
    return staged;
  }

  /// Durably moves the prepared `conf` into place.
  void publish(Path staged) throws IOException {
    for (Path path : tree(staged)) {
      DurableFiles.sync(path);
    }
    DurableFiles.rename(staged.resolve("conf"), dir.resolve("conf"));
  }

  /// Deletes what enrollment left behind and makes the credentials private again, because
  /// Kubernetes may grant the pod's group access to every file when it mounts a volume.
  void secure() throws IOException {
    deleteTree(dir.resolve("enrolling"));
    for (Path path : tree(dir.resolve("conf"))) {
      if (Files.isRegularFile(path)) {
        PrivateFiles.restrict(path);
      }
    }
  }

  /// @throws ProvisionException if a key is unknown or fixed
  void requireSettable(Set<String> keys) {
    List<String> valid =
        ConfigKey.allOf(schema()).stream()
            .filter(key -> !isFixed(key))
            .map(ConfigKey::name)
            .toList();
    for (String key : keys) {
      if (!valid.contains(key)) {
        throw ProvisionException.usage("--set " + key + ": expected one of " + valid);
      }
    }
  }

  /// Returns the stored values of the keys that are fixed at enrollment.
  Map<String, Object> fixedValues() {
    Record config = ConfigBinder.read(schema(), configFile());
    return ConfigKey.allOf(schema()).stream()
        .filter(ServerVolume::isFixed)
        .collect(Collectors.toMap(ConfigKey::name, key -> key.valueIn(config)));
  }

  /// Validates and replaces the configuration. An unchanged file is not written, so that a server
  /// can start on a full disk.
  void configure(Map<String, Object> values) throws IOException {
    String text = ConfigTemplate.render(schema(), values);
    var _ = ConfigBinder.parse(schema(), "--set", text, dir);
    if (!text.equals(Files.readString(configFile()))) {
      DurableFiles.replace(configFile(), text, FileProtection.PRIVATE);
    }
  }

  private static boolean isFixed(ConfigKey key) {
    return key.required() || FIXED_KEYS.contains(key.name());
  }

  private Path configFile() {
    return dir.resolve("conf").resolve(role.label() + ".yaml");
  }

  private Class<? extends Record> schema() {
    return NodeFiles.schema(ServerRole.of(role.label()));
  }

  private static void deleteTree(Path root) throws IOException {
    if (Files.exists(root)) {
      for (Path path : tree(root).reversed()) {
        Files.delete(path);
      }
    }
  }

  private static List<Path> tree(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.toList();
    }
  }
}
