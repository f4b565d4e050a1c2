package io.skerry.client.internal;

import static io.skerry.client.internal.path.RemotePath.parseBelowRoot;
import static io.skerry.client.internal.path.RemotePath.parseInNamespace;

import io.skerry.client.ChangeFeed;
import io.skerry.client.ConsoleGateway;
import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.DirectoryListing;
import io.skerry.client.FileActivity;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLocks;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileVersions;
import io.skerry.client.FileWriter;
import io.skerry.client.LinkPolicy;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.PosixUser;
import io.skerry.client.SearchPage;
import io.skerry.client.Shares;
import io.skerry.client.Snapshots;
import io.skerry.client.SpaceStatus;
import io.skerry.client.StagedFile;
import io.skerry.client.Timestamps;
import io.skerry.client.Trash;
import io.skerry.client.TreeClone;
import io.skerry.client.TreeEntry;
import io.skerry.client.TreeRecall;
import io.skerry.client.TreeUsage;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.DirectoryQuotas;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.admin.HostAccountCalls;
import io.skerry.client.internal.admin.QuotaCalls;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.lock.LockCalls;
import io.skerry.client.internal.namespace.ActivityCalls;
import io.skerry.client.internal.namespace.AttributeCalls;
import io.skerry.client.internal.namespace.DataLocationCalls;
import io.skerry.client.internal.namespace.DirectoryPage;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.IncrementalExtentRemoval;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.namespace.PagedListing;
import io.skerry.client.internal.namespace.RemoteChangeFeed;
import io.skerry.client.internal.namespace.ShareCalls;
import io.skerry.client.internal.namespace.SnapshotCalls;
import io.skerry.client.internal.namespace.TrashCalls;
import io.skerry.client.internal.namespace.TreeWalk;
import io.skerry.client.internal.namespace.VersionCalls;
import io.skerry.client.internal.object.RemoteBucket;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReaderHandle;
import io.skerry.client.internal.write.ContentEditor;
import io.skerry.client.internal.write.ContentWriter;
import io.skerry.client.internal.write.EditorHandle;
import io.skerry.client.internal.write.FileBatch;
import io.skerry.client.internal.write.OpenWriters;
import io.skerry.client.internal.write.RemoteWriteDelegation;
import io.skerry.client.internal.write.StagedWriter;
import io.skerry.client.internal.write.WriterStream;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.Gateway;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.ChangeLog;
import io.skerry.client.spi.HostAccount;
import io.skerry.client.spi.LinkedInodes;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.proto.rpc.CloneFileRequest;
import io.skerry.proto.rpc.CloneRangeRequest;
import io.skerry.proto.rpc.CloneTreeReply;
import io.skerry.proto.rpc.CloneTreeRequest;
import io.skerry.proto.rpc.ConcatenateRequest;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.CreateHardLinkRequest;
import io.skerry.proto.rpc.CreateSpecialFileRequest;
import io.skerry.proto.rpc.CreateSymbolicLinkRequest;
import io.skerry.proto.rpc.DeleteTreeRequest;
import io.skerry.proto.rpc.FindNamesReply;
import io.skerry.proto.rpc.FindNamesRequest;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.PunchHoleRequest;
import io.skerry.proto.rpc.RemoveDirectoryRequest;
import io.skerry.proto.rpc.RenameRequest;
import io.skerry.proto.rpc.SetAttributesRequest;
import io.skerry.proto.rpc.StatFileSystemReply;
import io.skerry.proto.rpc.StatFileSystemRequest;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.SummarizeTreeReply;
import io.skerry.proto.rpc.SummarizeTreeRequest;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// Implements the file API: parses paths, sends namespace operations to the metadata servers and
/// opens readers and writers. No server stores "/"; it is built from the list of namespaces.
final class RemoteFileSystem implements FileSystem {
  /// Entries per listing page, at about 100 bytes each.
  private static final int PAGE_SIZE = 4_000;

  private static final int LOCATED_PAGE_SIZE = 1_000;

  /// Retries are needed because other clients may remove an ancestor concurrently.
  private static final int MKDIR_ATTEMPTS = 8;

  private static final int SET_ID_BITS = 06000;

  private final MetadataCalls calls;
  private final ClusterAdmin admin;
  private final DataContext data;
  private final OpenWriters writers;
  private final FileAttributes attributes;
  private final FileLocks locks;
  private final Supplier<GatewayCertificates> gateway;
  private final String cluster;

