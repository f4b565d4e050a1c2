package io.skerry.client.nio;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A directory stream that fetches entries lazily, page by page. Relative operations address the
/// directory by inode, so they still apply to it after it is renamed.
final class SkerryDirectoryStream implements SecureDirectoryStream<Path> {
  private final SkerryPath directory;

  /// Inode path of the directory; empty for "/".
  private final String basePath;

  private final DirectoryListing listing;
  private final Filter<? super Path> filter;
  private boolean iteratorReturned;
  private volatile boolean closed;

  private SkerryDirectoryStream(
      SkerryPath directory,
      String basePath,
      DirectoryListing listing,
      Filter<? super Path> filter) {
    this.directory = directory;
    this.basePath = basePath;
    this.listing = listing;
    this.filter = filter;
  }

  static SkerryDirectoryStream open(SkerryPath directory, Filter<? super Path> filter)
      throws IOException {
    return open(directory, directory.clientPath(), LinkPolicy.FOLLOW, filter);
  }

  /// @param displayPath the path that returned entries are resolved against
  private static SkerryDirectoryStream open(
      SkerryPath displayPath, String clientPath, LinkPolicy links, Filter<? super Path> filter)
      throws IOException {
    io.skerry.client.FileSystem files = displayPath.files();
    FileStatus status = files.stat(clientPath, links);
    if (!status.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, clientPath);
    }
    boolean isRoot = status.path().equals("/");
    String basePath = isRoot ? "" : InodePath.of(clientPath, status.inode());
    SkerryDirectoryStream stream =
        new SkerryDirectoryStream(
            displayPath, basePath, files.list(isRoot ? "/" : basePath), filter);
    displayPath.getFileSystem().register(stream);
    return stream;
  }

  /// Anchors a relative path at this directory.
  private SkerryPath anchor(Path path) {
    if (closed) {
      throw new ClosedDirectoryStreamException();
    }
    return SkerryPath.of(path).anchoredAt(basePath);
  }

  private FileSystemProvider provider() {
    return directory.getFileSystem().provider();
  }

  @Override
  public SecureDirectoryStream<Path> newDirectoryStream(Path path, LinkOption... options)
      throws IOException {
    SkerryPath anchored = anchor(path);
    return NioExceptions.call(
        anchored,
        () ->
            open(
                directory.resolve(path),
                anchored.clientPath(),
                Options.links(options),
                entry -> true));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return provider().newByteChannel(anchor(path), options, attributes);
  }

  @Override
  public void deleteFile(Path path) throws IOException {
    SkerryPath anchored = anchor(path);
    String clientPath = anchored.clientPath();
    NioExceptions.run(anchored, () -> directory.files().delete(clientPath));
  }

  @Override
  public void deleteDirectory(Path path) throws IOException {
    SkerryPath anchored = anchor(path);
    String clientPath = anchored.clientPath();
    NioExceptions.run(anchored, () -> directory.files().removeDirectory(clientPath));
  }

  @Override
  public void move(Path source, SecureDirectoryStream<Path> targetDirectory, Path target)
      throws IOException {
    if (!(targetDirectory instanceof SkerryDirectoryStream other)) {
      throw new ProviderMismatchException("the target is not a Skerry directory stream");
    }
    provider().move(anchor(source), other.anchor(target), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(Class<V> type) {
    return getFileAttributeView(directory.getFileSystem().getPath(""), type);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return AttributeViews.of(anchor(path), type, Options.links(options));
  }

  @Override
  public synchronized Iterator<Path> iterator() {
    if (closed) {
      throw new IllegalStateException("the directory stream is closed");
    }
    if (iteratorReturned) {
      throw new IllegalStateException("iterator already obtained");
    }
    iteratorReturned = true;
    return new Entries(listing.iterator());
  }

  @Override
  public void close() {
    closed = true;
    directory.getFileSystem().unregister(this);
  }

  /// Reads one entry ahead, because `hasNext` depends on the filter.
  private final class Entries implements Iterator<Path> {
    private final Iterator<FileStatus> source;
    private Optional<Path> nextEntry = Optional.empty();

    Entries(Iterator<FileStatus> source) {
      this.source = source;
    }

    @Override
    public boolean hasNext() {
      try {
        while (nextEntry.isEmpty() && !closed && source.hasNext()) {
          Path entry = directory.child(source.next().name());
          if (filter.accept(entry)) {
            nextEntry = Optional.of(entry);
          }
        }
      } catch (UncheckedIOException e) {
        throw new DirectoryIteratorException(NioExceptions.unwrap(e, directory));
      } catch (IOException e) {
        throw new DirectoryIteratorException(e);
      }
      return nextEntry.isPresent();
    }

    @Override
    public Path next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Path entry = nextEntry.orElseThrow();
      nextEntry = Optional.empty();
      return entry;
    }
  }
}
