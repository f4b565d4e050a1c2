package io.skerry.client.nio;

import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Umask;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.DirectoryStream.Filter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/// File system provider for `skerry://CLUSTER/NAMESPACE/PATH` URIs. Thread-safe.
///
/// A file system is opened explicitly by `FileSystems.newFileSystem` with the keys defined in
/// {@link Environment}, or implicitly with the CLI's configuration when the first path of a cluster
/// is requested.
public final class SkerryFileSystemProvider extends FileSystemProvider {
  private static final int DIRECTORY_MODE = 0777;

  private final Map<String, SkerryFileSystem> fileSystems = new HashMap<>();

  /// Called by `ServiceLoader`. Performs no I/O.
  public SkerryFileSystemProvider() {}

  @Override
  public String getScheme() {
    return SkerryUri.SCHEME;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> env) throws IOException {
    String cluster = SkerryUri.cluster(uri);
    if (!SkerryUri.path(uri).equals("/")) {
      throw new IllegalArgumentException(
          uri + ": a file system URI must name a whole cluster; use skerry://" + cluster + "/");
    }
    Environment environment = new Environment(env);
    synchronized (fileSystems) {
      if (fileSystems.containsKey(cluster)) {
        throw new FileSystemAlreadyExistsException(uri.toString());
      }
      try {
        return connect(cluster, environment);
      } catch (ConfigurationException e) {
        throw new IOException(e.message(), e);
      }
    }
  }

  private SkerryFileSystem connect(String cluster, Environment environment) {
    SkerryFileSystem fileSystem =
        new SkerryFileSystem(this, cluster, environment.clientConfig(cluster));
    fileSystems.put(cluster, fileSystem);
    return fileSystem;
  }

  void unregister(SkerryFileSystem closed) {
    synchronized (fileSystems) {
      fileSystems.remove(closed.cluster(), closed);
    }
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    String cluster = SkerryUri.cluster(uri);
    synchronized (fileSystems) {
      SkerryFileSystem fileSystem = fileSystems.get(cluster);
      if (fileSystem == null) {
        throw new FileSystemNotFoundException(uri.toString());
      }
      return fileSystem;
    }
  }

  /// Opens the cluster's file system if it is not open yet.
  @Override
  public Path getPath(URI uri) {
    String cluster = SkerryUri.cluster(uri);
    String path = SkerryUri.path(uri);
    synchronized (fileSystems) {
      SkerryFileSystem fileSystem = fileSystems.get(cluster);
      if (fileSystem == null) {
        try {
          fileSystem = connect(cluster, new Environment(Map.of()));
        } catch (ConfigurationException e) {
          FileSystemNotFoundException unknown = new FileSystemNotFoundException(e.message());
          unknown.initCause(e);
          throw unknown;
        }
      }
      return SkerryPath.parse(fileSystem, path);
    }
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return SkerryFileChannel.open(
        SkerryPath.of(path), Options.OpenOptions.of(options), Options.mode(attributes));
  }

  @Override
  public AsynchronousFileChannel newAsynchronousFileChannel(
      Path path,
      Set<? extends OpenOption> options,
      @Nullable ExecutorService executor,
      FileAttribute<?>... attributes)
      throws IOException {
    Options.OpenOptions openOptions = Options.OpenOptions.of(options);
    if (openOptions.append()) {
      throw new UnsupportedOperationException("APPEND not allowed");
    }
    SkerryPath file = SkerryPath.of(path);
    ExecutorService threads = executor == null ? file.getFileSystem().executor() : executor;
    return new SkerryAsynchronousFileChannel(
        SkerryFileChannel.open(file, openOptions, Options.mode(attributes)), threads);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(Path directory, Filter<? super Path> filter)
      throws IOException {
    SkerryPath skerryPath = SkerryPath.of(directory);
    try {
      return SkerryDirectoryStream.open(skerryPath, filter);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_A_DIRECTORY) {
        NotDirectoryException failure = new NotDirectoryException(skerryPath.toString());
        failure.initCause(e);
        throw failure;
      }
      throw NioExceptions.of(e, skerryPath);
    }
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    SkerryPath skerryPath = SkerryPath.of(directory);
    OptionalInt mode = Options.mode(attributes);
    String clientPath = skerryPath.clientPath();
    if (clientPath.lastIndexOf('/') == 0) {
      throw topLevelDirectoryError(skerryPath);
    }
    NioExceptions.run(
        skerryPath,
        () ->
            skerryPath
                .files()
                .createDirectory(
                    clientPath, Modes.initial(mode, DIRECTORY_MODE), Umask.ofProcess()));
  }

