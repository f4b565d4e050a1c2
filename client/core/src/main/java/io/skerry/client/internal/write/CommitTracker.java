package io.skerry.client.internal.write;

import io.skerry.client.CommitAttributes;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.rpc.FirstContent;
import io.skerry.proto.rpc.Jump;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Sends a writer's commits and tracks the file state and preconditions between them. If the file
/// does not exist yet, the first commit creates it.
final class CommitTracker {
  /// Errors that invalidate all preallocated keys.
  private static final Set<ErrorCode> KEYS_GONE =
      Set.of(ErrorCode.NOT_ALLOCATED, ErrorCode.SESSION_LOST, ErrorCode.KEY_DESTROYED);

  /// After these errors, a cleanup request would only time out again.
  private static final Set<ErrorCode> UNREACHABLE =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN);

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final CreateOptions options;
  private final ChunkPreallocator supply;
  private final WriteLease hold;
  private final boolean append;

  /// Whether other clients may modify the file between this writer's commits.
  private final boolean shared;

  private Optional<FileStatus> status;

  /// The writer's position at the end of the last commit.
  private long committed;

  private boolean replace;
  private long expectedVersion;

  /// Whether the caller's expected file still has to be verified by the first commit.
  private boolean unseen;

  private boolean tried;

  /// Maximum file size for inline storage.
  private int inlineBytes;

  CommitTracker(
      DataContext context,
      RemotePath path,
      WriteHandle handle,
      CreateOptions options,
      boolean shared) {
    this.context = context;
    this.path = path;
    this.handle = handle;
    this.options = options;
    this.append = options.existing() == CreateOptions.Existing.EXTENDED;
    this.shared = shared || append;
    this.supply = new ChunkPreallocator(context, path, handle);
    this.hold = WriteLease.begin(context.open(), path, handle);
    this.status = handle.status();
    this.replace = !handle.created() && options.existing() == CreateOptions.Existing.REPLACED;
    this.expectedVersion =
        options
            .seen()
            .map(FileStatus::version)
            .orElse(handle.created() && !this.shared ? handle.version() : 0);
    this.unseen = options.seen().isPresent();
    this.inlineBytes = handle.inlineBytes();
  }

  ChunkPreallocator supply() {
    return supply;
  }

  WriteLease hold() {
    return hold;
  }

  /// Returns the attributes as of the last commit; empty if the file does not exist yet.
  Optional<FileStatus> status() {
    return status;
  }

  void became(FileStatus changed) {
    status = Optional.of(changed);
  }

  /// Returns whether a commit is needed even without data.
  boolean due() {
    return replace || status.isEmpty();
  }

  /// Returns whether the next commit discards the existing data.
  boolean replaces() {
    return replace;
  }

  /// Removes a file that this writer created, unless a commit was attempted.
  ///
  /// @param failure the error that aborted the writer, if any
  void removeIfNew(Optional<SkerryException> failure) {
    boolean unreachable = failure.filter(e -> UNREACHABLE.contains(e.errorCode())).isPresent();
    if (!handle.created() || status.isEmpty() || tried || unreachable) {
      return;
    }
    try {
      context.calls().removeCreated(path, inode());
    } catch (SkerryException e) {
      // Best effort: an empty file may remain, and the caller sees the original failure.
      failure.ifPresent(first -> first.addSuppressed(e));
    }
  }

  /// Returns the locally known size to which the next commit applies.
  long sizeBefore() {
    return replace ? 0 : status.map(FileStatus::size).orElse(0L);
  }

  /// Returns whether the next commit's data can be stored inline.
  ///
  /// @param position the writer's current position
  /// @param end end offset of the uncommitted data
  boolean inline(long position, long end) {
    long size = append ? sizeBefore() + position - committed : Math.max(sizeBefore(), end);
    return size <= inlineBytes;
  }

  void commit(List<NewChunk> chunks, CommitAttributes given, boolean closes)
      throws SkerryException, InterruptedException {
    try {
      commitAtOnce(chunks, given, closes);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.FILE_TOO_LARGE || chunks.size() < 2 || due() || append) {
        throw e;
      }
      // The chunks overwrite more extents than one command allows, so split the commit.
      int half = chunks.size() / 2;
      commit(chunks.subList(0, half), CommitAttributes.NONE, /* closes= */ false);
      commit(chunks.subList(half, chunks.size()), given, closes);
    }
  }

  private void commitAtOnce(List<NewChunk> chunks, CommitAttributes given, boolean closes)
      throws SkerryException, InterruptedException {
    tried = true;
    ContentCalls.Committed done;
    try {
      done = send(fits(chunks) ? chunks : onNodes(chunks), given, closes);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_INLINE) {
        throw e;
      }
      // The policy changed, another writer extended the file, or inline capacity is exhausted.
      inlineBytes = 0;
      done = send(onNodes(chunks), given, closes);
    }
    if (unseen && done.status().links() == 0) {
      // The file was unlinked or replaced, so the written data would be unreachable.
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path.toString());
    }
    unseen = false;
    status = Optional.of(done.status());
    // Unless the file is shared, the next commit must not mix its data with another writer's.
    expectedVersion = shared ? 0 : done.version();
    committed = chunks.isEmpty() ? committed : end(chunks.get(chunks.size() - 1));
    replace = false;
  }

  /// Returns whether the file, including these chunks, is still within the inline limit.
  private boolean fits(List<NewChunk> chunks) {
    long end = chunks.stream().mapToLong(CommitTracker::end).max().orElse(0);
    return inline(end, end);
  }

  /// Returns the highest file offset that a chunk covers, exclusive.
  private static long end(NewChunk chunk) {
    long end = 0;
    long shift = chunk.getOffset();
    for (Jump jump : chunk.getJumpsList()) {
      end = Math.max(end, shift + jump.getChunkOffset());
      shift = jump.getOffset() - jump.getChunkOffset();
    }
    return Math.max(end, shift + chunk.getLength());
  }

  private ContentCalls.Committed send(List<NewChunk> chunks, CommitAttributes given, boolean closes)
      throws SkerryException {
    ContentCalls.Committed done =
        status.isEmpty() ? create(chunks, given) : change(chunks, given, closes);
    supply.committed(chunks);
    return done;
  }

  /// Uploads any inline chunks to storage nodes instead.
  private List<NewChunk> onNodes(List<NewChunk> chunks)
      throws SkerryException, InterruptedException {
    List<NewChunk> moved = new ArrayList<>(chunks.size());
    for (NewChunk chunk : chunks) {
      moved.add(chunk.getSealed().isEmpty() ? chunk : onNodes(chunk));
    }
    return moved;
  }

  private NewChunk onNodes(NewChunk chunk) throws SkerryException, InterruptedException {
    byte[] plain = plain(chunk);
    PendingChunk again = new PendingChunk(context, path, handle, supply, chunk.getOffset());
    int taken = again.append(plain, 0, plain.length);
    if (taken != plain.length) {
      again.abandon();
      throw new IllegalStateException("a single-frame chunk cannot hold " + plain.length + " bytes");
    }
    return again.settle();
  }

  private byte[] plain(NewChunk chunk) {
    ChunkId id = new ChunkId(chunk.getChunk().getHigh(), chunk.getChunk().getLow());
    int blocks = BlockLayout.blocks(chunk.getLength(), handle.blockBytes());
    try {
      return new InlineBlocks(chunk.getSealed())
          .open(handle.key().cipher(id), chunk.getLength(), handle.blockBytes(), 0, blocks)
          .orElseThrow(() -> new IllegalStateException("a buffered block was corrupted in memory"));
    } catch (UnreadableBlockException e) {
      throw new IllegalStateException("cannot decode a buffered inline chunk: " + e.getMessage(), e);
    }
  }

  private ContentCalls.Committed create(List<NewChunk> chunks, CommitAttributes given)
      throws SkerryException {
    FirstContent content =
        FirstContent.newBuilder()
            .setKey(handle.keyId())
            .addAllChunks(chunks)
            .setMtimeNanos(nanos(given.mtime()))
            .build();
    try {
      return context.calls().create(path, options, content);
    } catch (SkerryException e) {
      if (KEYS_GONE.contains(e.errorCode())) {
        context.prepared().forget(path);
      }
      throw e;
    }
  }

  private ContentCalls.Committed change(
      List<NewChunk> chunks, CommitAttributes given, boolean closes) throws SkerryException {
    CommitFileRequest.Builder request =
        CommitFileRequest.newBuilder()
            .setNamespace(path.namespace())
            .setInode(inode())
            .setKey(handle.keyId())
            .addAllChunks(append ? fromCommitted(chunks) : chunks)
            .setAppend(append)
            .setReplace(replace)
            .setAtimeNanos(nanos(given.atime()))
            .setMtimeNanos(nanos(given.mtime()))
            .setIfVersion(expectedVersion)
            .setNeedsName(options.needsName())
            .setCloses(closes);
    given.mode().ifPresent(request::setMode);
    try {
      return context.calls().commit(path, request.build());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED || !openedAgain(e)) {
        throw e;
      }
      return context.calls().commit(path, request.build());
    }
  }

  private boolean openedAgain(SkerryException refusal) {
    try {
      return hold.openAgain(context.calls());
    } catch (SkerryException e) {
      refusal.addSuppressed(e); // its message has only an inode ID, not the path
      return false;
    }
  }

  private static long nanos(Optional<Instant> time) {
    return time.map(FileStatusMapper::nanos).orElse(0L);
  }

  long inode() {
    return status.orElseThrow().inode();
  }

  /// Makes offsets relative to this commit; the server places them at the end of the file.
  private List<NewChunk> fromCommitted(List<NewChunk> chunks) {
    List<NewChunk> moved = new ArrayList<>(chunks.size());
    for (NewChunk chunk : chunks) {
      moved.add(chunk.toBuilder().setOffset(chunk.getOffset() - committed).build());
    }
    return moved;
  }
}
