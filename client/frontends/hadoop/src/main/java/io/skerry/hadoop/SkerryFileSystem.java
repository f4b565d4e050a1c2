package io.skerry.hadoop;

import io.skerry.client.LinkPolicy;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.MultipartUploaderBuilder;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Options.OpenFileOptions;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.PathHandle;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.impl.AbstractFSBuilderImpl;
import org.apache.hadoop.fs.impl.FileSystemMultipartUploaderBuilder;
import org.apache.hadoop.fs.impl.OpenFileParameters;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.io.MultipleIOException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.util.LambdaUtils;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.jspecify.annotations.Nullable;

/// Hadoop `FileSystem` for `skerry://CLUSTER/NAMESPACE/PATH` URIs. Thread-safe once initialized.
///
/// Written data is durable and visible to other clients after `close`, `hflush` or `hsync`.
public sealed class SkerryFileSystem extends FileSystem implements IOStatisticsSource
    permits BulkDeletingFileSystem {
  /// Listed as compile-time constants, because Hadoop's own set does not exist before 3.3.5.
  private static final Set<String> OPEN_OPTIONS =
      Set.of(
          OpenFileOptions.FS_OPTION_OPENFILE_BUFFER_SIZE,
          OpenFileOptions.FS_OPTION_OPENFILE_FOOTER_CACHE,
          OpenFileOptions.FS_OPTION_OPENFILE_LENGTH,
          OpenFileOptions.FS_OPTION_OPENFILE_READ_POLICY,
          OpenFileOptions.FS_OPTION_OPENFILE_SPLIT_START,
          OpenFileOptions.FS_OPTION_OPENFILE_SPLIT_END);

  private static final long UNCHANGED = -1;

  private final AtomicBoolean replicationNoticeLogged = new AtomicBoolean();
  private final OperationCounters operations = new OperationCounters();
  private final Set<Closeable> streamsToCommit = ConcurrentHashMap.newKeySet();
  private URI uri = URI.create(Settings.SCHEME + ":///");
  private @Nullable ClusterContext cluster;
  private @Nullable Path workingDirectory;
  private volatile boolean closed;

  @Override
  public String getScheme() {
    return Settings.SCHEME;
  }

  @Override
  public void initialize(URI name, Configuration configuration) throws IOException {
    if (cluster != null) {
      return; // Hadoop calls this for every FileContext that shares the instance
    }
    super.initialize(name, configuration);
    setConf(configuration);
    Settings settings = new Settings(name, configuration);
    uri = settings.uri();
    cluster = ClusterContext.of(this, uri, settings);
  }

  @Override
  public URI getUri() {
    return uri;
  }

  /// Returns the service name of this file system's delegation tokens.
  @Override
  public String getCanonicalServiceName() {
    return uri.toString();
  }

  /// Returns a token that lets tasks on any host authenticate as this identity; null for a
  /// workload, whose tasks present their own service account tokens.
  @Override
  public @Nullable Token<?> getDelegationToken(@Nullable String renewer) throws IOException {
    requireOwnUser();
    return DelegationTokens.issue(
            cluster().connection(),
            uri,
            renewer == null ? "" : renewer,
            new Settings(uri, getConf()).tokenTtl())
        .orElse(null);
  }

  final ClusterContext cluster() {
    ClusterContext context = cluster;
    if (context == null) {
      throw new IllegalStateException("this file system was not initialized");
    }
    return context;
  }

  /// Streams also call this, since they could otherwise continue to serve buffered data.
  final void requireOpen() throws IOException {
    if (closed) {
      throw new IOException(uri + ": the file system is closed");
    }
  }

  /// Refuses a proxy user who has reached another user's instance, such as the service's own.
  private void requireOwnUser() throws IOException {
    requireOpen();
    String user = cluster().connection().user();
    Optional<String> other = ProxyUsers.otherThan(user);
    if (other.isPresent()) {
      throw new AccessControlException(
          "%s: this file system acts as %s; get one for proxy user %s inside doAs"
              .formatted(uri, user, other.get()));
    }
  }

  /// Returns the statistics that streams update.
  final Statistics streamStatistics() {
    return statistics;
  }

  final void count(String operation) {
    operations.count(operation);
  }

  final Executor workers() {
    return cluster().connection().workers();
  }

  /// Converts a Hadoop path to a cluster path.
  final String toClusterPath(Path path) {
    Path absolute = fixRelativePart(path);
    checkPath(absolute);
    return cluster().paths().toClusterPath(absolute);
  }

  final String beginRead(String operation, Path path) throws IOException {
    requireOwnUser();
    statistics.incrementReadOps(1);
    operations.count(operation);
    return toClusterPath(path);
  }

  final String beginWrite(String operation, Path path) throws IOException {
    requireOwnUser();
    statistics.incrementWriteOps(1);
    operations.count(operation);
    return toClusterPath(path);
  }

  @Override
  public IOStatistics getIOStatistics() {
    return operations.statistics();
  }

  /// Returns the home directory of the Skerry identity, which may differ from the process user.
  @Override
  public Path getHomeDirectory() {
    return qualifyAbsolute(new Path("/user/" + cluster().connection().user()));
  }

  private Path qualifyAbsolute(Path absolute) {
    return absolute.makeQualified(uri, absolute);
  }

  @Override
  public Path getWorkingDirectory() {
    Path directory = workingDirectory;
    return directory == null ? getHomeDirectory() : directory;
  }

  @Override
  public void setWorkingDirectory(Path directory) {
    Path absolute = fixRelativePart(directory);
    checkPath(absolute);
    workingDirectory = qualifyAbsolute(absolute);
  }

  @Override
  public Path getTrashRoot(Path path) {
    TrashRoots trash = cluster().trash();
    return trash.isPerNamespace() ? trash.of(toClusterPath(path)) : super.getTrashRoot(path);
  }

  @Override
  public Collection<FileStatus> getTrashRoots(boolean allUsers) {
    TrashRoots trash = cluster().trash();
    if (!trash.isPerNamespace()) {
      return super.getTrashRoots(allUsers);
    }
    try {
      return trash.existing(allUsers);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public FsStatus getStatus(@Nullable Path path) throws IOException {
    requireOwnUser();
    return SpaceUsage.of(
        cluster().connection(), toClusterPath(path == null ? new Path("/") : path));
  }

  @Override
  @SuppressWarnings("deprecation")
  public long getDefaultBlockSize() {
    return cluster().blockBytes();
  }

  @Override
  public boolean hasPathCapability(Path path, String capability) throws IOException {
    toClusterPath(path);
    return supports(capability) || super.hasPathCapability(path, capability);
  }

  @Override
  @SuppressWarnings("rawtypes")
  public MultipartUploaderBuilder createMultipartUploader(Path path) {
    return new FileSystemMultipartUploaderBuilder(this, path);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    return cluster().streams().open(beginRead(OperationCounters.OPEN, path), ReadPolicy.ADAPTIVE);
  }

  @Override
  public FSDataInputStream open(PathHandle handle, int bufferSize) throws IOException {
    StreamFactory streams = cluster().streams();
    SkerryPathHandle file = SkerryPathHandle.of(handle.bytes());
    return HandleOpener.open(streams, file, beginRead(OperationCounters.OPEN, file.path()));
  }

  @Override
  protected CompletableFuture<FSDataInputStream> openFileWithOptions(
      Path path, OpenFileParameters parameters) throws IOException {
    AbstractFSBuilderImpl.rejectUnknownMandatoryKeys(
        parameters.getMandatoryKeys(), OPEN_OPTIONS, "for " + path);
    ReadPolicy policy = ReadPolicy.of(parameters.getOptions());
    return LambdaUtils.eval(
        new CompletableFuture<>(),
        () -> cluster().streams().open(beginRead(OperationCounters.OPEN_FILE, path), policy));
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
    String file = beginWrite(OperationCounters.CREATE, path);
    FsPermission mode = Objects.requireNonNullElseGet(permission, FsPermission::getFileDefault);
    StreamFactory.CreateParameters parameters =
        new StreamFactory.CreateParameters(
            unmasked(mode), umask() | masked(mode), overwrite, parents);
    return cluster().streams().create(file, parameters);
  }

  /// Called by `FileContext`, which has already applied its own umask.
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
    StreamFactory.CreateParameters parameters =
        new StreamFactory.CreateParameters(
            unmasked(permission), umaskPreserving(permission), overwrite, /* parents= */ true);
    return cluster().streams().create(beginWrite(OperationCounters.CREATE, path), parameters);
  }

  /// Called by `FileContext`, which has already applied its own umask.
  @Override
  @SuppressWarnings("deprecation")
  protected void primitiveMkdir(Path path, FsPermission permission, boolean parents)
      throws IOException {
    if (!parents && !path.isRoot() && !getFileStatus(path.getParent()).isDirectory()) {
      throw new ParentNotDirectoryException(path.getParent().toString());
    }
    String directory = beginWrite(OperationCounters.MKDIRS, path);
    cluster()
        .directories()
        .makeDirectories(directory, unmasked(permission), umaskPreserving(permission));
  }

  /// Returns a umask that leaves `permission` intact but still applies to newly created parents.
  private int umaskPreserving(FsPermission permission) {
    return (umask() & ~permission.toShort()) | masked(permission);
  }

  /// Returns the mode before Hadoop applied its umask. As in HDFS, a default ACL replaces the
  /// umask.
  private static int unmasked(FsPermission permission) {
    return Objects.requireNonNullElse(permission.getUnmasked(), permission).toShort();
  }

  /// Returns the bits that Hadoop's umask has cleared.
  private static int masked(FsPermission permission) {
    return unmasked(permission) & ~permission.toShort();
  }

  private int umask() {
    return FsPermission.getUMask(getConf()).toShort();
  }

  @Override
  public FSDataOutputStream append(Path path, int bufferSize, @Nullable Progressable progress)
      throws IOException {
    return cluster().streams().append(beginWrite(OperationCounters.APPEND, path));
  }

  @Override
  public boolean truncate(Path path, long newLength) throws IOException {
    String file = beginWrite(OperationCounters.TRUNCATE, path);
    long size = cluster().directories().status(file).size();
    if (newLength < 0 || newLength > size) {
      throw new PathIOException(
          path.toString(), "cannot truncate to " + newLength + " bytes: the file size is " + size);
    }
    HadoopExceptions.call(() -> cluster().files().truncate(file, newLength));
    return true;
  }

  @Override
  public void concat(Path target, Path[] sources) throws IOException {
    String file = beginWrite(OperationCounters.CONCAT, target);
    List<String> parts = Arrays.stream(sources).map(this::toClusterPath).toList();
    HadoopExceptions.call(() -> cluster().files().concatenate(file, parts));
  }

  @Override
  public boolean rename(Path source, Path target) throws IOException {
    return cluster()
        .renames()
        .rename(beginWrite(OperationCounters.RENAME, source), toClusterPath(target));
  }

  @Override
  @SuppressWarnings("deprecation")
  protected void rename(Path source, Path target, Options.Rename... options) throws IOException {
    boolean overwrite = Arrays.asList(options).contains(Options.Rename.OVERWRITE);
    renameOrFail(source, target, overwrite);
  }

  void renameOrFail(Path source, Path target, boolean overwrite) throws IOException {
    String from = beginWrite(OperationCounters.RENAME, source);
    cluster().renames().renameOrFail(from, toClusterPath(target), overwrite);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return cluster().directories().delete(beginWrite(OperationCounters.DELETE, path), recursive);
  }

  @Override
  public boolean mkdirs(Path path, @Nullable FsPermission permission) throws IOException {
    String directory = beginWrite(OperationCounters.MKDIRS, path);
    FsPermission mode = Objects.requireNonNullElseGet(permission, FsPermission::getDirDefault);
    cluster().directories().makeDirectories(directory, unmasked(mode), umask() | masked(mode));
    return true;
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    String file = beginRead(OperationCounters.GET_FILE_STATUS, path);
    Path qualified = cluster().paths().tryQualify(path).orElseGet(() -> makeQualified(path));
    return cluster().statuses().of(cluster().directories().status(file), qualified);
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    String directory = beginRead(OperationCounters.LIST_STATUS, path);
    return cluster().statuses().ofAll(cluster().directories().listAll(directory));
  }

  @Override
  public RemoteIterator<FileStatus> listStatusIterator(Path path) throws IOException {
    String directory = beginRead(OperationCounters.LIST_STATUS, path);
    return new Listing<>(cluster().directories().list(directory), cluster().statuses()::of);
  }

  @Override
  protected RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path, PathFilter filter)
      throws IOException {
    String directory = beginRead(OperationCounters.LIST_LOCATED_STATUS, path);
    return RemoteIterators.filteringRemoteIterator(
        new LocatedListing(cluster(), directory, /* recursive= */ false),
        status -> filter.accept(status.getPath()));
  }

  @Override
  public RemoteIterator<LocatedFileStatus> listFiles(Path path, boolean recursive)
      throws IOException {
    String directory = beginRead(OperationCounters.LIST_LOCATED_STATUS, path);
    return RemoteIterators.filteringRemoteIterator(
        new LocatedListing(cluster(), directory, recursive), FileStatus::isFile);
  }

  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length)
      throws IOException {
    if (start < 0 || length < 0) {
      throw new IllegalArgumentException("invalid range: start " + start + ", length " + length);
    }
    if (!file.isFile() || file.getLen() <= start || length == 0) {
      return new BlockLocation[0];
    }
    requireOwnUser();
    return cluster().locations().of(toClusterPath(file.getPath()), start, length);
  }

  @Override
  public ContentSummary getContentSummary(Path path) throws IOException {
    return new TreeSummary(cluster().connection())
        .of(beginRead(OperationCounters.GET_CONTENT_SUMMARY, path));
  }

  /// Uses stored counters for a namespace or a directory with a quota; otherwise scans the tree.
  @Override
  public QuotaUsage getQuotaUsage(Path path) throws IOException {
    String directory = beginRead(OperationCounters.GET_CONTENT_SUMMARY, path);
    Optional<QuotaUsage> usage = SpaceUsage.usage(cluster().connection(), directory);
    return usage.isPresent() ? usage.get() : new TreeSummary(cluster().connection()).of(directory);
  }

  /// Replication is set per namespace, so this returns true only if the file already has the
  /// requested replica count. It does not throw, because every job submission requests ten replicas
  /// and ignores the result.
  @Override
  public boolean setReplication(Path path, short replication) throws IOException {
    FileStatus status;
    try {
      status = getFileStatus(path);
    } catch (FileNotFoundException e) {
      return false;
    }
    boolean same = status.getReplication() == replication;
    if (status.isFile() && !same && !replicationNoticeLogged.getAndSet(true)) {
      System.getLogger(SkerryFileSystem.class.getName())
          .log(
              System.Logger.Level.INFO,
              path + ": setReplication is not supported: the replica count is set per namespace");
    }
    return status.isFile() && same;
  }

  /// Requires administrator privileges.
  @Override
  public void setQuota(Path path, long inodeQuota, long spaceQuota) throws IOException {
    requireOwnUser();
    SpaceUsage.setQuota(cluster().connection(), toClusterPath(path), inodeQuota, spaceQuota);
  }

  /// Reads the file and returns the checksum that HDFS would, by `dfs.checksum.combine.mode`. In
  /// the default mode, it returns null while DistCp [verifies a
  /// copy][HdfsChecksums#isVerifyingCopy].
  @Override
  public @Nullable FileChecksum getFileChecksum(Path path, long length) throws IOException {
    boolean composite = HdfsChecksums.isComposite(getConf());
    if (!composite && HdfsChecksums.isVerifyingCopy()) {
      return null;
    }
    String file = beginRead(OperationCounters.OPEN, path);
    try (FSDataInputStream in = cluster().streams().open(file, ReadPolicy.SEQUENTIAL)) {
      return composite
          ? HdfsChecksums.composite(in, length)
          : HdfsChecksums.ofBlocks(in, length, cluster().blockBytes());
    }
  }

  @Override
  public void setPermission(Path path, FsPermission permission) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    cluster().directories().setPermission(file, permission.toShort());
  }

  @Override
  public void setOwner(Path path, @Nullable String user, @Nullable String group)
      throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    Optional<String> owner = Optional.ofNullable(user).filter(name -> !name.isEmpty());
    Optional<String> owningGroup = Optional.ofNullable(group).filter(name -> !name.isEmpty());
    HadoopExceptions.call(
        () -> cluster().files().setOwner(file, owner, owningGroup, LinkPolicy.FOLLOW));
  }

  @Override
  public void setTimes(Path path, long modified, long accessed) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.call(
        () -> cluster().files().setTimes(file, time(accessed), time(modified), LinkPolicy.FOLLOW));
  }

  private static Optional<Instant> time(long millis) {
    return millis == UNCHANGED ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  /// Checks access for the Skerry identity, which may differ from the process user.
  @Override
  public void access(Path path, FsAction action) throws IOException {
    String file = beginRead(OperationCounters.GET_ATTRIBUTES, path);
    cluster().directories().access(file, AclMapper.toBits(action));
  }

  @Override
  public void modifyAclEntries(Path path, List<AclEntry> entries) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.run(() -> cluster().acls().modify(file, entries));
  }

  @Override
  public void removeAclEntries(Path path, List<AclEntry> entries) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.run(() -> cluster().acls().remove(file, entries));
  }

  @Override
  public void removeDefaultAcl(Path path) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.run(() -> cluster().acls().removeDefault(file));
  }

  @Override
  public void removeAcl(Path path) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.run(() -> cluster().acls().removeAll(file));
  }

  @Override
  public void setAcl(Path path, List<AclEntry> entries) throws IOException {
    String file = beginWrite(OperationCounters.SET_ATTRIBUTES, path);
    HadoopExceptions.run(() -> cluster().acls().set(file, entries));
  }

  @Override
  public AclStatus getAclStatus(Path path) throws IOException {
    String file = beginRead(OperationCounters.GET_ATTRIBUTES, path);
    if (file.equals("/")) {
      // The list of namespaces has no ACL, but DistCp reads it to find out if ACLs are supported.
      FileStatus root = getFileStatus(path);
      return new AclStatus.Builder()
          .owner(root.getOwner())
          .group(root.getGroup())
          .setPermission(root.getPermission())
          .build();
    }
    return AclMapper.status(HadoopExceptions.call(() -> cluster().files().attributes().acl(file)));
  }

  @Override
  public void setXAttr(Path path, String name, byte[] value, EnumSet<XAttrSetFlag> flags)
      throws IOException {
    cluster()
        .attributes()
        .set(beginWrite(OperationCounters.SET_ATTRIBUTES, path), name, value, flags);
  }

  @Override
  public byte[] getXAttr(Path path, String name) throws IOException {
    return cluster().attributes().get(beginRead(OperationCounters.GET_ATTRIBUTES, path), name);
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path) throws IOException {
    return cluster().attributes().getAll(beginRead(OperationCounters.GET_ATTRIBUTES, path));
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path, List<String> names) throws IOException {
    return cluster().attributes().get(beginRead(OperationCounters.GET_ATTRIBUTES, path), names);
  }

  @Override
  public List<String> listXAttrs(Path path) throws IOException {
    return cluster().attributes().list(beginRead(OperationCounters.GET_ATTRIBUTES, path));
  }

  @Override
  public void removeXAttr(Path path, String name) throws IOException {
    cluster().attributes().remove(beginWrite(OperationCounters.SET_ATTRIBUTES, path), name);
  }

  @Override
  public Path createSnapshot(Path path, @Nullable String name) throws IOException {
    return cluster().snapshots().create(beginWrite(OperationCounters.SNAPSHOT, path), name);
  }

  @Override
  public void renameSnapshot(Path path, String name, String newName) throws IOException {
    cluster().snapshots().rename(beginWrite(OperationCounters.SNAPSHOT, path), name, newName);
  }

  @Override
  public void deleteSnapshot(Path path, String name) throws IOException {
    cluster().snapshots().delete(beginWrite(OperationCounters.SNAPSHOT, path), name);
  }

  @Override
  public boolean supportsSymlinks() {
    return true;
  }

  @Override
  public void createSymlink(Path target, Path link, boolean createParent) throws IOException {
    String file = beginWrite(OperationCounters.CREATE, link);
    String text = cluster().paths().linkText(target);
    if (createParent) {
      mkdirs(link.getParent());
    }
    HadoopExceptions.callCreate(() -> cluster().files().createSymbolicLink(file, text));
  }

  /// Returns the status without following a final symbolic link.
  @Override
  public FileStatus getFileLinkStatus(Path path) throws IOException {
    String file = beginRead(OperationCounters.GET_FILE_STATUS, path);
    return cluster()
        .statuses()
        .of(HadoopExceptions.call(() -> cluster().files().stat(file)), makeQualified(path));
  }

  @Override
  public Path getLinkTarget(Path path) throws IOException {
    String file = beginRead(OperationCounters.GET_FILE_STATUS, path);
    return cluster()
        .statuses()
        .target(HadoopExceptions.call(() -> cluster().files().stat(file)))
        .orElseThrow(() -> new FileNotFoundException(path + ": not a symbolic link"));
  }

  /// Returns the streams that {@link #close} commits. Excludes uncommitted overwrites, which would
  /// replace a complete file with a partial one.
  Set<Closeable> streamsToCommit() {
    return streamsToCommit;
  }

  /// Commits open output streams, as HDFS does, and closes the connection.
  @Override
  public void close() throws IOException {
    try {
      List<IOException> failures = new ArrayList<>();
      for (Closeable stream : List.copyOf(streamsToCommit)) {
        try {
          stream.close();
        } catch (IOException e) {
          failures.add(e);
        }
      }
      super.close();
      if (!failures.isEmpty()) {
        throw MultipleIOException.createIOException(failures);
      }
    } finally {
      closed = true;
      if (cluster != null) {
        cluster().connection().close();
      }
    }
  }

  private static boolean supports(String capability) {
    return switch (capability.toLowerCase(Locale.ROOT)) {
      case CommonPathCapabilities.FS_ACLS,
          CommonPathCapabilities.FS_APPEND,
          CommonPathCapabilities.FS_CHECKSUMS,
          CommonPathCapabilities.FS_CONCAT,
          CommonPathCapabilities.FS_PATHHANDLES,
          CommonPathCapabilities.FS_PERMISSIONS,
          CommonPathCapabilities.FS_SNAPSHOTS,
          CommonPathCapabilities.FS_TRUNCATE,
          CommonPathCapabilities.FS_XATTRS,
          CommonPathCapabilities.FS_MULTIPART_UPLOADER,
          CommonPathCapabilities.ETAGS_AVAILABLE,
          CommonPathCapabilities.ETAGS_PRESERVED_IN_RENAME ->
          true;
      default -> false;
    };
  }
}
