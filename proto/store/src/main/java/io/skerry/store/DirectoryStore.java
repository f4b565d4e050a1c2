package io.skerry.store;

import io.skerry.proto.files.DurableFiles;
import io.skerry.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/// Keeps each object in a file. Only [#prepare] creates the root directory, so that nothing is
/// written to the mount point of a file system that is not mounted.
///
/// Temporary files are kept in the root, where those that a crash left are found cheaply.
final class DirectoryStore implements Backend {
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private final StoreDescriptor info;
  private final Path root;
  private final StallGuard guard;

  private interface FileRequest<T> {
    T run(Runnable progress) throws IOException;
  }

  DirectoryStore(StoreDescriptor info, Path root, Duration timeout) {
    this.info = info;
    this.root = root;
    this.guard =
        new StallGuard(info, Thread.ofPlatform().name("store").daemon().factory(), timeout);
  }

  @Override
  public void prepare() throws StoreException {
    run(_ -> {
      createDirectory(root);
      return true;
    });
  }

  /// Omits those that cannot be read, such as `lost+found`, unless that leaves none.
  @Override
  public List<String> directories() throws StoreException {
    return run(_ -> {
      requireRoot();
      List<Path> all = new ArrayList<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(root, Files::isDirectory)) {
        entries.forEach(all::add);
      }
      List<Path> readable = all.stream().filter(Files::isReadable).toList();
      return (readable.isEmpty() ? all : readable)
          .stream().map(it -> String.valueOf(it.getFileName())).toList();
    });
  }

  @Override
  public Written put(String key, byte[] data, int length, boolean overwrite) throws StoreException {
    String tag = HexFormat.of().formatHex(ObjectBytes.md5(data, length));
    return guard.runWrite(
        explained(progress -> {
          Optional<ObjectSummary> old = overwrite ? Optional.empty() : hash(key, progress);
          if (old.isEmpty()) {
            write(key, ByteBuffer.wrap(data, 0, length), progress);
          } else if (old.get().tag().equals(tag)) {
            DurableFiles.sync(parent(file(key)));
          } else {
            throw StoreException.exists(info, key);
          }
          return new Written(tag, tag);
        }));
  }

  private void write(String key, ByteBuffer data, Runnable progress) throws IOException {
    deleteTemporaries(key);
    String suffix = Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path temporary = root.resolve(temporaryPrefix(key) + suffix + ".tmp");
    try {
      try (FileChannel channel =
          FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        for (int at = 0; at < data.limit(); progress.run()) {
          at += channel.write(data.slice(at, Math.min(data.limit() - at, ObjectBytes.STEP_BYTES)));
        }
        channel.force(true);
      }
      try {
        DurableFiles.rename(temporary, file(key));
      } catch (NoSuchFileException e) {
        requireRoot();
        createDirectory(parent(file(key)));
        DurableFiles.rename(temporary, file(key));
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static void createDirectory(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    createDirectory(parent(directory));
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw new FileSystemException(directory.toString(), null, "not a directory");
      }
    }
    DurableFiles.sync(parent(directory));
  }

  private static String temporaryPrefix(String key) {
    return "." + key.replace('/', '-') + ".";
  }

  /// Deletes what earlier attempts to write this key left, and abandoned files of any key.
  private void deleteTemporaries(String key) throws IOException {
    Instant abandoned = Instant.now().minus(ABANDONED_AFTER);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root, DurableFiles::isTemporary)) {
      for (Path file : files) {
        if (String.valueOf(file.getFileName()).startsWith(temporaryPrefix(key))
            || attributes(file)
                .filter(it -> it.lastModifiedTime().toInstant().isBefore(abandoned))
                .isPresent()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  @Override
  public byte[] get(String key) throws StoreException {
    return run(progress -> {
      try (FileChannel channel = open(key)) {
        int size = ObjectBytes.checkedSize(info, key, channel.size());
        return ObjectBytes.read(Channels.newInputStream(channel), size, progress);
      }
    });
  }

  @Override
  public byte[] get(String key, long offset, int length) throws StoreException {
    return run(progress -> {
      try (FileChannel channel = open(key)) {
        if (offset + length > channel.size()) {
          throw StoreException.truncated(info, key);
        }
        return ObjectBytes.read(
            Channels.newInputStream(channel.position(offset)), length, progress);
      }
    });
  }

  private FileChannel open(String key) throws IOException {
    try {
      return FileChannel.open(file(key));
    } catch (NoSuchFileException e) {
      requireRoot();
      throw StoreException.notFound(info, key);
    }
  }

  @Override
  public Optional<ObjectSummary> stat(String key) throws StoreException {
    return run(progress -> hash(key, progress));
  }

  private Optional<ObjectSummary> hash(String key, Runnable progress) throws IOException {
    try (InputStream in = Files.newInputStream(file(key))) {
      MessageDigest md5 = ObjectBytes.newMd5();
      byte[] buffer = new byte[ObjectBytes.STEP_BYTES];
      long size = 0;
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        md5.update(buffer, 0, count);
        size += count;
        progress.run();
      }
      return Optional.of(new ObjectSummary(key, size, HexFormat.of().formatHex(md5.digest())));
    } catch (NoSuchFileException e) {
      requireRoot();
      return Optional.empty();
    }
  }

  @Override
  public List<ObjectSummary> list(String prefix, String afterKey, int limit) throws StoreException {
    return run(progress -> {
      Listing listing = new Listing(prefix, afterKey, limit, progress);
      listing.walk("");
      requireRoot();
      return listing.objects;
    });
  }

  /// Collects one page of a listing.
  private final class Listing {
    private final List<ObjectSummary> objects = new ArrayList<>();
    private final String prefix;
    private final String afterKey;
    private final int limit;
    private final Runnable progress;

    Listing(String prefix, String afterKey, int limit, Runnable progress) {
      this.prefix = prefix;
      this.afterKey = afterKey;
      this.limit = limit;
      this.progress = progress;
    }

    /// @param directory empty, or a key prefix that ends with a slash
    void walk(String directory) throws IOException {
      for (String key : children(directory)) {
        if (objects.size() >= limit) {
          return;
        }
        if (!key.endsWith("/")) {
          attributes(root.resolve(key))
              .ifPresent(it -> objects.add(new ObjectSummary(key, it.size(), "")));
          progress.run();
        } else {
          walk(key);
        }
      }
    }

    /// Returns the entries that may belong to the page. Directories end with a slash.
    private SortedSet<String> children(String directory) throws IOException {
      SortedSet<String> keys = new TreeSet<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(directory))) {
        for (Path entry : entries) {
          progress.run();
          String key = directory + entry.getFileName();
          // A pack is known to be a file, which saves a system call for each on every page.
          if (StoreKeys.parsePack(key).isEmpty() && Files.isDirectory(entry)) {
            String below = key + "/";
            if ((below.startsWith(prefix) || prefix.startsWith(below))
                && (below.compareTo(afterKey) > 0 || afterKey.startsWith(below))) {
              keys.add(below);
            }
          } else if (key.startsWith(prefix)
              && key.compareTo(afterKey) > 0
              && !DurableFiles.isTemporary(entry)) {
            keys.add(key);
          }
        }
      } catch (NoSuchFileException e) {
        requireRoot();
      }
      return keys;
    }
  }

  @Override
  public void delete(String key) throws StoreException {
    run(_ -> {
      requireRoot();
      if (!Files.isWritable(root)) {
        throw new AccessDeniedException(root.toString());
      }
      deleteTemporaries(key);
      Files.deleteIfExists(file(key));
      // Directories directly below the root stay, because writers use them concurrently.
      if (key.indexOf('/') != key.lastIndexOf('/')) {
        deleteIfEmpty(parent(file(key)));
      }
      return true;
    });
  }

  private static void deleteIfEmpty(Path directory) throws IOException {
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException e) {
      // It is removed with its last object.
    }
  }

  private Path file(String key) {
    Path file = root.resolve(key).normalize();
    if (!file.startsWith(root) || file.equals(root)) {
      throw new IllegalArgumentException("invalid object key: " + key);
    }
    return file;
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.getParent());
  }

  private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
    try {
      return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void requireRoot() throws IOException {
    if (attributes(root).isEmpty()) {
      throw new StoreException(
          Kind.UNAVAILABLE,
          info,
          "the directory " + root + " does not exist; mount it at this path on every server");
    }
  }

  private <T> T run(FileRequest<T> request) throws StoreException {
    return guard.run(explained(request));
  }

  private <T> StallGuard.Request<T> explained(FileRequest<T> request) {
    return progress -> {
      try {
        return request.run(progress);
      } catch (IOException e) {
        throw failure(e);
      } catch (DirectoryIteratorException e) {
        throw failure(Objects.requireNonNull(e.getCause()));
      }
    };
  }

  private StoreException failure(IOException failure) {
    return switch (failure) {
      case StoreException e -> e;
      case AccessDeniedException e ->
          new StoreException(
              Kind.DENIED,
              info,
              ("user %s may not access %s; check its owner and mode, that it is mounted writable"
                      + " and, under systemd, that ReadWritePaths includes it")
                  .formatted(System.getProperty("user.name"), e.getFile()));
      case NoSuchFileException e ->
          new StoreException(
              Kind.UNAVAILABLE,
              info,
              e.getFile() + " does not exist; check that the store is mounted on every server");
      default ->
          new StoreException(
              Kind.UNAVAILABLE,
              info,
              Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    };
  }
}
