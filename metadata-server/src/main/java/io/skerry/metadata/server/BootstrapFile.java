package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file from which an initial server bootstraps the cluster. It is deleted after bootstrap,
/// because the original master key could unwrap its secrets even after a rotation.
final class BootstrapFile {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapFile.class);

  private BootstrapFile() {}

  /// Reads the configured bootstrap file if it still exists.
  ///
  /// @throws StartRefusedException if it belongs to another cluster or needs another master key
  static Optional<BootstrapMaterial> read(MetadataConfig config, KeyRing keys)
      throws StartRefusedException {
    if (config.bootstrap().isEmpty() || !Files.exists(config.bootstrap().get())) {
      return Optional.empty();
    }
    try {
      BootstrapMaterial material = BootstrapMaterial.read(config.bootstrap().get());
      if (!material.cluster().equals(config.cluster())
          || material.incarnation() != config.incarnation()
          || material.dataGroups() != config.dataGroups()) {
        throw new StartRefusedException(
            RefusalCode.BOOTSTRAP_FILE_UNUSABLE,
            Subject.metadataServer(config.node()),
            ("bootstrap file %s does not match the configuration: it is for cluster %s,"
                    + " incarnation %d, with %d data groups")
                .formatted(
                    config.bootstrap().get(),
                    material.cluster(),
                    material.incarnation(),
                    material.dataGroups()));
      }
      if (!Files.exists(config.dataDir())) {
        // First start only. Later starts check the key against the secrets in the store.
        KeyCheck.refuseWrongMasterKey(material, keys);
      }
      return Optional.of(material);
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.BOOTSTRAP_FILE_UNUSABLE,
          Subject.metadataServer(config.node()),
          String.valueOf(e.getMessage()),
          e);
    }
  }

  /// Deletes the file, logging a warning on failure.
  static void remove(Path file) {
    try {
      if (Files.deleteIfExists(file)) {
        LOG.atInfo().addKeyValue("file", file).log("bootstrap file removed");
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e.toString())
          .log(
              "cannot delete the bootstrap file; delete it manually, as it contains cluster"
                  + " secrets");
    }
  }
}
