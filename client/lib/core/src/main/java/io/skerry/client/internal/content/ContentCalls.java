package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Timestamps;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.content.OpenFileLeaseRenewer.OpenFile;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.ExtentPageRequest;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.session.ActiveWriters;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.session.UnresolvedMutation;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.ChunkReservationInfo;
import io.skerry.proto.rpc.CloseForWriteRequest;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.rpc.LeaseChunksReply;
import io.skerry.proto.rpc.LeaseChunksRequest;
import io.skerry.proto.rpc.LeaseFilesReply;
import io.skerry.proto.rpc.LeaseFilesRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.PaceUploadRequest;
import io.skerry.proto.rpc.RenewWriteGrantsReply;
import io.skerry.proto.rpc.RenewWriteGrantsRequest;
import io.skerry.proto.rpc.ReserveChunksReply;
import io.skerry.proto.rpc.ReserveChunksRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.SetAttributesRequest;
import io.skerry.proto.rpc.StageObjectRequest;
import io.skerry.proto.rpc.StagedFileRef;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.rpc.TruncateRequest;
import io.skerry.proto.rpc.UnlinkRequest;
import io.skerry.proto.rpc.WriteHandleReply;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// The metadata requests of the read and write paths.
public final class ContentCalls {
  private final MetadataCalls calls;
  private final SpareChunkPool spares;
  private final String site;

  /// @param site the client's site; empty if unknown
  public ContentCalls(MetadataCalls calls, UnusedAllocationReleaser releaser, String site) {
    this(calls, new SpareChunkPool(releaser::add), site);
  }

  private ContentCalls(MetadataCalls calls, SpareChunkPool spares, String site) {
    this.calls = calls;
    this.site = site;
    this.spares = spares;
  }

  /// Returns a view that sends requests through `other`, for impersonation.
  public ContentCalls with(MetadataCalls other) {
    return new ContentCalls(other, spares, site);
  }

  /// Returns a view in which repeating a commit that timed out continues the same request.
  public ContentCalls resumable(UnresolvedMutation holder) {
    return with(calls.resumable(holder));
  }

  /// Returns the token of this client's locks on a file, if it has any.
  public Optional<HeldLocks.FencingToken> lockToken(RemotePath path, long inode) {
    return calls.sessions().heldLocks().token(path.namespace(), inode);
  }

  /// Creates the file, or opens an existing one if the options allow it.
  public WriteHandle openForWrite(RemotePath path, CreateOptions options) throws SkerryException {
    return new WriterFactory(calls, spares).open(path, options);
  }

  /// An open staged file.
  public record Staged(WriteHandle handle, StagedFileRef reference) {}

  /// Creates or resumes a staged file.
  public Staged stage(RemotePath path, String tag, boolean resume) throws SkerryException {
    return new WriterFactory(calls, spares).stage(path, tag, resume);
  }

  /// Creates a staged file for an S3 object or part.
  ///
  /// @param request the request without its ID and chunks
  public Staged stage(RemotePath path, StageObjectRequest.Builder request) throws SkerryException {
    return new WriterFactory(calls, spares)
        .stage(
            path,
            ObjectServiceGrpc.getStageObjectMethod(),
            (id, chunks) -> request.setId(id).setChunks(chunks).build());
  }

  /// Returns the client's site; empty if unknown.
  public String site() {
    return site;
  }

  /// Pools allocated chunks for later writers. They must not have been sent to a storage node.
  public void recycleChunks(RemotePath path, Collection<LocatedChunk> unused) {
    spares.addAll(path.namespace(), unused);
  }

  /// Allocates keys and chunks for files that will be created on their first commit.
  public List<WriteHandle> preallocate(RemotePath path, int files, Collection<Integer> avoid)
      throws SkerryException {
    Allocated allocated =
        allocate(
            path,
            AllocateChunksRequest.newBuilder()
                .setChunks(files)
                .setKeys(files)
                .addAllAvoidNodes(avoid));
    AllocateChunksReply reply = allocated.reply();
    List<LocatedChunk> chunks = allocated.chunks();
    List<WriteHandle> handles = new ArrayList<>(files);
    for (int i = 0; i < reply.getKeysCount(); i++) {
      List<LocatedChunk> initial = i < chunks.size() ? List.of(chunks.get(i)) : List.of();
      handles.add(WriteHandle.preallocated(reply.getKeys(i), initial, reply));
    }
    if (handles.isEmpty()) {
      throw path.failure(ErrorCode.INTERNAL, "the server returned no file key");
    }
    return handles;
  }

