package io.skerry.hadoop;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Options.OpenFileOptions;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.PathHandle;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.impl.AbstractFSBuilderImpl;
import org.apache.hadoop.fs.impl.OpenFileParameters;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.LambdaUtils;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.jspecify.annotations.Nullable;

/// A cluster as a file system of Hadoop, `skerry://CLUSTER/NAMESPACE/PATH`: names and contents of
/// files. What was written is durable and visible when a stream is closed, or flushed by `hflush`
/// or `hsync`.
public sealed class SkerryFileSystem extends ClusterFileSystem permits BulkDeletingFileSystem {
  /// Constants, which the compiler copies: Hadoop's own set of them is missing before 3.3.5.
  private static final Set<String> OPEN_OPTIONS =
      Set.of(
          OpenFileOptions.FS_OPTION_OPENFILE_BUFFER_SIZE,
          OpenFileOptions.FS_OPTION_OPENFILE_FOOTER_CACHE,
          OpenFileOptions.FS_OPTION_OPENFILE_LENGTH,
          OpenFileOptions.FS_OPTION_OPENFILE_READ_POLICY,
          OpenFileOptions.FS_OPTION_OPENFILE_SPLIT_START,
          OpenFileOptions.FS_OPTION_OPENFILE_SPLIT_END);

  private final AtomicBoolean toldOfCopies = new AtomicBoolean();

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    return cluster().content().open(reads(Operations.OPEN, path), ReadPolicy.ADAPTIVE);
  }

  @Override
  public FSDataInputStream open(PathHandle handle, int bufferSize) throws IOException {
    return new HandleOpener(cluster())
        .open(SkerryPathHandle.of(handle.bytes()), path -> reads(Operations.OPEN, path));
  }

  @Override
  protected CompletableFuture<FSDataInputStream> openFileWithOptions(
      Path path, OpenFileParameters parameters) throws IOException {
    AbstractFSBuilderImpl.rejectUnknownMandatoryKeys(
        parameters.getMandatoryKeys(), OPEN_OPTIONS, "for " + path);
    ReadPolicy policy = ReadPolicy.of(parameters.getOptions());
    return LambdaUtils.eval(
        new CompletableFuture<>(),
        () -> cluster().content().open(reads(Operations.OPEN_FILE, path), policy));
  }

  @Override
  protected PathHandle createPathHandle(FileStatus status, Options.HandleOpt... options) {
    return SkerryPathHandle.of(status, options);
  }

  @Override
  public FSDataOutputStream create(
      Path path,
      FsPermission permission,
      boolean overwrite,
      int bufferSize,
      short replication,
      long blockSize,
      @Nullable Progressable progress)
      throws IOException {
    return create(path, permission, overwrite, /* parents= */ true);
  }

  @Override
  public FSDataOutputStream createNonRecursive(
      Path path,
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      @Nullable Progressable progress)
      throws IOException {
    return create(path, permission, flags.contains(CreateFlag.OVERWRITE), /* parents= */ false);
  }

  private FSDataOutputStream create(
      Path path, @Nullable FsPermission permission, boolean overwrite, boolean parents)
      throws IOException {
    String file = writes(Operations.CREATE, path);
    int mode = Objects.requireNonNullElseGet(permission, FsPermission::getFileDefault).toShort();
    Content.Creation how = new Content.Creation(mode, umask(), overwrite, parents);
    return cluster().content().create(file, how);
  }

  /// For `FileContext`, which has applied a umask of its own.
  @Override
  @SuppressWarnings("deprecation")
  protected FSDataOutputStream primitiveCreate(
      Path path,
      FsPermission permission,
      EnumSet<CreateFlag> flags,
      int bufferSize,
      short replication,
      long blockSize,
      @Nullable Progressable progress,
      Options.@Nullable ChecksumOpt checksum)
      throws IOException {
    boolean exists = exists(path);
    CreateFlag.validate(path, exists, flags);
    if (exists && flags.contains(CreateFlag.APPEND)) {
      return append(path, bufferSize, progress);
    }
    boolean overwrite = flags.contains(CreateFlag.OVERWRITE);
    Content.Creation how =
        new Content.Creation(
            permission.toShort(), umaskSparing(permission), overwrite, /* parents= */ true);
    return cluster().content().create(writes(Operations.CREATE, path), how);
  }

  /// For `FileContext`, too.
  @Override
  @SuppressWarnings("deprecation")
  protected void primitiveMkdir(Path path, FsPermission permission, boolean parents)
      throws IOException {
    if (!parents && !path.isRoot() && !getFileStatus(path.getParent()).isDirectory()) {
      throw new ParentNotDirectoryException(path.getParent().toString());
    }
    String directory = writes(Operations.MKDIRS, path);
    cluster().names().makeDirectories(directory, permission.toShort(), umaskSparing(permission));
  }

  /// Takes nothing of these rights away; it still counts for directories that are made above.
  private int umaskSparing(FsPermission permission) {
    return umask() & ~permission.toShort();
  }

  private int umask() {
    return FsPermission.getUMask(getConf()).toShort();
  }

  @Override
  public FSDataOutputStream append(Path path, int bufferSize, @Nullable Progressable progress)
      throws IOException {
    return cluster().content().append(writes(Operations.APPEND, path));
  }

  @Override
  public boolean truncate(Path path, long newLength) throws IOException {
    String file = writes(Operations.TRUNCATE, path);
    long size = cluster().names().status(file).size();
    if (newLength < 0 || newLength > size) {
      throw new PathIOException(
          path.toString(), "cannot be cut to " + newLength + " bytes, it has " + size);
    }
    Failures.finding(() -> cluster().files().truncate(file, newLength));
    return true;
  }

  @Override
  public void concat(Path target, Path[] sources) throws IOException {
    String file = writes(Operations.CONCAT, target);
    List<String> parts = Arrays.stream(sources).map(this::located).toList();
    Failures.finding(() -> cluster().files().concatenate(file, parts));
  }

  @Override
  public boolean rename(Path source, Path target) throws IOException {
    return cluster().renames().rename(writes(Operations.RENAME, source), located(target));
  }

  @Override
  @SuppressWarnings("deprecation")
  protected void rename(Path source, Path target, Options.Rename... options) throws IOException {
    boolean overwrite = Arrays.asList(options).contains(Options.Rename.OVERWRITE);
    renameOrFail(source, target, overwrite);
  }

  void renameOrFail(Path source, Path target, boolean overwrite) throws IOException {
    String from = writes(Operations.RENAME, source);
    cluster().renames().renameOrFail(from, located(target), overwrite);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return cluster().names().delete(writes(Operations.DELETE, path), recursive);
  }

  @Override
  public boolean mkdirs(Path path, @Nullable FsPermission permission) throws IOException {
    String directory = writes(Operations.MKDIRS, path);
    int mode = Objects.requireNonNullElseGet(permission, FsPermission::getDirDefault).toShort();
    cluster().names().makeDirectories(directory, mode, umask());
    return true;
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    String file = reads(Operations.GET_FILE_STATUS, path);
    Path qualified = cluster().paths().qualified(path).orElseGet(() -> makeQualified(path));
    return cluster().statuses().of(cluster().names().status(file), qualified);
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    String directory = reads(Operations.LIST_STATUS, path);
    return cluster().statuses().ofAll(cluster().names().listAll(directory));
  }

  @Override
  public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
    String directory = reads(Operations.LIST_STATUS, path);
    return new Listing<>(cluster().names().list(directory), cluster().statuses()::of);
  }

  @Override
  protected RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path, PathFilter filter)
      throws IOException {
    String directory = reads(Operations.LIST_LOCATED_STATUS, path);
    return RemoteIterators.filteringRemoteIterator(
        new LocatedListing(cluster(), directory, /* tree= */ false),
        status -> filter.accept(status.getPath()));
  }

  @Override
  public RemoteIterator<LocatedFileStatus> listFiles(Path path, boolean recursive)
      throws IOException {
    String directory = reads(Operations.LIST_LOCATED_STATUS, path);
    return RemoteIterators.filteringRemoteIterator(
        new LocatedListing(cluster(), directory, recursive), FileStatus::isFile);
  }

  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length)
      throws IOException {
    if (start < 0 || length < 0) {
      throw new IllegalArgumentException("start " + start + ", length " + length);
    }
    if (!file.isFile() || file.getLen() <= start || length == 0) {
      return new BlockLocation[0];
    }
    return cluster().locations().of(located(file.getPath()), start, length);
  }

  @Override
  public ContentSummary getContentSummary(Path path) throws IOException {
    return new TreeSummary(cluster().connection()).of(reads(Operations.GET_CONTENT_SUMMARY, path));
  }

  /// Of a namespace or a directory with a quota at once, of any other by counting.
  @Override
  public QuotaUsage getQuotaUsage(Path path) throws IOException {
    String directory = reads(Operations.GET_CONTENT_SUMMARY, path);
    Optional<QuotaUsage> counted = Space.usage(cluster().connection(), directory);
    return counted.isPresent()
        ? counted.get()
        : new TreeSummary(cluster().connection()).of(directory);
  }

  /// True only for a file that has so many copies anyway. It does not throw: the client of every
  /// job asks for ten, and goes on whatever the answer.
  @Override
  public boolean setReplication(Path path, short replication) throws IOException {
    FileStatus status;
    try {
      status = getFileStatus(path);
    } catch (FileNotFoundException e) {
      return false;
    }
    boolean same = status.getReplication() == replication;
    if (status.isFile() && !same && !toldOfCopies.getAndSet(true)) {
      System.getLogger(SkerryFileSystem.class.getName())
          .log(
              System.Logger.Level.INFO,
              path + ": setReplication is not supported: a file has the copies of its namespace");
    }
    return status.isFile() && same;
  }

  /// For administrators.
  @Override
  public void setQuota(Path path, long names, long space) throws IOException {
    Space.setQuota(cluster().connection(), located(path), names, space);
  }

  /// That of HDFS for equal content where `dfs.checksum.combine.mode` is `COMPOSITE_CRC`, at the
  /// cost of reading the file; else none.
  @Override
  public @Nullable FileChecksum getFileChecksum(Path path, long length) throws IOException {
    return CompositeChecksum.asked(getConf())
        ? CompositeChecksum.of(cluster().content(), reads(Operations.OPEN, path), length)
        : null;
  }
}
