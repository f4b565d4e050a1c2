package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.ExtentPageRequest;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.session.ActiveWriters;
import io.skerry.proto.rpc.AllocateChunksReply;
import io.skerry.proto.rpc.AllocateChunksRequest;
import io.skerry.proto.rpc.CloseForWriteRequest;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.CreateFileRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.FirstContent;
import io.skerry.proto.rpc.HoldChunksReply;
import io.skerry.proto.rpc.HoldChunksRequest;
import io.skerry.proto.rpc.HoldFilesReply;
import io.skerry.proto.rpc.HoldFilesRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.SetAttributesRequest;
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
import java.util.concurrent.atomic.AtomicLong;

/// The metadata calls that reading and writing contents needs.
public final class ContentCalls {
  private final MetadataCalls calls;
  private final SpareChunkPool spares;

  public ContentCalls(MetadataCalls calls, UnusedAllocationReleaser leftovers) {
    this(calls, new SpareChunkPool(leftovers::add));
  }

  private ContentCalls(MetadataCalls calls, SpareChunkPool spares) {
    this.calls = calls;
    this.spares = spares;
  }

  /// The same, made for somebody else.
  public ContentCalls with(MetadataCalls other) {
    return new ContentCalls(other, spares);
  }

  /// Makes the file, or opens the one that is there if the options allow it.
  public WriteHandle openForWrite(RemotePath path, CreateOptions options) throws SkerryException {
    return new WriterFactory(calls, spares).open(path, options);
  }

  /// Keeps chunks of a namespace that no storage node has heard of for the next writers.
  public void keep(RemotePath path, Collection<LocatedChunk> unused) {
    spares.keep(path.namespace(), unused);
  }

