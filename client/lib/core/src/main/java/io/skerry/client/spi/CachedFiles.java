package io.skerry.client.spi;

import static io.skerry.proto.annotation.Route.LOCAL;
import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Metadata cache access and prefetching, which let front ends save round trips (ADR 0030). Nothing
/// is cached unless `ClientConfig.withMetadataCacheBytes` is set. Thread-safe.
///
/// No method follows a final symbolic link. Methods that contact a server fail as described in
/// [FileSystem]; the others fail only for an invalid path.
public interface CachedFiles {
  /// Returns the cache hooks of a file system, with the same user's permissions.
  static CachedFiles of(FileSystem files) {
    return files.extension(CachedFiles.class);
  }

  /// The current attributes of a file, from the cache.
  ///
  /// @param leased the attributes and their expiry
  /// @param noXattrs whether the file is known to have no extended attributes
  /// @param invalidationKeys keys that invalidate its name or attributes; see [DentryLease]
  record CachedStatus(LeasedStatus leased, boolean noXattrs, List<Long> invalidationKeys) {}

  /// A lease on the mapping from a name to an inode. It holds for at least 300 ms, unless the
  /// [CacheInvalidationListener] first receives one of its keys.
  ///
  /// @param inode the inode ID
  /// @param invalidationKeys keys that invalidate the mapping
  /// @param untilNanos the {@link System#nanoTime} after which it must not be passed to an external
  ///   cache
  record DentryLease(long inode, List<Long> invalidationKeys, long untilNanos) {}

  /// A file opened speculatively, as with [FileSystem#openWithLease].
  ///
  /// @param reader the open file, which the caller must close
  /// @param current tests whether opening the path now would succeed with the same result; always
  ///   false after 2.5 s
  /// @param evict frees the cache entry that `current` relies on
  record PrefetchedFile(FileReader reader, BooleanSupplier current, Runnable evict) {}

  /// Returns whether prefetching is worthwhile: the round trip to the namespace's leader takes 5 to
  /// 280 ms. The estimate needs about a second of activity.
  @Routed(NAMESPACE)
  boolean isHighLatency(String path) throws SkerryException;

  /// Returns a file's attributes if they are cached under a valid delegation. Sends no request.
  @Routed(NAMESPACE)
  Optional<CachedStatus> cachedStatus(String path) throws SkerryException;

  /// Returns a path's dentry if it is cached under a valid delegation. Sends no request. The dentry
  /// of a directory resolved by [#lookup] stays cached while the directory's entries change.
  @Routed(NAMESPACE)
  Optional<DentryLease> cachedDentry(String path) throws SkerryException;

  /// Fetches directory entries with one request and caches those that the server delegates.
  ///
  /// @param after the name after which to start; empty for the beginning
  /// @param count maximum number of entries
  @Routed(NAMESPACE)
  void prefetchListing(String directory, String after, int count) throws SkerryException;

  /// Opens files that are likely to be read soon, with one request.
  ///
  /// @param paths 1 to 256 paths in one namespace
  /// @return results for the leading paths, at least one. A result is empty if the file cannot be
  ///   opened or the cache is disabled.
  @Routed(NAMESPACE)
  List<Optional<PrefetchedFile>> prefetchFiles(List<String> paths) throws SkerryException;

  /// Returns a file's attributes and how long an external cache may serve them. That cache must be
  /// registered with [#setInvalidationListener].
  @Routed(NAMESPACE)
  LeasedStatus statWithLease(String path) throws SkerryException;

  /// Like [#statWithLease], for path resolution. A directory's timestamps, size and link count may
  /// be stale, in which case the returned lease has already expired.
  @Routed(NAMESPACE)
  LeasedStatus lookup(String path) throws SkerryException;

  /// Registers the listener for cache invalidations of this connection, replacing any other.
  @Routed(LOCAL)
  void setInvalidationListener(CacheInvalidationListener listener);
}
