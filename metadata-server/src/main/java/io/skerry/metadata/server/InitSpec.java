package io.skerry.metadata.server;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.ConfigException;
import io.skerry.daemon.config.Key;
import io.skerry.daemon.config.SharedKeys;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The input of `init`: the first metadata servers and the first administrator.
///
/// @param backup the backup to restore; if absent, a new cluster is created
/// @param cluster name of the cluster; generated if absent
/// @param masterKey the master key file to create or, with a backup, to read
/// @param existingMasterKey whether a new cluster also reads the file instead of creating it
record InitSpec(
    @Key Optional<Path> backup,
    @Key Optional<String> cluster,
    @Key(defaultValue = SharedKeys.DEFAULT_DATA_GROUPS, min = "1", max = SharedKeys.MAX_DATA_GROUPS)
        int dataGroups,
    @Key Path masterKey,
    @Key(defaultValue = "false") boolean existingMasterKey,
    @Key List<Server> metadata,
    Admin admin) {

  /// A metadata server to create.
  ///
  /// @param host name or address at which other nodes reach it
  record Server(
      @Key String node,
      @Key(defaultValue = SharedKeys.DEFAULT_SITE) String site,
      @Key(defaultValue = SharedKeys.DEFAULT_RACK) String rack,
      @Key String host,
      @Key int port,
      @Key int joinPort,
      @Key int statusPort,
      @Key Path directory,
      @Key(defaultValue = "false") boolean tieBreaker) {
    Server {
      directory = directory.normalize();
    }
  }

  /// The first administrator and the directory for that user's certificate and key.
  record Admin(@Key(defaultValue = "admin") String name, @Key Path directory) {
    Admin {
      directory = directory.normalize();
    }
  }

  InitSpec {
    masterKey = masterKey.normalize();
  }

  /// Reads the file, resolving relative paths against its directory.
  static InitSpec read(Path file) throws StartRefusedException {
    try {
      return ConfigBinder.read(InitSpec.class, file, file.toAbsolutePath().resolveSibling(""));
    } catch (ConfigException e) {
      throw new StartRefusedException(
          RefusalCode.CONFIGURATION_INVALID,
          Subject.localPath(file),
          String.valueOf(e.getMessage()),
          e);
    }
  }
}
