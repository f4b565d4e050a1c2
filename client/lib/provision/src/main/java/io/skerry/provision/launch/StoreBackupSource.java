package io.skerry.provision.launch;

import io.skerry.provision.KeyImport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Selects a backup in an external store.
///
/// @param endpoint URL of an S3 server other than AWS
/// @param cluster by default, the only cluster whose backups the master key decrypts
/// @param backup its ID; by default the newest
/// @param masterKey a master key file with the key that was active when the backup was created
/// @param credentials a file in the format of `~/.aws/credentials`; by default the AWS SDK looks
///   for credentials in the environment
public record StoreBackupSource(
    String url,
    Optional<String> endpoint,
    Optional<String> region,
    Optional<String> cluster,
    Optional<Long> backup,
    Path masterKey,
    Optional<Path> credentials) {

  /// Copies the secrets for new servers, and returns a source that uses the copies.
  public StoreBackupSource importInto(KeyImport keys) throws IOException {
    keys.addMasterKey(masterKey);
    if (credentials.isPresent()) {
      keys.addStoreCredentials(credentials.get());
    }
    return new StoreBackupSource(
        url,
        endpoint,
        region,
        cluster,
        backup,
        keys.masterKey(),
        Optional.of(keys.storeCredentials()));
  }

  /// Returns a source that selects this backup even if a newer one appears.
  public StoreBackupSource pinnedTo(BackupDescription found) {
    return new StoreBackupSource(
        url,
        endpoint,
        region,
        Optional.of(found.cluster()),
        Optional.of(found.id()),
        masterKey,
        credentials);
  }

  /// Returns the keys of the file that the metadata server's offline commands read.
  Map<String, Object> spec() {
    Map<String, Object> values = new TreeMap<>();
    values.put("url", url);
    values.put("masterKey", masterKey.toString());
    endpoint.ifPresent(it -> values.put("endpoint", it));
    region.ifPresent(it -> values.put("region", it));
    cluster.ifPresent(it -> values.put("cluster", it));
    backup.ifPresent(it -> values.put("backup", it));
    credentials.ifPresent(it -> values.put("credentials", it.toString()));
    return values;
  }
}
