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
  private final String start;

  private final DirectoryListing listing;
  private final Filter<? super Path> filter;
  private boolean taken;
  private volatile boolean closed;

  private SkerryDirectoryStream(
      SkerryPath directory, String start, DirectoryListing listing, Filter<? super Path> filter) {
    this.directory = directory;
    this.start = start;
    this.listing = listing;
    this.filter = filter;
  }

  static SkerryDirectoryStream open(SkerryPath directory, Filter<? super Path> filter)
      throws IOException {
    return open(directory, directory.located(), LinkPolicy.FOLLOW, filter);
  }

  /// @param displayPath the path that returned entries are resolved against
  private static SkerryDirectoryStream open(
      SkerryPath shown, String located, LinkPolicy links, Filter<? super Path> filter)
      throws IOException {
    io.skerry.client.FileSystem files = shown.getFileSystem().files();
    FileStatus there = files.stat(located, links);
    if (!there.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, located);
    }
    boolean top = there.path().equals("/");
    String start = top ? "" : InodePath.of(located, there.inode());
    SkerryDirectoryStream stream =
        new SkerryDirectoryStream(shown, start, files.list(top ? "/" : start), filter);
    shown.getFileSystem().opened(stream);
    return stream;
  }

  /// Anchors a relative path at this directory.
  private SkerryPath here(Path path) {
    if (closed) {
      throw new ClosedDirectoryStreamException();
    }
    return SkerryPath.of(path).from(start);
  }

  private FileSystemProvider provider() {
    return directory.getFileSystem().provider();
  }

  @Override
  public SecureDirectoryStream<Path> newDirectoryStream(Path path, LinkOption... options)
      throws IOException {
    SkerryPath given = here(path);
    return NioExceptions.about(
        given,
        () ->
            open(directory.resolve(path), given.located(), Options.links(options), entry -> true));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return provider().newByteChannel(here(path), options, attributes);
  }

  @Override
  public void deleteFile(Path path) throws IOException {
    SkerryPath given = here(path);
    String located = given.located();
    NioExceptions.doing(given, () -> directory.getFileSystem().files().delete(located));
  }

  @Override
  public void deleteDirectory(Path path) throws IOException {
    SkerryPath given = here(path);
    String located = given.located();
    NioExceptions.doing(given, () -> directory.getFileSystem().files().removeDirectory(located));
  }

  @Override
  public void move(Path source, SecureDirectoryStream<Path> targetDirectory, Path target)
      throws IOException {
    if (!(targetDirectory instanceof SkerryDirectoryStream other)) {
      throw new ProviderMismatchException("the target is not a Skerry directory stream");
    }
    provider().move(here(source), other.here(target), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(Class<V> type) {
    return getFileAttributeView(directory.getFileSystem().getPath(""), type);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return AttributeViews.of(here(path), type, Options.links(options));
  }

  @Override
  public synchronized Iterator<Path> iterator() {
    if (closed) {
      throw new IllegalStateException("the directory stream is closed");
    }
    if (taken) {
      throw new IllegalStateException("iterator already obtained");
    }
    taken = true;
    return new Entries(listing.iterator());
  }

  @Override
  public void close() {
    closed = true;
    directory.getFileSystem().ended(this);
  }

  /// Reads one entry ahead, because `hasNext` depends on the filter.
  private final class Entries implements Iterator<Path> {
    private final Iterator<FileStatus> all;
    private Optional<Path> ahead = Optional.empty();

    Entries(Iterator<FileStatus> all) {
      this.all = all;
    }

    @Override
    public boolean hasNext() {
      try {
        while (ahead.isEmpty() && !closed && all.hasNext()) {
          Path entry = directory.child(all.next().name());
          if (filter.accept(entry)) {
            ahead = Optional.of(entry);
          }
        }
      } catch (UncheckedIOException e) {
        throw new DirectoryIteratorException(NioExceptions.unwrapped(e, directory));
      } catch (IOException e) {
        throw new DirectoryIteratorException(e);
      }
      return ahead.isPresent();
    }

    @Override
    public Path next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Path entry = ahead.orElseThrow();
      ahead = Optional.empty();
      return entry;
    }
  }
}
