package io.skerry.client.nio;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/// A connection to one cluster under one identity. The single root "/" contains the namespaces and
/// is the base of relative paths. Closing the file system closes its channels, directory streams
/// and watch services.
final class SkerryFileSystem extends FileSystem {
  private final ChannelLocks locks = new ChannelLocks();
  private static final Set<String> VIEWS = Set.of("basic", "posix", "owner", "unix", "user", "acl");

  private final SkerryFileSystemProvider provider;
  private final String cluster;
  private final Skerry skerry;
  private final Set<Closeable> openResources = ConcurrentHashMap.newKeySet();
  private final PrincipalLookupService accounts;
  private Optional<ExecutorService> executor = Optional.empty();
  private volatile boolean closed;

  /// @param cluster the cluster name used in URIs
  SkerryFileSystem(SkerryFileSystemProvider provider, String cluster, ClientConfig config) {
    this.provider = provider;
    this.cluster = cluster;
    this.skerry = Skerry.connect(config);
    this.accounts = new PrincipalLookupService(this);
  }

  String cluster() {
    return cluster;
  }

  /// Returns the client, or throws if this file system is closed.
  Skerry skerry() {
    if (closed) {
      throw new ClosedFileSystemException();
    }
    return skerry;
  }

  io.skerry.client.FileSystem files() {
    return skerry().files();
  }

  /// Like {@link #files} without the closed check, for resources that clean up during {@link
  /// #close}.
  io.skerry.client.FileSystem filesWhileClosing() {
    return skerry.files();
  }

  PrincipalLookupService accounts() {
    return accounts;
  }

  /// Returns the default executor for asynchronous channels, creating it on first use.
  synchronized ExecutorService executor() {
    skerry();
    if (executor.isEmpty()) {
      executor = Optional.of(AsyncChannelExecutor.create());
    }
    return executor.get();
  }

  /// Registers a resource to be closed together with this file system.
  void register(Closeable resource) throws IOException {
    openResources.add(resource);
    if (closed) {
      resource.close();
      throw new ClosedFileSystemException();
    }
  }

  void unregister(Closeable resource) {
    openResources.remove(resource);
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() throws IOException {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    Optional<IOException> failure = Optional.empty();
    for (Closeable resource : List.copyOf(openResources)) {
      try {
        resource.close();
      } catch (IOException e) {
        failure.ifPresent(e::addSuppressed);
        failure = Optional.of(e);
      }
    }
    synchronized (this) {
      executor.ifPresent(ExecutorService::shutdown);
    }
    skerry.close();
    provider.unregister(this);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(root());
  }

  private SkerryPath root() {
    return SkerryPath.parse(this, "/");
  }

  /// Returns one store per namespace.
  @Override
  public Iterable<FileStore> getFileStores() {
    try {
      List<FileStore> stores = new ArrayList<>();
      skerry()
          .cluster()
          .namespaces()
          .forEach(namespace -> stores.add(new SkerryFileStore(this, namespace.name())));
      return stores;
    } catch (SkerryException e) {
      throw new UncheckedIOException(NioExceptions.of(e, root()));
    }
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return VIEWS;
  }

  @Override
  public Path getPath(String first, String... more) {
    StringBuilder text = new StringBuilder(first);
    for (String part : more) {
      if (!part.isEmpty()) {
        text.append(text.length() > 0 ? "/" : "").append(part);
      }
    }
    return SkerryPath.parse(this, text.toString());
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    return Globs.matcher(syntaxAndPattern);
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    return accounts;
  }

  @Override
  public WatchService newWatchService() throws IOException {
    SkerryWatchService service = new SkerryWatchService(this);
    register(service);
    return service;
  }

  @Override
  public String toString() {
    return SkerryUri.SCHEME + "://" + cluster;
  }

  ChannelLocks locks() {
    return locks;
  }
}
