package io.skerry.client.data;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.GivenAttributes;
import io.skerry.client.SkerryException;
import io.skerry.client.metadata.ManyExtents;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes a file's content, in order or from place to place. Two chunks are under way at most: one
/// being filled, one waiting for receipts. An error sticks: what was committed before it stays,
/// nothing is added.
public final class ContentWriter {
  /// Keeps a commit within what the metadata service takes as one command.
  private static final int CHUNKS_IN_COMMIT = 2_000;

  private static final long MEMORY_WAIT_MILLIS = 5_000;

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final CreateOptions options;
  private final WrittenRanges written = new WrittenRanges();
  private final Commits commits;
  private final WriteHold hold;
  private final List<NewChunk> stored = new ArrayList<>();
  private Optional<PendingChunk> filling = Optional.empty();
  private Optional<PendingChunk> waiting = Optional.empty();

  /// Bare: noting it must need no memory.
  private @Nullable Throwable failure;

  private long position;
  private boolean closed;

  /// An editor's new file stays whatever happens, as on a disk: others may have it open.
  private boolean staysIfNew;

  private ContentWriter(
      DataContext context,
      RemotePath path,
      WriteHandle handle,
      CreateOptions options,
      boolean shared) {
    this.context = context;
    this.path = path;
    this.handle = handle;
    this.options = options;
    this.commits = new Commits(context, path, handle, options, shared);
    this.hold = commits.hold();
  }

  /// Makes or opens the file, or prepares to make it with the first commit.
  public static ContentWriter open(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    WriteHandle handle =
        options.existing() == CreateOptions.Existing.REFUSED_AT_COMMIT
            ? context.prepared().take(path, context.nodes().suspects())
            : context.calls().openForWrite(path, options);
    return of(context, path, options, handle).onWhatWasSeen();
  }

  static ContentWriter of(
      DataContext context, RemotePath path, CreateOptions options, WriteHandle handle) {
    WriteHandle used = options.allReceipts() ? handle.waitingForAll() : handle;
    boolean updates = options.existing() == CreateOptions.Existing.UPDATED;
    return new ContentWriter(context, path, used, options, updates);
  }

