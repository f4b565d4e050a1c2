package io.skerry.hadoop;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.UserGroupInformation;

/// Shares file system instances among `FileContext` users. Hadoop neither caches nor closes these,
/// and requests a new one for every path outside the context's default file system. Each would have
/// its own threads, connections and buffers.
final class SharedFileSystems {
  private static final Map<Key, WeakReference<SkerryFileSystem>> IN_USE = new HashMap<>();

  private SharedFileSystems() {}

  private record Key(UserGroupInformation user, URI cluster, Map<String, String> settings) {}

  /// Returns an initialized file system for the current user and configuration.
  static SkerryFileSystem of(URI uri, Configuration configuration) throws IOException {
    Settings settings = new Settings(uri, configuration);
    Key key = new Key(UserGroupInformation.getCurrentUser(), settings.uri(), settings.all());
    synchronized (IN_USE) {
      IN_USE.values().removeIf(reference -> reference.refersTo(null));
      WeakReference<SkerryFileSystem> reference = IN_USE.get(key);
      SkerryFileSystem shared = reference == null ? null : reference.get();
      if (shared != null) {
        return shared;
      }
    }
    SkerryFileSystem created =
        BulkDeletingFileSystem.SUPPORTED ? new BulkDeletingFileSystem() : new SkerryFileSystem();
    created.initialize(uri, configuration); // outside the lock: may block on the cluster
    synchronized (IN_USE) {
      IN_USE.put(key, new WeakReference<>(created));
    }
    return created;
  }
}