  /// Creates a file together with its initial data.
  ///
  /// @param opened receives the response if the file stays open
  public Committed create(
      RemotePath path,
      CreateOptions options,
      InitialFileData content,
      Consumer<WriteHandleReply> opened)
      throws SkerryException {
    var request =
        CreateFileRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.NO_FOLLOW))
            .setMode(options.mode())
            .setUmask(options.umask())
            .setInitialData(content);
    WriteHandleReply reply =
        calls.mutate(
            path, NamespaceServiceGrpc.getCreateFileMethod(), id -> request.setId(id).build());
    if (content.getKeepOpen()) {
      opened.accept(reply);
    }
    long versionIncrement = content.getChunksCount() > 0 ? 1 : 0;
    return new Committed(
        FileStatusMapper.status(path, reply.getAttributes()),
        WriteHandle.FIRST_VERSION + versionIncrement);
  }

  /// @param inline whether chunks without storage nodes are acceptable
  public List<LocatedChunk> allocate(
      RemotePath path, int chunks, Collection<Integer> avoid, boolean inline)
      throws SkerryException {
    return allocate(
            path,
            AllocateChunksRequest.newBuilder()
                .setChunks(chunks)
                .addAllAvoidNodes(avoid)
                .setInlineEligible(inline))
        .chunks();
  }

  /// @param session the session that owns the chunks
  public record Allocated(long session, AllocateChunksReply reply) {
    public List<LocatedChunk> chunks() {
      return LocatedChunk.of(session, reply.getGrantsList(), reply.getNodesList());
    }
  }

  /// @param request the request without its ID and namespace
  public Allocated allocate(RemotePath path, AllocateChunksRequest.Builder request)
      throws SkerryException {
    AtomicLong session = new AtomicLong();
    AllocateChunksReply reply =
        calls.allocate(
            path,
            NamespaceServiceGrpc.getAllocateChunksMethod(),
            id -> {
              session.set(id.getSession());
              return request.setId(id).setNamespace(path.namespace()).build();
            });
    return new Allocated(session.get(), reply);
  }

  /// Reserves chunks, all or none, and returns them with grants for their length. Omits those that
  /// were lost with their session.
  ///
  /// @throws SkerryException QUOTA_EXCEEDED or QUOTA_RESERVED if they do not fit
  public List<LocatedChunk> reserve(RemotePath path, List<ChunkReservationInfo> chunks)
      throws SkerryException {
    var request =
        ReserveChunksRequest.newBuilder().setNamespace(path.namespace()).addAllChunks(chunks);
    ReserveChunksReply reply =
        calls.mutate(
            path, NamespaceServiceGrpc.getReserveChunksMethod(), id -> request.setId(id).build());
    return LocatedChunk.of(
        request.getId().getSession(), reply.getGrantsList(), reply.getNodesList());
  }

  /// Waits until the bandwidth limit permits the first `bytes` of a chunk.
  public void pace(RemotePath path, ChunkId chunk, int bytes) throws SkerryException {
    var request = PaceUploadRequest.newBuilder().setNamespace(path.namespace()).setBytes(bytes);
    request.getChunkBuilder().setHigh(chunk.high()).setLow(chunk.low());
    calls.query(path, NamespaceServiceGrpc.getPaceUploadMethod(), request.build());
  }

  /// The result of a commit.
  ///
  /// @param status current attributes, which may include later changes by other clients
  /// @param version the version that the commit created
  public record Committed(FileStatus status, long version) {}

  /// @param request the request without its ID
  public Committed commit(RemotePath path, CommitFileRequest request) throws SkerryException {
    StatReply reply =
        calls.mutateFile(
            path,
            request.getInode(),
            NamespaceServiceGrpc.getCommitFileMethod(),
            id -> request.toBuilder().setId(id).build());
    return new Committed(
        FileStatusMapper.status(path, reply.getAttributes()), reply.getCommittedVersion());
  }

  /// Truncates a file by inode ID, because its path may have changed.
  ///
  /// @param openHandle the handle returned when the file was opened
  public FileStatus truncate(RemotePath path, long inode, ByteString openHandle, long size)
      throws SkerryException {
    FileRef file = reference(path, inode).toBuilder().setHandle(openHandle).build();
    StatReply reply =
        calls.mutateFile(
            path,
            inode,
            NamespaceServiceGrpc.getTruncateMethod(),
            id -> TruncateRequest.newBuilder().setId(id).setFile(file).setSize(size).build());
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  /// Returns the current attributes, ignoring any staleness bound.
  public FileStatus stat(RemotePath path) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW)).build();
    return FileStatusMapper.status(
        path, calls.queryLinearizable(path, CacheableQuery.STAT, request).getAttributes());
  }

  public FileStatus setMtime(RemotePath path, long inode, Instant mtime) throws SkerryException {
    var request =
        SetAttributesRequest.newBuilder()
            .setFile(reference(path, inode))
            .setMtimeNanos(Timestamps.toNanos(path.toString(), mtime));
    return calls.mutateToStatus(
        path, NamespaceServiceGrpc.getSetAttributesMethod(), id -> request.setId(id).build());
  }

  /// Returns whether the session that allocated a chunk can still commit it.
  public boolean isSessionAlive(RemotePath path, LocatedChunk chunk) {
    return calls.sessions().isAlive(path.namespace(), chunk.session());
  }

  public ActiveWriters writers() {
    return calls.sessions().writers();
  }

  /// Fails with LOCK_LOST unless this client's locks on the file, if any, are valid.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    calls.sessions().requireLocks(path, inode);
  }

  /// Unlinks the path if it still refers to this inode and the file was never written.
  public void removeCreated(RemotePath path, long inode) throws SkerryException {
    var request =
        UnlinkRequest.newBuilder()
            .setFile(path.reference(LinkPolicy.NO_FOLLOW))
            .setIfInode(inode)
            .setIfVersion(WriteHandle.FIRST_VERSION);
    calls.mutate(path, NamespaceServiceGrpc.getUnlinkMethod(), id -> request.setId(id).build());
  }

  /// Renews open-file leases.
  ///
  /// @param closed inodes whose leases to release
  LeaseFilesReply renewFileLeases(String namespace, List<OpenFile> files, List<Long> closed)
      throws SkerryException {
    return calls.callInSession(
        namespace,
        SessionServiceGrpc.getLeaseFilesMethod(),
        session ->
            LeaseFilesRequest.newBuilder()
                .setNamespace(namespace)
                .setSession(session)
                .addAllHandles(files.stream().map(OpenFile::handle).toList())
                .addAllWriteKeys(files.stream().map(OpenFile::writeKey).toList())
                .addAllClosed(closed)
                .build());
  }

  /// Unregisters writers from the session that counted them. Has no effect in a later session.
  void closeForWrite(String namespace, long session, List<Long> inodes) throws SkerryException {
    calls.mutate(
        new RemotePath(namespace, List.of()),
        SessionServiceGrpc.getCloseForWriteMethod(),
        id ->
            CloseForWriteRequest.newBuilder()
                .setId(id)
                .setNamespace(namespace)
                .addAllInodes(id.getSession() == session ? inodes : List.of())
                .build());
  }

  /// Leases the chunks of a superseded version's page, which is still being read.
  public LeaseChunksReply leaseChunks(RemotePath path, ByteString handle, ExtentPage page)
      throws SkerryException {
    var request =
        LeaseChunksRequest.newBuilder()
            .setNamespace(path.namespace())
            .setReadHandle(handle)
            .setChunksProof(page.proof())
            .setSite(site);
    for (ChunkId chunk : page.chunks()) {
      request.addChunksBuilder().setHigh(chunk.high()).setLow(chunk.low());
    }
    return calls.callInSession(
        path.namespace(),
        SessionServiceGrpc.getLeaseChunksMethod(),
        session -> request.setSession(session).build());
  }

  /// Obtains new grants for chunks that the session has not committed yet.
  public RenewWriteGrantsReply renewWriteGrants(RemotePath path, List<NewChunk> chunks)
      throws SkerryException {
    var request = RenewWriteGrantsRequest.newBuilder().setNamespace(path.namespace());
    chunks.forEach(chunk -> request.addChunks(chunk.getChunk()));
    return calls.queryInSession(
        path,
        SessionServiceGrpc.getRenewWriteGrantsMethod(),
        session -> request.setSession(session).build());
  }

  public static FileRef reference(RemotePath path, long inode) {
    return FileRef.newBuilder().setNamespace(path.namespace()).setBase(inode).build();
  }

  public long size(RemotePath path) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW)).build();
    return calls
        .query(path, NamespaceServiceGrpc.getStatMethod(), request)
        .getAttributes()
        .getSize();
  }

  public OpenFileReply open(RemotePath path) throws SkerryException {
    return calls.query(
        path, CacheableQuery.OPEN, openRequest(path.reference(LinkPolicy.FOLLOW)).build());
  }

  /// Returns a request for the first extents of a file.
  public OpenFileRequest.Builder openRequest(FileRef file) {
    return OpenFileRequest.newBuilder().setFile(file).setSite(site);
  }

  private OpenFileRequest.Builder request(FileRef file, ExtentPageRequest pageRequest) {
    return openRequest(file).setFromOffset(pageRequest.from()).setMaxExtents(pageRequest.extents());
  }

  /// Opens a file and acquires its open-file lease in the same request.
  public OpenFileReply openWithLease(RemotePath path, ExtentPageRequest pageRequest)
      throws SkerryException {
    OpenFileRequest request = request(path.reference(LinkPolicy.FOLLOW), pageRequest).build();
    return calls.queryInSession(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        session -> request.toBuilder().setSession(session).build());
  }

  /// Opens a specific inode, even if the path no longer refers to it.
  ///
  /// @param openHandle the handle returned when the file was opened
  /// @param fallback supplies a read handle if the file is unlinked
  public OpenFileReply open(
      RemotePath path,
      long inode,
      ByteString openHandle,
      ReadHandleSource fallback,
      ExtentPageRequest pageRequest)
      throws SkerryException {
    try {
      OpenFileReply reply =
          calls.query(
              path,
              CacheableQuery.OPEN,
              request(path.reference(LinkPolicy.FOLLOW), pageRequest).build());
      if (reply.getAttributes().getInode() == inode) {
        return reply;
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND
          && e.errorCode() != ErrorCode.NOT_A_DIRECTORY
          && e.errorCode() != ErrorCode.STALE) {
        throw e;
      }
    }
    OpenFileRequest.Builder byInode = request(reference(path, inode), pageRequest);
    try {
      FileRef withHandle = reference(path, inode).toBuilder().setHandle(openHandle).build();
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), request(withHandle, pageRequest).build());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED
          && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
        throw e;
      }
      ByteString handle = fallback.handle();
      if (handle.isEmpty()) {
        throw e;
      }
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), byInode.setReadHandle(handle).build());
    }
  }

  /// Supplies a new read handle, which is empty if the server grants none.
  @FunctionalInterface
  public interface ReadHandleSource {
    ByteString handle() throws SkerryException;
  }

  /// Fetches extents and new grants for the open version with an unexpired read handle.
  public OpenFileReply fetchExtents(
      RemotePath path, FileStatus status, ExtentPageRequest pageRequest, ByteString handle)
      throws SkerryException {
    return reopen(path, status, pageRequest, reference(path, status.inode()), handle);
  }

  /// Like [#fetchExtents], but accepts an expired handle if the file is still accessible, and
  /// returns a new one.
  public OpenFileReply renewHandle(
      RemotePath path, FileStatus status, ExtentPageRequest pageRequest, ByteString handle)
      throws SkerryException {
    FileRef file = reference(path, status.inode()).toBuilder().setHandle(handle).build();
    return reopen(path, status, pageRequest, file, ByteString.EMPTY);
  }

  /// Like [#fetchExtents], but by path, which may now refer to another file.
  public OpenFileReply reopenByPath(
      RemotePath path, FileStatus status, ExtentPageRequest pageRequest) throws SkerryException {
    return reopen(path, status, pageRequest, path.reference(LinkPolicy.FOLLOW), ByteString.EMPTY);
  }

  private OpenFileReply reopen(
      RemotePath path,
      FileStatus status,
      ExtentPageRequest pageRequest,
      FileRef file,
      ByteString handle)
      throws SkerryException {
    return calls.query(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        request(file, pageRequest)
            .setExpectedVersion(status.version())
            .setReadHandle(handle)
            .build());
  }
}