  private ContentWriter onWhatWasSeen() throws SkerryException {
    if (options.seen().isPresent() && !same(options.seen().get(), status())) {
      abort();
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path.toString());
    }
    return this;
  }

  private static boolean same(FileStatus seen, FileStatus now) {
    return seen.inode() == now.inode() && seen.version() == now.version();
  }

  /// Opens the file for an editor, who takes what others write between his commits as it comes.
  static ContentWriter openShared(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    WriteHandle handle = context.calls().openForWrite(path, options);
    ContentWriter writer =
        new ContentWriter(context, path, handle, options, /* shared= */ true).onWhatWasSeen();
    writer.staysIfNew = true;
    return writer;
  }

  public synchronized void write(byte[] bytes, int offset, int length) throws SkerryException {
    write(position, bytes, offset, length);
  }

  /// Writes at any place; what lies between keeps its content, or reads as zeros. Not for a writer
  /// that appends.
  synchronized void write(long place, byte[] bytes, int offset, int length) throws SkerryException {
    usable();
    sticking(
        () -> {
          moveTo(place, length);
          for (int done = 0; done < length; ) {
            int taken = chunkWithRoom().append(bytes, offset + done, length - done);
            done += taken;
            written.add(position, position + taken);
            position += taken;
          }
        });
  }

  /// A commit brings no byte twice; what is written again waits for the first to be committed.
  private void moveTo(long place, int length) throws SkerryException, InterruptedException {
    if (place != position) {
      pushFilling();
      position = place;
    }
    if (written.overlap(place, place + length)) {
      settleAll();
      commit(GivenAttributes.NONE);
    }
  }

  private void pushFilling() throws SkerryException, InterruptedException {
    if (filling.isPresent()) {
      end(filling.get());
      settleWaiting();
      waiting = filling;
      filling = Optional.empty();
    }
  }

  /// Sends the chunk on its way, unless the commit takes it along.
  private void end(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (commits.inline(position, written.end())) {
      chunk.endInline();
    } else {
      chunk.end();
    }
  }

  private PendingChunk chunkWithRoom() throws SkerryException, InterruptedException {
    if (filling.isPresent() && filling.get().full()) {
      PendingChunk chunk = filling.get();
      if (!chunk.growable() || !grow(chunk)) {
        pushFilling();
      }
    }
    if (filling.isEmpty()) {
      commitWhenMany();
      PendingChunk chunk = new PendingChunk(context, path, handle, commits.supply(), position);
      chunk.memory().whenWanted(() -> storeIdle(chunk));
      filling = Optional.of(chunk);
    }
    return filling.get();
  }

  /// More room, or none: then the chunk ends short. Only who holds no memory waits for some.
  private boolean grow(PendingChunk chunk) throws SkerryException, InterruptedException {
    if (waiting.filter(PendingChunk::received).isPresent()) {
      settleWaiting();
    }
    if (chunk.tryGrow()) {
      return true;
    }
    context.budget().reclaim();
    settleWaiting();
    return chunk.memory().held() ? chunk.tryGrow() : chunk.growWithin(MEMORY_WAIT_MILLIS);
  }

  /// Others lack the memory of this chunk. Nothing is committed, and an outage costs nothing.
  private synchronized void storeIdle(PendingChunk chunk) {
    try {
      sticking(
          () -> {
            boolean idle = chunk.memory().held() && chunk.memory().idle();
            if (idle && storeWaiting() && filling.equals(Optional.of(chunk))) {
              pushFilling();
              storeWaiting();
            }
          });
    } catch (SkerryException | RuntimeException e) {
      // The writer is told at its next call.
    }
  }

  private boolean storeWaiting() throws SkerryException, InterruptedException {
    if (waiting.isPresent() && waiting.get().tryStore()) {
      settleWaiting();
    }
    return waiting.isEmpty();
  }

  private void settleWaiting() throws SkerryException, InterruptedException {
    if (waiting.isPresent()) {
      PendingChunk chunk = waiting.get();
      waiting = Optional.empty();
      stored.add(chunk.settle());
    }
  }

  private void commitWhenMany() throws SkerryException, InterruptedException {
    if (stored.size() >= CHUNKS_IN_COMMIT) {
      settleWaiting();
      commit(GivenAttributes.NONE);
    }
  }

  /// Makes everything written so far durable and visible.
  public synchronized void sync() throws SkerryException {
    sync(GivenAttributes.NONE);
  }

  /// The same; if something is committed the file gets these attributes with it.
  synchronized void sync(GivenAttributes given) throws SkerryException {
    usable();
    sticking(
        () -> {
          settleAll();
          if (!stored.isEmpty() || commits.due()) {
            commit(given);
          }
        });
  }

  private void settleAll() throws SkerryException, InterruptedException {
    if (filling.isPresent()) {
      end(filling.get());
    }
    settleWaiting();
    if (filling.isPresent()) {
      waiting = filling;
      filling = Optional.empty();
      settleWaiting();
    }
  }

  private void commit(GivenAttributes given) throws SkerryException, InterruptedException {
    commits.commit(stored, given, closed && hold.end());
    commits.supply().clear();
    stored.clear();
    written.clear();
  }

  /// Commits, then cuts the file or extends it by zeros.
  synchronized void truncate(long size) throws SkerryException {
    sync();
    sticking(
        () ->
            commits.became(
                ManyExtents.truncate(
                    size,
                    part -> context.calls().truncate(path, commits.inode(), hold.handle(), part),
                    () -> context.calls().size(hold.byNumber()))));
  }

  /// The size that the file has with what is not yet committed, as far as this writer knows. Not
  /// for a writer that appends.
  synchronized long size() {
    return Math.max(commits.sizeBefore(), written.end());
  }

  /// Takes note of what others have made of the file.
  synchronized void seen(FileStatus now) {
    commits.became(now);
  }

  /// Whether something would change at a commit.
  synchronized boolean dirty() {
    return commits.replaces() || !written.isEmpty();
  }

  /// Commits what is not yet committed. The second time it does nothing.
  public synchronized void close() throws SkerryException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      requireSound();
      sticking(this::commitLast);
    } finally {
      if (failure != null) {
        discard();
      }
    }
  }

  private void commitLast() throws SkerryException, InterruptedException {
    settleAll();
    Optional<Instant> mtime = options.mtime();
    if (!stored.isEmpty() || commits.due()) {
      commit(GivenAttributes.ofTimes(Optional.empty(), mtime));
    } else if (mtime.isPresent()) {
      commits.became(context.calls().setMtime(path, commits.inode(), mtime.get()));
    }
    hold.endUntold();
    commits.supply().end();
  }

  /// Ends without a commit: the content stays as it was last committed.
  public synchronized void abort() {
    if (!closed) {
      closed = true;
      discard();
    }
  }

  private void abandonChunks() {
    filling.ifPresent(PendingChunk::abandon);
    waiting.ifPresent(PendingChunk::abandon);
    commits.supply().clear();
    filling = Optional.empty();
    waiting = Optional.empty();
  }

  private void discard() {
    commits.supply().end();
    abandonChunks();
    if (commits.status().isEmpty()) {
      context.leftovers().addKey(path.namespace(), handle);
    }
    if (!staysIfNew) {
      // While it is held here, the service can tell whether others hold it, too.
      commits.removeIfNew(Optional.ofNullable(failure).map(this::told));
    }
    hold.endUntold();
  }

  /// @throws IllegalStateException for a file that is still to be made
  public synchronized FileStatus status() {
    return commits
        .status()
        .orElseThrow(
            () -> new IllegalStateException(path + " is made at the first sync or at close"));
  }

  public synchronized long position() {
    return position;
  }

  WriteHold hold() {
    return hold;
  }

  synchronized void usable() throws SkerryException {
    requireSound();
    if (closed) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, path.toString(), path + ": the file is closed");
    }
  }

  private void requireSound() throws SkerryException {
    if (failure != null) {
      throw Failures.repeated(told(failure));
    }
  }

  private SkerryException told(Throwable cause) {
    return cause instanceof SkerryException e ? e : Failures.internal(path, cause);
  }

  private interface Step {
    void run() throws SkerryException, InterruptedException;
  }

  /// Whatever ends a step early, a full heap too, leaves bytes out that a later commit would lack.
  private void sticking(Step step) throws SkerryException {
    try {
      step.run();
    } catch (InterruptedException e) {
      SkerryException stopped = Failures.interrupted(path, e);
      fail(stopped);
      throw stopped;
    } catch (SkerryException | RuntimeException | Error e) {
      fail(e);
      throw e;
    }
  }

  private void fail(Throwable cause) {
    failure = cause;
    abandonChunks(); // nothing is committed any more, and the caller may be long in closing
  }
}