  /// Keys and chunks for so many files that will be made with their content.
  public List<WriteHandle> prepare(RemotePath path, int files, Collection<Integer> avoid)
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
      List<LocatedChunk> own = i < chunks.size() ? List.of(chunks.get(i)) : List.of();
      handles.add(WriteHandle.unnamed(reply.getKeys(i), own, reply));
    }
    if (handles.isEmpty()) {
      throw new SkerryException(
          ErrorCode.INTERNAL, path.toString(), path + ": the server gave no file key");
    }
    return handles;
  }

  /// Makes a file with its first content.
  public Committed create(RemotePath path, CreateOptions options, FirstContent content)
      throws SkerryException {
    WriteHandleReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getCreateFileMethod(),
            id ->
                CreateFileRequest.newBuilder()
                    .setId(id)
                    .setFile(path.reference(LinkPolicy.KEEP))
                    .setMode(options.mode())
                    .setUmask(options.umask())
                    .setContent(content)
                    .build());
    long filled = content.getChunksCount() > 0 ? 1 : 0;
    return new Committed(
        FileStatusMapper.status(path, reply.getAttributes()), WriteHandle.FIRST_VERSION + filled);
  }

  /// @param small whether chunks will do that no storage node takes
  public List<LocatedChunk> allocate(
      RemotePath path, int chunks, Collection<Integer> avoid, boolean small)
      throws SkerryException {
    return allocate(
            path,
            AllocateChunksRequest.newBuilder()
                .setChunks(chunks)
                .addAllAvoidNodes(avoid)
                .setSmall(small))
        .chunks();
  }

  /// @param session that got the chunks
  private record Allocated(long session, AllocateChunksReply reply) {
    List<LocatedChunk> chunks() {
      return LocatedChunk.of(session, reply.getGrantsList(), reply.getNodesList());
    }
  }

  private Allocated allocate(RemotePath path, AllocateChunksRequest.Builder wanted)
      throws SkerryException {
    AtomicLong session = new AtomicLong();
    AllocateChunksReply reply =
        calls.allocate(
            path,
            NamespaceServiceGrpc.getAllocateChunksMethod(),
            id -> {
              session.set(id.getSession());
              return wanted.setId(id).setNamespace(path.namespace()).build();
            });
    return new Allocated(session.get(), reply);
  }

  /// A commit that was done.
  ///
  /// @param status of the file as it is now, perhaps with what others have changed since
  /// @param version that the commit made
  public record Committed(FileStatus status, long version) {}

  /// @param request without its number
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

  /// Cuts or extends the file of this inode, which the path may no longer lead to.
  ///
  /// @param held what an open of it was given
  public FileStatus truncate(RemotePath path, long inode, ByteString held, long size)
      throws SkerryException {
    FileRef file = reference(path, inode).toBuilder().setHandle(held).build();
    StatReply reply =
        calls.mutateFile(
            path,
            inode,
            NamespaceServiceGrpc.getTruncateMethod(),
            id -> TruncateRequest.newBuilder().setId(id).setFile(file).setSize(size).build());
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  /// The file as it is now.
  public FileStatus stat(RemotePath path) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW)).build();
    return FileStatusMapper.status(
        path, calls.queryPresent(path, CacheableQuery.STAT, request).getAttributes());
  }

  public FileStatus setMtime(RemotePath path, long inode, Instant mtime) throws SkerryException {
    StatReply reply =
        calls.mutate(
            path,
            NamespaceServiceGrpc.getSetAttributesMethod(),
            id ->
                SetAttributesRequest.newBuilder()
                    .setId(id)
                    .setFile(reference(path, inode))
                    .setMtimeNanos(FileStatusMapper.nanos(mtime))
                    .build());
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  /// Whether the session that a chunk was given to can still commit it.
  public boolean lives(RemotePath path, LocatedChunk chunk) {
    return calls.lives(path.namespace(), chunk.session());
  }

  public ActiveWriters writers() {
    return calls.writers();
  }

  /// Returns if the client may rely on its locks on a file, if it has any.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    calls.requireLocks(path, inode);
  }

  /// Removes the name if it still stands for this inode and nobody has written to it.
  public void removeCreated(RemotePath path, long inode) throws SkerryException {
    calls.mutate(
        path,
        NamespaceServiceGrpc.getUnlinkMethod(),
        id ->
            UnlinkRequest.newBuilder()
                .setId(id)
                .setFile(path.reference(LinkPolicy.KEEP))
                .setIfInode(inode)
                .setIfVersion(WriteHandle.FIRST_VERSION)
                .build());
  }

  /// States which files are open.
  ///
  /// @param closed inodes that are open no longer
  HoldFilesReply hold(String namespace, List<ByteString> handles, List<Long> closed)
      throws SkerryException {
    return calls.state(
        namespace,
        SessionServiceGrpc.getHoldFilesMethod(),
        session ->
            HoldFilesRequest.newBuilder()
                .setNamespace(namespace)
                .setSession(session)
                .addAllHandles(handles)
                .addAllClosed(closed)
                .build());
  }

  /// Takes back opens that a session has counted; a later session knows nothing of them.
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

  /// States that a stretch of a version that is gone is still read.
  public HoldChunksReply holdChunks(RemotePath path, ByteString handle, ExtentPage page)
      throws SkerryException {
    HoldChunksRequest.Builder request =
        HoldChunksRequest.newBuilder()
            .setNamespace(path.namespace())
            .setReadHandle(handle)
            .setChunksProof(page.proof());
    for (ChunkId chunk : page.chunks()) {
      request.addChunksBuilder().setHigh(chunk.high()).setLow(chunk.low());
    }
    return calls.state(
        path.namespace(),
        SessionServiceGrpc.getHoldChunksMethod(),
        session -> request.setSession(session).build());
  }

  static FileRef reference(RemotePath path, long inode) {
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
        path,
        CacheableQuery.OPEN,
        OpenFileRequest.newBuilder().setFile(path.reference(LinkPolicy.FOLLOW)).build());
  }

  private static OpenFileRequest.Builder request(FileRef file, ExtentPageRequest wanted) {
    return OpenFileRequest.newBuilder()
        .setFile(file)
        .setFromOffset(wanted.from())
        .setExtentsMax(wanted.extents());
  }

  /// Opens it so that the service holds it from this moment.
  public OpenFileReply openHeld(RemotePath path, ExtentPageRequest wanted) throws SkerryException {
    OpenFileRequest request = request(path.reference(LinkPolicy.FOLLOW), wanted).build();
    return calls.queryInSession(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        session -> request.toBuilder().setSession(session).build());
  }

  /// Opens the file of this inode, which the path may no longer lead to.
  ///
  /// @param held what an open of it was given
  /// @param fresh asks for a handle of a file that no path leads to
  public OpenFileReply open(
      RemotePath path, long inode, ByteString held, Fresh fresh, ExtentPageRequest wanted)
      throws SkerryException {
    try {
      OpenFileReply reply =
          calls.query(
              path,
              CacheableQuery.OPEN,
              request(path.reference(LinkPolicy.FOLLOW), wanted).build());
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
    OpenFileRequest.Builder byNumber = request(reference(path, inode), wanted);
    try {
      FileRef proven = reference(path, inode).toBuilder().setHandle(held).build();
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), request(proven, wanted).build());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED
          && e.errorCode() != ErrorCode.CAPABILITY_REFUSED) {
        throw e;
      }
      ByteString handle = fresh.handle();
      if (handle.isEmpty()) {
        throw e;
      }
      return calls.query(
          path, NamespaceServiceGrpc.getOpenFileMethod(), byNumber.setReadHandle(handle).build());
    }
  }

  /// Where a handle is to be had; empty if none is given.
  @FunctionalInterface
  public interface Fresh {
    ByteString handle() throws SkerryException;
  }

  /// Further extents, or fresh grants, of the version that is open, by a handle that has not
  /// expired.
  public OpenFileReply further(
      RemotePath path, FileStatus status, ExtentPageRequest wanted, ByteString handle)
      throws SkerryException {
    return reopen(path, status, wanted, reference(path, status.inode()), handle);
  }

  /// The same by a handle of any age, if the way to the file is still open; brings a new handle.
  public OpenFileReply renew(
      RemotePath path, FileStatus status, ExtentPageRequest wanted, ByteString handle)
      throws SkerryException {
    FileRef file = reference(path, status.inode()).toBuilder().setHandle(handle).build();
    return reopen(path, status, wanted, file, ByteString.EMPTY);
  }

  /// The same by the path, which may lead to something else by now.
  public OpenFileReply again(RemotePath path, FileStatus status, ExtentPageRequest wanted)
      throws SkerryException {
    return reopen(path, status, wanted, path.reference(LinkPolicy.FOLLOW), ByteString.EMPTY);
  }

  private OpenFileReply reopen(
      RemotePath path, FileStatus status, ExtentPageRequest wanted, FileRef file, ByteString handle)
      throws SkerryException {
    return calls.query(
        path,
        NamespaceServiceGrpc.getOpenFileMethod(),
        request(file, wanted).setExpectedVersion(status.version()).setReadHandle(handle).build());
  }
}