  RemoteFileSystem(
      MetadataCalls calls,
      ClusterAdmin admin,
      DataContext data,
      Supplier<GatewayCertificates> gateway,
      String cluster) {
    this.cluster = cluster;
    this.gateway = gateway;
    this.calls = calls;
    this.admin = admin;
    this.data = data;
    writers = new OpenWriters(data.leases());
    attributes = new AttributeCalls(calls, writers::keepMtime);
    locks = new LockCalls(calls);
  }

  @Override
  public FileSystem impersonate(PosixUser user) {
    MetadataCalls impersonated = calls.impersonate(user);
    return new RemoteFileSystem(
        impersonated, admin, data.with(data.calls().with(impersonated)), gateway, cluster);
  }

  @Override
  public FileStatus stat(String path, LinkPolicy links) throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    return parsed.isClusterRoot()
        ? FileStatusMapper.clusterRoot(admin.namespaces().size())
        : calls.stat(parsed, links, 0);
  }

  @Override
  public String ifDataUnchanged(FileStatus status) throws SkerryException {
    return parseBelowRoot(status.path())
        .onlyIf(status.inode(), status.version(), OptionalLong.empty())
        .text();
  }

  @Override
  public String ifUnchanged(FileStatus status) throws SkerryException {
    OptionalLong ctime = OptionalLong.of(Timestamps.toNanos(status.path(), status.ctime()));
    return parseBelowRoot(status.path()).onlyIf(status.inode(), status.version(), ctime).text();
  }

  /// A writer commits by inode ID, so a condition on its path would hold only for the open.
  private static RemotePath parseForWriter(String path) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    if (parsed.isConditional()) {
      throw parsed.failure(
          ErrorCode.INVALID_ARGUMENT, "cannot open a conditional path for writing; use stage");
    }
    return parsed;
  }

  @Override
  public FileStatus access(String path, int permissions) throws SkerryException {
    return calls.stat(parseInNamespace(path), LinkPolicy.NO_FOLLOW, permissions);
  }

  @Override
  public FileAttributes attributes() {
    return attributes;
  }

  @Override
  public ChangeFeed watch(String path) throws SkerryException {
    return new RemoteChangeFeed(calls, parseInNamespace(path), Optional.empty());
  }

  @Override
  public ChangeFeed watch(String path, String cursor) throws SkerryException {
    return new RemoteChangeFeed(calls, parseInNamespace(path), Optional.of(cursor));
  }

  @Override
  public FileLocks locks() {
    return locks;
  }

  @Override
  public DirectoryListing list(String path) throws SkerryException {
    return list(path, "", PAGE_SIZE);
  }

  @Override
  public DirectoryListing list(String path, String after, int pageSize) throws SkerryException {
    if (pageSize <= 0) {
      throw new IllegalArgumentException("invalid page size: " + pageSize);
    }
    RemotePath directory = RemotePath.parse(path);
    int limit = Math.min(pageSize, PAGE_SIZE);
    return new PagedListing(after, last -> list(directory, last, limit, /* namesOnly= */ false));
  }

  private DirectoryPage list(RemotePath directory, String after, int limit, boolean namesOnly)
      throws SkerryException {
    if (directory.isClusterRoot()) {
      return listNamespaces(after);
    }
    ListRequest request =
        DirectoryPage.request(directory, after).setLimit(limit).setNamesOnly(namesOnly).build();
    return DirectoryPage.of(directory, after, calls.query(directory, CacheableQuery.LIST, request));
  }

  /// Lists the namespaces that the caller may access.
  private DirectoryPage listNamespaces(String after) throws SkerryException {
    List<FileStatus> roots = new ArrayList<>();
    for (NamespaceStatus namespace : admin.namespaces()) {
      try {
        roots.add(statRoot(new RemotePath(namespace.name(), List.of())));
      } catch (SkerryException e) {
        boolean deleted = e.errorCode() == ErrorCode.NOT_FOUND || e.errorCode() == ErrorCode.STALE;
        if (!deleted && e.errorCode() != ErrorCode.PERMISSION_DENIED) {
          throw e;
        }
      }
    }
    roots.removeIf(root -> root.name().compareTo(after) <= 0);
    roots.sort(Comparator.comparing(FileStatus::name));
    return new DirectoryPage(roots, false, "");
  }

  /// If the namespace has its primary elsewhere, this cluster's copy is enough for a listing.
  private FileStatus statRoot(RemotePath root) throws SkerryException {
    try {
      return calls.stat(root, LinkPolicy.NO_FOLLOW, 0);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.MOVED) {
        throw e;
      }
      var request = StatRequest.newBuilder().setFile(root.reference()).build();
      StatReply reply = calls.queryCluster(NamespaceServiceGrpc.getStatMethod(), request);
      return FileStatusMapper.status(root, reply.getAttributes());
    }
  }

  @Override
  public Iterator<TreeEntry> walk(String path, int levels, boolean withLocations)
      throws SkerryException {
    TreeWalk.Pages pages =
        (directory, after) -> {
          RemotePath parsed = RemotePath.parse(directory);
          return withLocations && !parsed.isClusterRoot()
              ? listWithLocations(parsed, after)
              : list(parsed, after, PAGE_SIZE, /* namesOnly= */ false);
        };
    return new TreeWalk(pages, levels, TreeWalk.THREADS).begin(path);
  }

  /// Fetches a page with storage locations, bypassing the cache.
  private DirectoryPage listWithLocations(RemotePath directory, String after)
      throws SkerryException {
    ListRequest request =
        DirectoryPage.request(directory, after)
            .setLimit(LOCATED_PAGE_SIZE)
            .setIncludeLocations(true)
            .build();
    return DirectoryPage.of(
        directory, after, calls.query(directory, CacheableQuery.LIST.method(), request));
  }

  @Override
  public DirectoryListing listNames(String path) throws SkerryException {
    RemotePath directory = parseInNamespace(path);
    return new PagedListing("", after -> list(directory, after, PAGE_SIZE, /* namesOnly= */ true));
  }

  private FileStatus makeDirectory(RemotePath path, int mode, int umask) throws SkerryException {
    var request =
        CreateDirectoryRequest.newBuilder()
            .setDirectory(path.reference())
            .setMode(mode)
            .setUmask(umask);
    return calls.mutateToStatus(
        path, NamespaceServiceGrpc.getCreateDirectoryMethod(), id -> request.setId(id).build());
  }

  @Override
  public FileStatus createDirectory(String path, int mode, int umask) throws SkerryException {
    return makeDirectory(parseBelowRoot(path), mode, umask);
  }

  @Override
  public void createDirectories(String path, int mode, int umask) throws SkerryException {
    RemotePath directory = RemotePath.parse(path);
    for (int attempt = 1; ; attempt++) {
      try {
        createWithParents(directory, mode, umask);
        return;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND || attempt == MKDIR_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void createWithParents(RemotePath directory, int mode, int umask) throws SkerryException {
    RemotePath current = directory;
    while (!current.names().isEmpty()) {
      try {
        createIfAbsent(current, mode, umask);
        break;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND) {
          throw e;
        }
        current = current.parent();
      }
    }
    if (current.names().isEmpty() && !current.isClusterRoot()) {
      requireDirectory(calls.stat(current, LinkPolicy.NO_FOLLOW, 0));
    }
    for (int i = current.names().size(); i < directory.names().size(); i++) {
      current =
          i == directory.names().size() - 1 ? directory : current.child(directory.names().get(i));
      createIfAbsent(current, mode, umask);
    }
  }

  private void createIfAbsent(RemotePath path, int mode, int umask) throws SkerryException {
    try {
      FileStatus unused = makeDirectory(path, mode, umask);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      requireDirectory(calls.stat(path, LinkPolicy.FOLLOW, 0));
    }
  }

  private static void requireDirectory(FileStatus status) throws SkerryException {
    if (!status.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, status.path());
    }
  }

  @Override
  public FileWriter create(String path, CreateOptions options) throws SkerryException {
    return new WriterStream(ContentWriter.open(data, parseForWriter(path), options));
  }

  @Override
  public List<CreateOutcome> createAll(List<NewEntry> entries) {
    return FileBatch.create(data, calls, List.copyOf(entries));
  }

  @Override
  public StagedFile stage(String path, String tag, boolean resume) throws SkerryException {
    return StagedWriter.open(data, calls, parseBelowRoot(path), tag, resume);
  }

  @Override
  public FileEditor edit(String path, CreateOptions options) throws SkerryException {
    return new EditorHandle(ContentEditor.open(data, parseForWriter(path), options), locks);
  }

  @Override
  public FileReader open(String path) throws SkerryException {
    RemotePath file = RemotePath.parse(path);
    if (file.isClusterRoot()) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, path);
    }
    return new ReaderHandle(ContentReader.open(data, file), locks);
  }

  @Override
  public List<OpenOutcome> openAll(List<String> paths) {
    return new BatchOpener(calls, data, locks).open(List.copyOf(paths));
  }

  @Override
  public FileReader openWithLease(String path, long position, int length) throws SkerryException {
    return new ReaderHandle(
        ContentReader.openWithLease(data, parseInNamespace(path), position, length), locks);
  }

  @Override
  public void rename(String source, String target, boolean replace) throws SkerryException {
    RemotePath sourcePath = parseBelowRoot(source);
    RemotePath targetPath = parseBelowRoot(target);
    rename(sourcePath, targetPath, RenameRequest.newBuilder().setNoReplace(!replace));
  }

  private void rename(RemotePath source, RemotePath target, RenameRequest.Builder request)
      throws SkerryException {
    request.setSource(source.reference()).setTarget(target.reference());
    calls.mutate(
        source,
        () -> source + " -> " + target,
        NamespaceServiceGrpc.getRenameMethod(),
        id -> request.setId(id).build());
  }

  @Override
  public void renameWithWhiteout(String source, String target, boolean replace)
      throws SkerryException {
    var request = RenameRequest.newBuilder().setNoReplace(!replace).setWhiteout(true);
    rename(parseBelowRoot(source), parseBelowRoot(target), request);
  }

  @Override
  public void exchange(String first, String second) throws SkerryException {
    RemotePath firstPath = parseBelowRoot(first);
    RemotePath secondPath = parseBelowRoot(second);
    rename(firstPath, secondPath, RenameRequest.newBuilder().setExchange(true));
  }

  @Override
  public void delete(String path) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    calls.mutate(
        parsed,
        NamespaceServiceGrpc.getUnlinkMethod(),
        id -> UnlinkRequest.newBuilder().setId(id).setFile(parsed.reference()).build());
  }

  @Override
  public void removeDirectory(String path) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    var request = RemoveDirectoryRequest.newBuilder().setDirectory(parsed.reference());
    calls.mutate(
        parsed, NamespaceServiceGrpc.getRemoveDirectoryMethod(), id -> request.setId(id).build());
  }

  @Override
  public void deleteTree(String path) throws SkerryException {
    deleteTree(parseBelowRoot(path), /* permanent= */ false);
  }

  /// @param permanent whether to bypass the trash
  private void deleteTree(RemotePath path, boolean permanent) throws SkerryException {
    var request = DeleteTreeRequest.newBuilder().setTree(path.reference()).setSkipTrash(permanent);
    calls.mutate(path, NamespaceServiceGrpc.getDeleteTreeMethod(), id -> request.setId(id).build());
  }

  @Override
  public void deleteTreePermanently(String path) throws SkerryException {
    deleteTree(parseBelowRoot(path), /* permanent= */ true);
  }

  @Override
  public Snapshots snapshots() {
    return new SnapshotCalls(calls);
  }

  @Override
  public Trash trash() {
    return new TrashCalls(calls);
  }

  @Override
  public FileActivity activity() {
    return new ActivityCalls(calls);
  }

  @Override
  public Shares shares() {
    return new ShareCalls(calls);
  }

  @Override
  public FileVersions versions() {
    return new VersionCalls(calls, this);
  }

  @Override
  public FileStatus createLink(String link, String existing) throws SkerryException {
    RemotePath existingPath = parseBelowRoot(existing);
    RemotePath linkPath = parseBelowRoot(link);
    var request =
        CreateHardLinkRequest.newBuilder()
            .setExisting(existingPath.reference(LinkPolicy.NO_FOLLOW))
            .setLink(linkPath.reference());
    StatReply reply =
        calls.mutate(
            existingPath,
            () -> linkPath + " -> " + existingPath,
            NamespaceServiceGrpc.getCreateHardLinkMethod(),
            id -> request.setId(id).build());
    return FileStatusMapper.status(linkPath, reply.getAttributes());
  }

  @Override
  public FileStatus createSpecial(String path, FileType type, int mode, int umask, long device)
      throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    var request =
        CreateSpecialFileRequest.newBuilder()
            .setFile(parsed.reference())
            .setTypeValue(type.number())
            .setMode(mode)
            .setUmask(umask)
            .setDevice(device);
    return calls.mutateToStatus(
        parsed, NamespaceServiceGrpc.getCreateSpecialFileMethod(), id -> request.setId(id).build());
  }

  @Override
  public FileStatus createSymbolicLink(String link, String target) throws SkerryException {
    RemotePath parsed = parseBelowRoot(link);
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(target)) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT, link, "the link text is not valid Unicode");
    }
    var request =
        CreateSymbolicLinkRequest.newBuilder().setLink(parsed.reference()).setTarget(target);
    return calls.mutateToStatus(
        parsed,
        NamespaceServiceGrpc.getCreateSymbolicLinkMethod(),
        id -> request.setId(id).build());
  }

  @Override
  public FileStatus setMode(String path, int mode) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    var request = SetAttributesRequest.newBuilder().setMode(mode);
    FileStatus status = setAttributes(parsed, LinkPolicy.FOLLOW, request);
    // Committing earlier writes clears these bits.
    return (mode & SET_ID_BITS) != 0 && writers.commit(parsed, status)
        ? setAttributes(parsed, LinkPolicy.FOLLOW, request)
        : status;
  }

  private FileStatus setAttributes(
      RemotePath path, LinkPolicy links, SetAttributesRequest.Builder request)
      throws SkerryException {
    request.setFile(path.reference(links));
    FileStatus status =
        calls.mutateToStatus(
            path, NamespaceServiceGrpc.getSetAttributesMethod(), id -> request.setId(id).build());
    if (request.hasMtimeNanos() || request.getMtimeNow()) {
      writers.keepMtime(path, status);
    }
    return status;
  }

  @Override
  public FileStatus setOwner(
      String path, Optional<String> owner, Optional<String> group, LinkPolicy links)
      throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    var request = SetAttributesRequest.newBuilder();
    owner.ifPresent(request::setOwner);
    group.ifPresent(request::setGroup);
    return setAttributes(parsed, links, request);
  }

  @Override
  public FileStatus setTimes(
      String path, Optional<Instant> atime, Optional<Instant> mtime, LinkPolicy links)
      throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    var request = SetAttributesRequest.newBuilder();
    Timestamps.toNanos(path, atime).ifPresent(request::setAtimeNanos);
    Timestamps.toNanos(path, mtime).ifPresent(request::setMtimeNanos);
    return setAttributes(parsed, links, request);
  }

  @Override
  public FileStatus touch(String path) throws SkerryException {
    RemotePath parsed = parseInNamespace(path);
    return setAttributes(
        parsed,
        LinkPolicy.FOLLOW,
        SetAttributesRequest.newBuilder().setAtimeNow(true).setMtimeNow(true));
  }

  @Override
  public FileStatus truncate(String path, long size) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    if (parsed.isConditional()) {
      return sendTruncate(parsed, size); // a second step would conflict with the first
    }
    return IncrementalExtentRemoval.truncate(
        size,
        part -> sendTruncate(parsed, part),
        () -> calls.stat(parsed, LinkPolicy.FOLLOW, 0).size());
  }

  private FileStatus sendTruncate(RemotePath path, long size) throws SkerryException {
    var request =
        TruncateRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW)).setSize(size);
    return calls.mutateToStatus(
        path, NamespaceServiceGrpc.getTruncateMethod(), id -> request.setId(id).build());
  }

  @Override
  public FileStatus extend(String path, long size) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    return sendPunchHole(parsed, PunchHoleRequest.newBuilder().setOffset(size).setExtend(true));
  }

  private FileStatus sendPunchHole(RemotePath path, PunchHoleRequest.Builder request)
      throws SkerryException {
    request.setFile(path.reference(LinkPolicy.FOLLOW));
    return calls.mutateToStatus(
        path, NamespaceServiceGrpc.getPunchHoleMethod(), id -> request.setId(id).build());
  }

  @Override
  public FileStatus punchHole(String path, long offset, long length) throws SkerryException {
    RemotePath parsed = parseBelowRoot(path);
    IncrementalExtentRemoval.Punch punch =
        (from, part) ->
            sendPunchHole(parsed, PunchHoleRequest.newBuilder().setOffset(from).setLength(part));
    return parsed.isConditional()
        ? punch.at(offset, length)
        : IncrementalExtentRemoval.punch(offset, length, punch);
  }

  @Override
  public FileStatus cloneFile(String source, String target, int mode) throws SkerryException {
    RemotePath sourcePath = parseBelowRoot(source);
    RemotePath targetPath = parseBelowRoot(target);
    var request =
        CloneFileRequest.newBuilder()
            .setSource(sourcePath.reference(LinkPolicy.FOLLOW))
            .setTarget(targetPath.reference())
            .setMode(mode);
    StatReply reply =
        calls.mutate(
            sourcePath,
            () -> sourcePath + " -> " + targetPath,
            NamespaceServiceGrpc.getCloneFileMethod(),
            id -> request.setId(id).build());
    return FileStatusMapper.status(targetPath, reply.getAttributes());
  }

  @Override
  public TreeClone cloneTree(String source, String target, boolean exact) throws SkerryException {
    RemotePath sourcePath = parseBelowRoot(source);
    RemotePath targetPath = parseBelowRoot(target);
    var request =
        CloneTreeRequest.newBuilder()
            .setSource(sourcePath.reference(LinkPolicy.FOLLOW))
            .setTarget(targetPath.reference())
            .setExact(exact);
    CloneTreeReply reply =
        calls.mutate(
            sourcePath,
            () -> sourcePath + " -> " + targetPath,
            NamespaceServiceGrpc.getCloneTreeMethod(),
            id -> request.setId(id).build());
    return new TreeClone(
        FileStatusMapper.status(targetPath, reply.getDirectory().getAttributes()),
        reply.getFiles(),
        reply.getDirectories(),
        reply.getOthers(),
        reply.getBytes());
  }

  @Override
  public FileStatus cloneRange(
      String source, long offset, long length, String target, long targetOffset)
      throws SkerryException {
    RemotePath sourcePath = parseBelowRoot(source);
    RemotePath targetPath = parseBelowRoot(target);
    var request =
        CloneRangeRequest.newBuilder()
            .setSource(sourcePath.reference(LinkPolicy.FOLLOW))
            .setOffset(offset)
            .setLength(length)
            .setTarget(targetPath.reference(LinkPolicy.FOLLOW))
            .setTargetOffset(targetOffset);
    StatReply reply =
        calls.mutate(
            targetPath,
            () -> sourcePath + " -> " + targetPath,
            NamespaceServiceGrpc.getCloneRangeMethod(),
            id -> request.setId(id).build());
    return FileStatusMapper.status(targetPath, reply.getAttributes());
  }

  @Override
  public FileStatus concatenate(String path, List<String> sources) throws SkerryException {
    List<RemotePath> sourcePaths = new ArrayList<>();
    for (String source : sources) {
      sourcePaths.add(parseBelowRoot(source));
    }
    RemotePath parsed = parseBelowRoot(path);
    var request = ConcatenateRequest.newBuilder().setFile(parsed.reference(LinkPolicy.FOLLOW));
    sourcePaths.forEach(source -> request.addSources(source.reference()));
    return calls.mutateToStatus(
        parsed, NamespaceServiceGrpc.getConcatenateMethod(), id -> request.setId(id).build());
  }

  @Override
  public TreeUsage usage(String path, LinkPolicy links, LongPredicate countLink)
      throws SkerryException {
    RemotePath tree = parseInNamespace(path);
    var request = SummarizeTreeRequest.newBuilder().setTree(tree.reference(links));
    TreeUsage sum = new TreeUsage(0, 0, 0, 0, 0);
    SummarizeTreeReply reply;
    do {
      reply = calls.query(tree, NamespaceServiceGrpc.getSummarizeTreeMethod(), request.build());
      sum =
          new TreeUsage(
              sum.files() + reply.getFiles(),
              sum.directories() + reply.getDirectories(),
              sum.bytes() + reply.getBytes(),
              sum.blocks() + reply.getBlocks(),
              sum.inaccessible() + reply.getUnreadableDirectories());
      for (SummarizeTreeReply.HardLink link : reply.getHardLinksList()) {
        if (!countLink.test(link.getInode())) {
          sum =
              new TreeUsage(
                  sum.files() - 1,
                  sum.directories(),
                  sum.bytes() - link.getBytes(),
                  sum.blocks() - link.getBlocks(),
                  sum.inaccessible());
        }
      }
      request.clearCursor().addAllCursor(reply.getCursorList());
    } while (reply.getCursorCount() > 0);
    return sum;
  }

  @Override
  public SearchPage search(String directory, String text, String cursor) throws SkerryException {
    RemotePath tree = parseInNamespace(directory);
    var request =
        FindNamesRequest.newBuilder()
            .setTree(tree.reference(LinkPolicy.FOLLOW))
            .setText(text)
            .addAllCursor(cursor.isEmpty() ? List.of() : List.of(cursor.split("/", -1)));
    FindNamesReply reply =
        calls.query(tree, NamespaceServiceGrpc.getFindNamesMethod(), request.build());
    List<FileStatus> matches = new ArrayList<>();
    for (var match : reply.getMatchesList()) {
      RemotePath path = RemotePath.parse(tree + "/" + match.getName());
      matches.add(FileStatusMapper.status(path, match.getAttributes()));
    }
    return new SearchPage(
        matches,
        reply.getUnreadableDirectories(),
        Optional.of(String.join("/", reply.getCursorList())).filter(it -> !it.isEmpty()));
  }

  @Override
  public DataLocation dataLocation(String path) throws SkerryException {
    return new DataLocationCalls(calls, parseInNamespace(path)).locate();
  }

  @Override
  public TreeRecall recall(String path, Consumer<TreeRecall> progress) throws SkerryException {
    return new DataLocationCalls(calls, parseInNamespace(path)).recall(progress);
  }

  @Override
  public SpaceStatus space(String namespace) throws SkerryException {
    String path = namespace.startsWith("/") ? namespace : "/" + namespace;
    RemotePath parsed = parseInNamespace(path);
    var request = StatFileSystemRequest.newBuilder().setNamespace(parsed.namespace());
    if (!parsed.isNamespaceRoot()) {
      request.setBelow(parsed.reference(LinkPolicy.FOLLOW));
    }
    StatFileSystemReply reply =
        calls.query(parsed, NamespaceServiceGrpc.getStatFileSystemMethod(), request.build());
    return new SpaceStatus(
        reply.getCapacityBytes(),
        reply.getFreeBytes(),
        reply.getReplicas(),
        reply.getInodes(),
        reply.getUsedBytes(),
        reply.getQuotaBytes(),
        reply.getQuotaInodes(),
        reply.getHistoryBytes());
  }

  @Override
  public DirectoryQuotas quotas() {
    return new QuotaCalls(calls);
  }

  @Override
  public <T> T extension(Class<T> type) {
    if (type == WriteDelegation.Source.class) {
      WriteDelegation.Source source =
          (path, onRecall) -> new RemoteWriteDelegation(data, calls, locks, path, onRecall);
      return type.cast(source);
    }
    if (type == NamespaceSite.Source.class) {
      NamespaceSite.Source source = path -> new NamespaceSite(cluster, List.of(), this, () -> true);
      return type.cast(source);
    }
    if (type == HostAccount.Source.class) {
      return type.cast(new HostAccountCalls(calls));
    }
    if (type == ChangeLog.class) {
      return type.cast(new ActivityCalls(calls));
    }
    if (type == LinkedInodes.class) {
      return type.cast(new RemoteLinkedInodes(calls));
    }
    if (type == Gateway.Resolver.class) {
      Gateway.Resolver resolver = path -> RemoteGateway.resolve(calls, path);
      return type.cast(resolver);
    }
    if (type == Gateway.class) {
      return type.cast(new RemoteGateway(calls, gateway.get()));
    }
    if (type == ConsoleGateway.class) {
      return type.cast(new RemoteConsoleGateway(calls, gateway.get()));
    }
    if (type == Bucket.Source.class) {
      Bucket.Source source =
          directory -> new RemoteBucket(calls, data, locks, parseInNamespace(directory));
      return type.cast(source);
    }
    if (type != CachedFiles.class) {
      throw new IllegalArgumentException("unsupported extension " + type.getName());
    }
    return type.cast(new CachedFileCalls(calls, data, locks));
  }
}