  /// Returns the error for creating a directory directly under "/". Entries there are namespaces,
  /// which only administrators create.
  private static FileSystemException topLevelDirectoryError(SkerryPath skerryPath)
      throws IOException {
    try {
      FileStatus status = Attributes.stat(skerryPath, LinkPolicy.NO_FOLLOW);
      return new FileAlreadyExistsException(
          skerryPath.toString(), null, status.type() + " already exists");
    } catch (NoSuchFileException e) {
      FileSystemException failure =
          new FileSystemException(
              skerryPath.toString(),
              null,
              "top-level directories are namespaces; create one with: skerry namespace create");
      failure.initCause(e);
      return failure;
    }
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
      throws IOException {
    if (attributes.length > 0) {
      throw new UnsupportedOperationException(
          "initial attributes are not supported for symbolic links");
    }
    SkerryPath skerryPath = SkerryPath.of(link);
    String text = SkerryPath.of(target).toString();
    if (text.isEmpty()) {
      throw new FileSystemException(skerryPath.toString(), "", ErrorCode.NOT_FOUND.text());
    }
    NioExceptions.run(
        skerryPath, () -> skerryPath.files().createSymbolicLink(skerryPath.clientPath(), text));
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    SkerryPath skerryPath = SkerryPath.of(link);
    SkerryPath source = SkerryPath.of(existing);
    try {
      skerryPath.files().createLink(skerryPath.clientPath(), source.clientPath());
    } catch (SkerryException e) {
      throw NioExceptions.of(e, skerryPath, source);
    }
  }

  @Override
  public Path readSymbolicLink(Path link) throws IOException {
    SkerryPath skerryPath = SkerryPath.of(link);
    FileStatus status = Attributes.stat(skerryPath, LinkPolicy.NO_FOLLOW);
    String target =
        status.linkTarget().orElseThrow(() -> new NotLinkException(skerryPath.toString()));
    return SkerryPath.ofLinkText(skerryPath.getFileSystem(), target);
  }

  @Override
  public void delete(Path path) throws IOException {
    SkerryPath skerryPath = SkerryPath.of(path);
    String clientPath = skerryPath.clientPath();
    io.skerry.client.FileSystem files = skerryPath.files();
    try {
      files.delete(clientPath);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.IS_A_DIRECTORY) {
        throw NioExceptions.of(e, skerryPath);
      }
      NioExceptions.run(skerryPath, () -> files.removeDirectory(clientPath));
    }
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    new Transfer(SkerryPath.of(source), SkerryPath.of(target), Options.CopyOptions.of(options))
        .copy();
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    new Transfer(SkerryPath.of(source), SkerryPath.of(target), Options.CopyOptions.of(options))
        .move();
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    if (path.equals(other)) {
      return true;
    }
    SkerryPath left = SkerryPath.of(path);
    if (!(other instanceof SkerryPath right)
        || !left.getFileSystem().equals(right.getFileSystem())) {
      return false;
    }
    FileKey first = FileKey.of(left, Attributes.stat(left, LinkPolicy.FOLLOW));
    return first.equals(FileKey.of(right, Attributes.stat(right, LinkPolicy.FOLLOW)));
  }

  /// Follows the Unix convention: names that start with a dot are hidden.
  @Override
  public boolean isHidden(Path path) {
    SkerryPath name = SkerryPath.of(path).getFileName();
    return name != null && name.toString().startsWith(".");
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    SkerryPath skerryPath = SkerryPath.of(path);
    FileStatus status = Attributes.stat(skerryPath, LinkPolicy.FOLLOW);
    return new SkerryFileStore(
        skerryPath.getFileSystem(), FileKey.of(skerryPath, status).namespace());
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    AccessCheck.check(SkerryPath.of(path), modes);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return AttributeViews.of(SkerryPath.of(path), type, Options.links(options));
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type != BasicFileAttributes.class && type != PosixFileAttributes.class) {
      throw new UnsupportedOperationException(type.getName());
    }
    SkerryPath skerryPath = SkerryPath.of(path);
    Attributes attributes = Attributes.read(skerryPath, Options.links(options));
    if (attributes.status().hasAcl()
        && type == PosixFileAttributes.class
        && JdkCaller.isCopying()) {
      // The copy gets these permissions without the ACL.
      int mode =
          NioExceptions.call(
              skerryPath,
              () -> skerryPath.files().attributes().acl(skerryPath.clientPath()).modeWithoutAcl());
      return type.cast(new Attributes(attributes.status(), attributes.fileKey(), mode));
    }
    return type.cast(attributes);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options)
      throws IOException {
    return AttributeNames.read(SkerryPath.of(path), attributes, Options.links(options));
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options)
      throws IOException {
    AttributeNames.set(SkerryPath.of(path), attribute, value, Options.links(options));
  }
}
