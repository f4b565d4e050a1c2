package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file that a founding server begins the cluster with. It has the cluster's first secrets,
/// which the first master key opens for ever: once the cluster is there, it goes.
final class BootstrapFile {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapFile.class);

  private BootstrapFile() {}

  /// What the configuration names, if it is still there.
  ///
  /// @throws StartRefusedException if it is of another cluster, or sealed with another master key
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
            "bootstrap file %s is of cluster %s, incarnation %d, with %d data groups"
                .formatted(
                    config.bootstrap().get(),
                    material.cluster(),
                    material.incarnation(),
                    material.dataGroups()));
      }
      if (!Files.exists(config.dataDir())) {
        KeyCheck.refuseWrongMasterKey(material, keys); // later the state's own secrets are tried
      }
      return Optional.of(material);
    } catch (IOException e) {
      throw new StartRefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Removes the file, as far as this server may.
  static void remove(Path file) {
    try {
      if (Files.deleteIfExists(file)) {
        LOG.atInfo().addKeyValue("file", file).log("bootstrap file removed");
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("why", e.toString())
          .log("bootstrap file not removed; remove it: it has the cluster's first secrets");
    }
  }
}
